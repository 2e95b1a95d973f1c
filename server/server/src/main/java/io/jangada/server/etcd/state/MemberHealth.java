package io.jangada.server.etcd.state;

import io.jangada.node.Readiness;
import io.jangada.standby.follow.SourceFollower;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * The one judgement of a member at one moment, which the probes, the status, the metrics and the
 * console show. A member is healthy if it knows no reason why a write would fail: it is ready, and
 * has no alarm.
 *
 * @param readiness that of the {@link ServingState}, and in a standby also whether it has its copy
 *     and its source
 * @param electing whether the member is unready only for an election that will probably end soon
 * @param readable whether the member serves serializable reads
 * @param alarms the most serious first
 */
public record MemberHealth(
        Readiness readiness, boolean electing, boolean readable, List<String> alarms) {
    public static final String CORRUPT = "CORRUPT";
    public static final String NOSPACE = "NOSPACE";

    /** Any thread. */
    public static MemberHealth of(Replica replica) {
        ServingState member = replica.serving();
        Readiness state = member.readiness();
        String missingCopy = replica.standby().missingCopy();
        boolean isLost = replica.standby().follower().hasLostSource();
        if (state.isReady() && missingCopy != null) {
            state = Readiness.notReady(Readiness.Cause.CATCHING_UP, missingCopy);
        } else if (state.isReady() && isLost) {
            state = Readiness.notReady(Readiness.Cause.BEHIND, SourceFollower.SOURCE_LOST);
        }
        return new MemberHealth(
                state,
                missingCopy == null && !isLost && member.isElecting(),
                missingCopy == null && member.isReadable(),
                alarmsOf(replica));
    }

    private static List<String> alarmsOf(Replica replica) {
        List<String> alarms = new ArrayList<>();
        if (replica.isCorrupt()) {
            alarms.add(CORRUPT);
        }
        if (replica.isFull()) {
            alarms.add(NOSPACE);
        }
        String history = replica.historyAlarms().describeUnhealthy();
        if (history != null) {
            alarms.add(history);
        }
        return List.copyOf(alarms);
    }

    public boolean isHealthy() {
        return readiness.isReady() && alarms.isEmpty();
    }

    /**
     * Whether traffic should be routed here. A lack of space does not count: all members usually
     * share it, and clients must still read, delete and compact.
     */
    public boolean takesTraffic() {
        return (readiness.isReady() || electing) && !alarms.contains(CORRUPT);
    }

    /** Returns why the member is not ready, or null. It leaves out what CORRUPT already says. */
    public @Nullable String describeUnready() {
        boolean isAlarm =
                readiness.cause() == Readiness.Cause.UNVERIFIED && alarms.contains(CORRUPT);
        return readiness.isReady() || isAlarm ? null : ReadinessText.describe(readiness);
    }
}

package io.jangada.sim.internal.world;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The situations that runs of whole hosts count, and that enough seeds must reach.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public enum HostCase {
    CRASH_IN_REPLAY,
    CRASH_IN_CHECKPOINT,
    POWER_CUT_IN_SHARED_WRITE,
    SHARED_LOG_FAILED,
    SHARED_DISK_FULL,
    RESUMED_AFTER_FULL_DISK,
    SHARED_LOG_DAMAGE_REPORTED,
    REPLICA_LOST_WRITES,
    REPLICA_READMITTED,
    REPLICA_CLOSED_ALONE,
    REPLICA_DELETED,
    GROUP_STUCK_IN_APPLY,
    TIMERS_SLOWED,
    SILENT_LINK_FAILED,

    CRASH_IN_QUIET_GROUP,
    FAILOVER_WITHOUT_REQUEST,
    FIRST_ELECTION_AT_ONCE,
    SLOWED_LEADER_REPLACED,
    HOST_DRAINED,
    ALL_GROUPS_SILENT;

    /** The name of the coverage counter. */
    public String label() {
        return "hosts: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** The counters of these cases, and of the probes that only hosted members have. */
    public static List<String> labels() {
        return Stream.concat(
                        Stream.of(values()).map(HostCase::label),
                        Stream.of(
                                "probe leader-goes-quiet",
                                "probe leader-goes-quiet-without-follower",
                                "probe follower-goes-quiet",
                                "probe follower-stays-awake",
                                "probe quiet-member-wakes"))
                .toList();
    }
}

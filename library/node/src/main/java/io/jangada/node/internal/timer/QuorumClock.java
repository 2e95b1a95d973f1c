package io.jangada.node.internal.timer;

import io.jangada.node.internal.timer.table.TimerTable;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Chooses the time that a leader writes into the log: the latest that a majority of the voters has
 * reached, so that no minority can move it. Each voter reports its {@link #ownMillis}. Owned by the
 * driver.
 *
 * <p>The leader reads the clocks in <em>rounds</em>, and uses only the readings of one round. Their
 * result lies between the majority's time at the start of the round and that at its end.
 */
public final class QuorumClock {
    /** A larger difference between the wall clock's advance and the monotonic one's is a step. */
    private static final long STEP_MILLIS = 50;

    /** The log may be this far ahead of a wall clock before the member replaces that clock. */
    private static final long LEAD_MILLIS_MAX = 5000;

    /** A time that a clock had reached by {@code nanos} on this member's monotonic clock. */
    private record Reading(long millis, long nanos) {
        /** Runs 0.1% slow, which is twice the most that NTP slews, so it stays a lower bound. */
        long at(long now) {
            long elapsed = now - nanos;
            return millis + TimeUnit.NANOSECONDS.toMillis(elapsed - elapsed / 1000);
        }
    }

    private final ServerId self;
    private final Predicate<ServerId> isUnreachable;
    private final long retryNanos;
    private final long waitNanosMax;
    private long loggedMillis = TimerTable.NO_TIME;

    /** The log's time, without the delays with which later entries were applied. */
    private Reading logged;

    // Each voter's first and latest reading in the round.
    private final Map<ServerId, Long> first = new HashMap<>();
    private final Map<ServerId, Long> latest = new HashMap<>();

    private long round;
    private long nextRequestNanos;
    private boolean hasNewResponse;

    // This member's clocks at the start of the round.
    private long startNanos;
    private long startMillis;

    /**
     * @param retryNanos the longest pause between two requests of a round
     * @param waitNanosMax how long a round waits for silent voters, if the others disagree
     */
    public QuorumClock(
            ServerId self,
            Predicate<ServerId> isUnreachable,
            long retryNanos,
            long waitNanosMax,
            long now) {
        this.isUnreachable = isUnreachable;
        this.self = self;
        this.retryNanos = retryNanos;
        this.waitNanosMax = waitNanosMax;
        this.logged = new Reading(TimerTable.NO_TIME, now);
    }

    /** Notes the applied time, on every member. */
    public void observeLogged(long millis, long now) {
        if (millis > loggedMillis && Math.abs(logged.at(now) - millis) > LEAD_MILLIS_MAX) {
            logged = new Reading(millis, now);
        }
        loggedMillis = millis;
    }

    /**
     * The time that this member vouches for. While its wall clock is far behind the log, it
     * continues the log's time on its monotonic clock.
     */
    public long ownMillis(long now, long wallMillis) {
        long wall = plausible(wallMillis);
        return loggedMillis - wall > LEAD_MILLIS_MAX ? plausible(logged.at(now)) : wall;
    }

    public void startRound(long now, long wallMillis) {
        round++;
        startNanos = now;
        startMillis = wallMillis;
        nextRequestNanos = now;
        first.clear();
        latest.clear();
        first.put(self, ownMillis(now, wallMillis));
    }

    /** Whether this member's wall clock has stepped since the last round began. */
    public boolean hasStepped(long now, long wallMillis) {
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(now - startNanos);
        return Math.abs(wallMillis - startMillis - elapsedMillis) > STEP_MILLIS;
    }

    /** If this returns true, ask the voters for their clocks in this {@link #round}. */
    public boolean tryRequest(long now) {
        if (nanosUntilRequest(now) > 0) {
            return false;
        }
        nextRequestNanos = now + retryNanos;
        return true;
    }

    public long nanosUntilRequest(long now) {
        return nextRequestNanos - now;
    }

    public long round() {
        return round;
    }

    public void onResponse(ServerId from, long ofRound, long millis) {
        if (ofRound == round) {
            first.putIfAbsent(from, plausible(millis));
            latest.put(from, plausible(millis));
            hasNewResponse = true;
        }
    }

    /**
     * Returns the round's result, or {@link TimerTable#NO_TIME} until it has one. A slow clock
     * among the first responses would shorten timers. The round then goes on until the silent
     * voters have responded, or the slow clock has reached the latest time that they could prove.
     */
    public long read(Members members, long now, long wallMillis) {
        latest.put(self, ownMillis(now, wallMillis));
        long time = reached(members, latest, TimerTable.NO_TIME);
        long gapMillis = reached(members, first, TimerTable.MILLIS_MAX) - time;
        if (time == TimerTable.NO_TIME
                || gapMillis <= 0
                || now - startNanos >= waitNanosMax
                || members.all().stream().noneMatch(peer -> mayRespond(members, peer))) {
            return time;
        }
        if (hasNewResponse && TimeUnit.MILLISECONDS.toNanos(gapMillis) < nanosUntilRequest(now)) {
            nextRequestNanos = now + TimeUnit.MILLISECONDS.toNanos(gapMillis);
        }
        hasNewResponse = false;
        return TimerTable.NO_TIME;
    }

    private boolean mayRespond(Members members, ServerId peer) {
        return members.isVoter(peer) && !first.containsKey(peer) && !isUnreachable.test(peer);
    }

    /** The time that a quorum has reached if the clocks of silent voters show {@code silent}. */
    private static long reached(Members members, Map<ServerId, Long> readings, long silent) {
        long time = reached(members.voters(), readings, silent);
        return members.isJoint()
                ? Math.min(time, reached(members.outgoing(), readings, silent))
                : time;
    }

    private static long reached(Set<ServerId> voters, Map<ServerId, Long> readings, long silent) {
        long[] times = new long[voters.size()];
        int count = 0;
        for (ServerId voter : voters) {
            times[count++] = readings.getOrDefault(voter, silent);
        }
        Arrays.sort(times);
        return times[(count - 1) / 2];
    }

    private static long plausible(long millis) {
        return Math.clamp(millis, TimerTable.NO_TIME + 1, TimerTable.MILLIS_MAX);
    }
}

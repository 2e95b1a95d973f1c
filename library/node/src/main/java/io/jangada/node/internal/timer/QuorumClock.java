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
import java.util.function.ToLongFunction;

/**
 * Chooses the time that a leader writes into the log: the latest that a majority of the voters has
 * reached, so that no minority can move it. Each voter reports its {@link #ownMillis}. The leader
 * extrapolates these readings on its monotonic clock, but never as far as a timer's deadline. Owned
 * by the driver.
 *
 * <p>The leader reads the clocks in <em>rounds</em>. A round lasts while the leader keeps needing
 * the time, and its own wall clock does not step.
 */
public final class QuorumClock {
    private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long ROUND_IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long READING_AGE_NANOS_MAX = 2 * ROUND_IDLE_NANOS_MAX;

    /** A larger difference between the wall clock's advance and the monotonic one's is a step. */
    private static final long STEP_MILLIS = 50;

    /** The leader does not wait for silent voters that could change the time by at most this. */
    private static final long TOLERANCE_MILLIS = 100;

    /**
     * The log may be this far ahead of a wall clock before the member replaces that clock. The
     * extrapolation must not reach this, or one fast monotonic clock could run away with the time.
     */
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
    private final Map<ServerId, Reading> peers = new HashMap<>();
    private long loggedMillis = TimerTable.NO_TIME;

    /** The log's time, without the delays with which later entries were applied. */
    private Reading logged;

    private long round;
    private boolean inRound;
    private long roundStartNanos;

    /** Whether the last {@link #read} has lacked a response. */
    private boolean waiting;

    /** The deadline that only the extrapolation had reached at the last {@link #read}, if any. */
    private long awaitedMillis = TimerTable.NO_TIME;

    /** Whether the next request must not wait for the pause since the last one. */
    private boolean urgent;

    // This member's clocks at the last request.
    private long requestNanos;
    private long requestMillis;

    /**
     * @param retryNanos the pause between two requests while the time is unknown or a timer waits
     *     for it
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

    public void endRound() {
        inRound = false;
    }

    /** Whether there is no round, or this member's wall clock has stepped in it. */
    public boolean isOutdated(long now, long wallMillis) {
        long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(now - requestNanos);
        return !inRound || Math.abs(wallMillis - requestMillis - elapsedMillis) > STEP_MILLIS;
    }

    /**
     * Call this after each {@link #read}. If it returns true, ask the voters for their clocks in
     * this {@link #round}.
     */
    public boolean tryRequest(long now, long wallMillis) {
        long pauseNanos = waiting || awaitsDeadline() ? retryNanos : REFRESH_NANOS;
        if (!urgent && now - requestNanos < pauseNanos) {
            return false;
        }
        urgent = false;
        requestNanos = now;
        requestMillis = wallMillis;
        return true;
    }

    /** Whether a timer is due by the leader's clock, and waits for the others' responses. */
    public boolean awaitsDeadline() {
        return awaitedMillis != TimerTable.NO_TIME;
    }

    public long round() {
        return round;
    }

    public void onResponse(ServerId from, long ofRound, long millis, long now) {
        if (ofRound == round) {
            peers.put(from, new Reading(plausible(millis), now));
        }
    }

    /**
     * Returns the time, or {@link TimerTable#NO_TIME} until enough voters have responded.
     *
     * @param deadlineMillis the time reaches this only when a majority has reported that it has
     */
    public long read(Members members, long now, long wallMillis, long deadlineMillis) {
        if (isOutdated(now, wallMillis) || now - requestNanos > ROUND_IDLE_NANOS_MAX) {
            round++;
            inRound = true;
            urgent = true;
            roundStartNanos = now;
            peers.clear();
        }
        peers.values().removeIf(reading -> now - reading.nanos > READING_AGE_NANOS_MAX);
        long own = ownMillis(now, wallMillis);
        long least = reached(members, own, peer -> peer.at(now), TimerTable.NO_TIME);
        long most = reached(members, own, peer -> peer.at(now), Long.MAX_VALUE);
        waiting =
                least == TimerTable.NO_TIME
                        || (most - least > TOLERANCE_MILLIS
                                && now - roundStartNanos < waitNanosMax
                                && members.all().stream().anyMatch(this::mayRespond));
        long time = least;
        if (least >= deadlineMillis) {
            long reported = reached(members, own, Reading::millis, TimerTable.NO_TIME);
            time = Math.max(reported, deadlineMillis - 1);
        }
        boolean awaits = time < deadlineMillis && least >= deadlineMillis;
        urgent |= awaits && awaitedMillis != deadlineMillis;
        awaitedMillis = awaits ? deadlineMillis : TimerTable.NO_TIME;
        return waiting ? TimerTable.NO_TIME : plausible(time);
    }

    private boolean mayRespond(ServerId peer) {
        return !peer.equals(self) && !peers.containsKey(peer) && !isUnreachable.test(peer);
    }

    /** The time that a quorum has reached if the clocks of silent voters show {@code silent}. */
    private long reached(Members members, long own, ToLongFunction<Reading> timeOf, long silent) {
        long time = reached(members.voters(), own, timeOf, silent);
        return members.isJoint()
                ? Math.min(time, reached(members.outgoing(), own, timeOf, silent))
                : time;
    }

    private long reached(
            Set<ServerId> voters, long own, ToLongFunction<Reading> timeOf, long silent) {
        long[] times = new long[voters.size()];
        int count = 0;
        for (ServerId voter : voters) {
            Reading peer = peers.get(voter);
            times[count++] =
                    voter.equals(self) ? own : peer == null ? silent : timeOf.applyAsLong(peer);
        }
        Arrays.sort(times);
        return times[(count - 1) / 2];
    }

    private static long plausible(long millis) {
        return Math.clamp(millis, TimerTable.NO_TIME + 1, TimerTable.MILLIS_MAX);
    }
}

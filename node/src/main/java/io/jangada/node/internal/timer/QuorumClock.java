package io.jangada.node.internal.timer;

import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Chooses the time that a leader writes into the log: the latest that a majority of the voters'
 * wall clocks has reached, so that no minority can move it. While those clocks are behind the log,
 * or too few are known, the log's time continues on the monotonic clock. Owned by the driver.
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
     * The log may be this far ahead of the wall clocks before its time continues without them. Old
     * readings must not reach that, or one fast monotonic clock could run away with the time.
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

    // This member's clocks at the last request.
    private long requestNanos;
    private long requestMillis;

    /**
     * @param retryNanos the pause between two requests while the time is unknown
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

    /** Notes the applied time. A follower does so too, so that it can continue it as the leader. */
    public void observeLogged(long millis, long now) {
        long lagMillis = logged.at(now) - millis;
        if (millis > loggedMillis && (lagMillis < 0 || lagMillis > LEAD_MILLIS_MAX)) {
            logged = new Reading(millis, now);
        }
        loggedMillis = millis;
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
     * Call this before each {@link #read}. If it returns true, ask the voters for their clocks in
     * this {@link #round}.
     */
    public boolean tryRequest(long now, long wallMillis) {
        if (isOutdated(now, wallMillis) || now - requestNanos > ROUND_IDLE_NANOS_MAX) {
            round++;
            inRound = true;
            roundStartNanos = now;
            peers.clear();
        } else if (now - requestNanos < (waiting ? retryNanos : REFRESH_NANOS)) {
            return false;
        }
        peers.values().removeIf(reading -> now - reading.nanos > READING_AGE_NANOS_MAX);
        requestNanos = now;
        requestMillis = wallMillis;
        return true;
    }

    public long round() {
        return round;
    }

    public void onResponse(ServerId from, long ofRound, long wallMillis, long now) {
        if (ofRound == round) {
            peers.put(from, new Reading(plausible(wallMillis), now));
        }
    }

    /** Returns the time, or {@link TimerTable#NO_TIME} until enough voters have responded. */
    public long read(Members members, long now, long wallMillis) {
        long least = reached(members, now, wallMillis, TimerTable.NO_TIME);
        long most = reached(members, now, wallMillis, Long.MAX_VALUE);
        waiting =
                least == TimerTable.NO_TIME
                        || (most - least > TOLERANCE_MILLIS
                                && now - roundStartNanos < waitNanosMax
                                && members.all().stream().anyMatch(this::mayRespond));
        long limit = loggedMillis - most > LEAD_MILLIS_MAX ? Long.MAX_VALUE : most;
        long continued = Math.min(logged.at(now), limit);
        return waiting ? TimerTable.NO_TIME : plausible(Math.max(least, continued));
    }

    private boolean mayRespond(ServerId peer) {
        return !peer.equals(self) && !peers.containsKey(peer) && !isUnreachable.test(peer);
    }

    /** The time that a quorum has reached if the clocks of silent voters show {@code silent}. */
    private long reached(Members members, long now, long wallMillis, long silent) {
        long time = reached(members.voters(), now, wallMillis, silent);
        return members.isJoint()
                ? Math.min(time, reached(members.outgoing(), now, wallMillis, silent))
                : time;
    }

    private long reached(Set<ServerId> voters, long now, long wallMillis, long silent) {
        long[] times = new long[voters.size()];
        int count = 0;
        for (ServerId voter : voters) {
            Reading peer = peers.get(voter);
            times[count++] =
                    voter.equals(self)
                            ? plausible(wallMillis)
                            : peer == null ? silent : peer.at(now);
        }
        Arrays.sort(times);
        return times[(count - 1) / 2];
    }

    private static long plausible(long millis) {
        return Math.clamp(millis, TimerTable.NO_TIME + 1, TimerTable.MILLIS_MAX);
    }
}

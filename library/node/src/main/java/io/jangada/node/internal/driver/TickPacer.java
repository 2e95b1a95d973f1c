package io.jangada.node.internal.driver;

import io.jangada.node.Config;
import io.jangada.node.internal.protocol.Protocol;
import io.jangada.raft.Standing;
import io.jangada.raft.internal.Raft;

/**
 * Decides how long the driver may sleep between two ticks. A member that only exchanges heartbeats
 * ticks when it sends or receives one. Any other member wakes every {@link Config#tick}. Owned by
 * the driver.
 */
final class TickPacer {
    /** A leadership transfer, which is the longest exchange with a deadline, takes at most two. */
    private static final int IDLE_AFTER_ELECTION_TIMEOUTS = 2;

    /** Ticks also retry what a queue has refused, and that should not take seconds. */
    private static final int TICK_SLOWDOWN_MAX = 8;

    final long tickNanos;
    private final long heartbeatNanos;
    private final long idleAfterNanos;

    private long workedAtNanos;
    private long heardAtNanos;
    private long lastTickNanos;

    TickPacer(Config config, long now) {
        this.tickNanos = config.tick();
        this.heartbeatNanos = config.core().heartbeat();
        this.idleAfterNanos = IDLE_AFTER_ELECTION_TIMEOUTS * config.core().electionTimeoutMin();
        this.workedAtNanos = now;
        this.heardAtNanos = now;
        this.lastTickNanos = now - tickNanos;
    }

    void onTick(long now) {
        lastTickNanos = now;
    }

    long lastTickNanos() {
        return lastTickNanos;
    }

    /** Notes that the member has work beside heartbeats, or waits for some to finish. */
    void onWork(long now) {
        workedAtNanos = now;
    }

    /** Notes that a peer has sent a message of any kind. */
    void onHeard(long now) {
        heardAtNanos = now;
    }

    /** Whether the member has had work lately, so that it sleeps for one tick at most. */
    boolean isActive(long now) {
        return now - workedAtNanos < idleAfterNanos;
    }

    /** The longest time from one tick to the next on a host that slows no timers. */
    long intervalNanosMax() {
        return heartbeatNanos + 2 * tickNanos;
    }

    /** A busy host stretches the time between two ticks like the timers, up to a limit. */
    boolean isTickDue(Protocol protocol, long now) {
        int slowdown = protocol.isQuiet() ? 1 : Math.min(protocol.slowdown(), TICK_SLOWDOWN_MAX);
        return now - lastTickNanos >= tickNanos * slowdown;
    }

    /** Returns at least one tick. */
    long sleepNanosMax(Protocol protocol, long now) {
        Raft raft = protocol.core();
        if (isActive(now)
                || (now - heardAtNanos >= heartbeatNanos + tickNanos
                        && raft.members().all().size() > 1)) {
            return tickNanos;
        }
        // A follower's timer expires only if the next heartbeat is late.
        return raft.status().role() == Standing.LEADER
                ? Math.max(tickNanos, raft.untilHeartbeat(protocol.coreTime(now)))
                : heartbeatNanos + tickNanos;
    }
}

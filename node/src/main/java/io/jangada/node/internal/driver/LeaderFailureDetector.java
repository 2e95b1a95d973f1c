package io.jangada.node.internal.driver;

import io.jangada.node.Config;
import io.jangada.raft.Input;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.function.Consumer;

/**
 * Expires a follower's election timers early when its connection to the leader has closed and the
 * leader then misses a heartbeat. Owned by the driver.
 *
 * <p>The follower first ends its leader stickiness and then starts a pre-vote. Followers that still
 * hear the leader reject that, so one bad link deposes no leader. A closed connection does not
 * prove that the leader is dead, so nothing happens while it may hold a lease: for an election
 * timeout after a heartbeat without a {@link LeaseWaiver}, and after this member's start.
 */
final class LeaderFailureDetector {
    private final Config config;
    private final boolean enabled;

    /** The silence that counts as a missed heartbeat. It leaves time to reconnect. */
    private final long graceNanos;

    /** When this member last promised to withhold its vote for an election timeout. */
    private long promisedAtNanos;

    /** The leader whose connection has closed, or null if there is no suspicion. */
    private @Nullable ServerId suspect;

    private long closedAtNanos;

    /** The later of the close and the suspect's last message. */
    private long silentSinceNanos;

    /** The time from the end of stickiness to the pre-vote. */
    private long campaignDelayNanos;

    private boolean stickinessEnded;

    LeaderFailureDetector(Config config, boolean enabled, long now) {
        this.config = config;
        this.enabled = enabled;
        this.graceNanos = config.core().heartbeat() * 3 / 2;
        this.promisedAtNanos = now; // It may have answered a heartbeat just before it restarted.
    }

    void onConnectionClosed(ServerId leader, Members members, long now) {
        if (!enabled || !members.isVoter(config.self()) || stickinessEnded) {
            return;
        }
        suspect = leader;
        closedAtNanos = now;
        silentSinceNanos = now;
        // All followers see the close at once. They take turns so that they do not split the vote,
        // and the first one waits until the others have ended their stickiness.
        long heartbeat = config.core().heartbeat();
        campaignDelayNanos = heartbeat / 4 + votersAhead(leader, members) * heartbeat / 2;
    }

    /** Counts the voters that campaign before this one: by descending priority, then by id. */
    private long votersAhead(ServerId leader, Members members) {
        Comparator<ServerId> order =
                Comparator.comparingInt(config.priority())
                        .reversed()
                        .thenComparing(Comparator.naturalOrder());
        return members.voters().stream()
                .filter(voter -> !voter.equals(leader) && order.compare(voter, config.self()) < 0)
                .count();
    }

    /** Called for each message that the core receives, with a time after its arrival. */
    void onReceived(ServerId from, Message message, long now) {
        if (message instanceof Message.Heartbeat heartbeat && !LeaseWaiver.isWaived(heartbeat)) {
            promisedAtNanos = now;
        }
        if (from.equals(suspect)) {
            // A dead leader's last messages may arrive on another connection just after the close.
            silentSinceNanos = now;
            if (now - closedAtNanos >= graceNanos) {
                reset();
            }
        }
    }

    /** Drops the suspicion. Called when the role, the term or the leader changes. */
    void reset() {
        suspect = null;
        stickinessEnded = false;
    }

    /** The time until {@link #poll} has something to do; {@link Long#MAX_VALUE} if never. */
    long nanosUntilDue(long now) {
        if (suspect == null) {
            return Long.MAX_VALUE;
        }
        long untilMissed = graceNanos - (now - silentSinceNanos);
        long untilPromiseEnds = config.core().electionTimeoutMin() - (now - promisedAtNanos);
        long untilFailed = Math.max(untilMissed, untilPromiseEnds);
        return stickinessEnded ? untilFailed + campaignDelayNanos : untilFailed;
    }

    /**
     * Steps the core with the timer events that are due.
     *
     * @param mayCampaign false if this member should only vote, and keep its usual timeout
     */
    void poll(long now, boolean mayCampaign, Consumer<Input> step) {
        if (!stickinessEnded && nanosUntilDue(now) <= 0) {
            stickinessEnded = true;
            step.accept(new Input.LeaderSilent());
        }
        if (nanosUntilDue(now) <= 0) {
            reset();
            if (mayCampaign) {
                step.accept(new Input.ElectionElapsed());
            }
        }
    }
}

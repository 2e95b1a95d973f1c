package io.jangada.node.internal.protocol;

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
 * leader then misses a heartbeat. Owned by the driver; the playground's driver runs it too.
 *
 * <p>The follower first ends its leader stickiness and then starts a pre-vote. Followers that still
 * hear the leader reject that, so one bad link deposes no leader. A closed connection does not
 * prove that the leader is dead, so nothing happens while it may hold a lease: for an election
 * timeout after a heartbeat without a {@link LeaseWaiver}, and after this member's start.
 */
public final class LeaderFailureDetector {
    /** Covers the transport's first reconnect: a backoff of up to 20 ms, and a handshake. */
    private static final long GRACE_MIN_NANOS = 50_000_000;

    private final Config config;
    private final boolean enabled;

    /** The silence that counts as a missed heartbeat. It leaves time to reconnect. */
    private final long graceNanos;

    /** When this member last promised to withhold its vote for an election timeout. */
    private long promisedAtNanos;

    /** The leader whose connection has closed, or null if there is no suspicion. */
    private @Nullable ServerId suspect;

    private long closedAtNanos;

    /** The latest of the close, the suspect's last message and the last granted pre-vote. */
    private long silentSinceNanos;

    /** The time from the end of stickiness to the pre-vote. */
    private long campaignDelayNanos;

    private boolean stickinessEnded;

    /** The state of the pre-vote that this detector has started. */
    private enum Campaign {
        NONE,
        RUNNING,
        /** It has given way to a voter with an earlier turn. It does so only once. */
        YIELDED
    }

    private Campaign campaign = Campaign.NONE;
    private long yieldedAtNanos;

    public LeaderFailureDetector(Config config, boolean enabled, long now) {
        this.config = config;
        this.enabled = enabled;
        this.graceNanos = Math.max(config.core().heartbeat() * 3 / 2, GRACE_MIN_NANOS);
        this.promisedAtNanos = now; // It may have answered a heartbeat just before it restarted.
    }

    public void onConnectionClosed(ServerId leader, Members members, long now) {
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

    /** A peer that connects is running, although its next heartbeat may be a while away. */
    public void onConnectionAccepted(ServerId peer) {
        if (peer.equals(suspect)) {
            reset();
        }
    }

    private long votersAhead(ServerId leader, Members members) {
        return members.voters().stream()
                .filter(voter -> !voter.equals(leader) && hasEarlierTurn(voter))
                .count();
    }

    /** Voters campaign by descending priority, then by id. */
    private boolean hasEarlierTurn(ServerId voter) {
        Comparator<ServerId> order =
                Comparator.comparingInt(config.priority())
                        .reversed()
                        .thenComparing(Comparator.naturalOrder());
        return order.compare(voter, config.self()) < 0;
    }

    /**
     * Gives a candidate whose pre-vote this member has granted the time to win. Each follower
     * counts its turn from its own close, so turns can coincide. A granted vote needs no such rule,
     * because its new term drops the suspicion.
     */
    public void onSent(ServerId to, Message message, long now) {
        if (!isGrantedPreVote(message)) {
            return;
        }
        silentSinceNanos = now;
        if (campaign == Campaign.RUNNING && hasEarlierTurn(to)) {
            campaign = Campaign.YIELDED;
            yieldedAtNanos = now;
        }
    }

    /** Whether to drop a received message, so that a pre-vote that has yielded does not succeed. */
    public boolean shouldDrop(Message message, long now) {
        return campaign == Campaign.YIELDED
                && now - yieldedAtNanos < graceNanos
                && isGrantedPreVote(message);
    }

    private static boolean isGrantedPreVote(Message message) {
        return message instanceof Message.PreVoteReply reply && reply.granted();
    }

    /** Called for each message that the core receives, with a time after its arrival. */
    public void onReceived(ServerId from, Message message, long now) {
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
    public void reset() {
        suspect = null;
        stickinessEnded = false;
        campaign = Campaign.NONE;
    }

    /** The time until {@link #poll} has something to do; {@link Long#MAX_VALUE} if never. */
    public long nanosUntilDue(long now) {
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
    public void poll(long now, boolean mayCampaign, Consumer<Input> step) {
        if (!stickinessEnded && nanosUntilDue(now) <= 0) {
            stickinessEnded = true;
            step.accept(new Input.LeaderSilent());
        }
        if (nanosUntilDue(now) <= 0) {
            reset();
            if (mayCampaign) {
                step.accept(new Input.ElectionElapsed());
                campaign = Campaign.RUNNING; // After the step, whose change of role calls reset.
            }
        }
    }
}

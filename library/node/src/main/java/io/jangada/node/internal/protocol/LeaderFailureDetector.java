package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Input;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.function.Consumer;

/**
 * Expires a follower's election timers early when its connection to the leader has closed and the
 * leader then misses a heartbeat.
 *
 * <p>The follower first ends its leader stickiness and then starts a pre-vote. Followers that still
 * hear the leader reject that, so one bad link deposes no leader. A closed connection does not
 * prove that the leader is dead, so nothing happens while it may hold a lease: for an election
 * timeout after a heartbeat without a {@link LeaseWaiver}, and after this member's start.
 */
final class LeaderFailureDetector {
    /** Covers the transport's first reconnect: a backoff of up to 20 ms, and a handshake. */
    private static final long GRACE_MIN_NANOS = 50_000_000;

    /** The state of the pre-vote that this detector has started. */
    private enum Campaign {
        NONE,
        RUNNING,
        /** It has given way to a voter with an earlier turn. It does so only once. */
        YIELDED
    }

    private final ServerId self;
    private final ProtocolSettings settings;
    private final RuleTimers timers;

    /** The silence that counts as a missed heartbeat. It leaves time to reconnect. */
    private final long graceNanos;

    /** The leader whose connection has closed, or null if there is no suspicion. */
    private @Nullable ServerId suspect;

    /** The time from the end of stickiness to the pre-vote. */
    private long campaignDelayNanos;

    private boolean stickinessEnded;
    private Campaign campaign = Campaign.NONE;

    LeaderFailureDetector(ServerId self, ProtocolSettings settings, RuleTimers timers) {
        this.self = self;
        this.settings = settings;
        this.timers = timers;
        this.graceNanos = Math.max(settings.core().heartbeat() * 3 / 2, GRACE_MIN_NANOS);
        // It may have answered a heartbeat just before it restarted.
        timers.start(RuleTimer.LEASE_PROMISE, settings.core().electionTimeoutMin());
    }

    void onConnectionClosed(ServerId leader, Members members) {
        if (!members.isVoter(self) || stickinessEnded) {
            return;
        }
        suspect = leader;
        // All followers see the close at once. They take turns so that they do not split the vote,
        // and the first one waits until the others have ended their stickiness.
        long heartbeat = settings.core().heartbeat();
        campaignDelayNanos = heartbeat / 4 + votersAhead(leader, members) * heartbeat / 2;
        timers.start(RuleTimer.RECONNECT, graceNanos);
        postpone(RuleTimer.MISSED_HEARTBEAT, graceNanos);
    }

    /** Restarts a timer that has to end before the leader counts as failed. */
    private void postpone(RuleTimer timer, long nanos) {
        timers.start(timer, nanos);
        if (suspect != null) {
            timers.start(RuleTimer.FAILOVER_TURN, nanosUntilFailed() + campaignDelayNanos);
        }
    }

    /** A peer that connects is running, although its next heartbeat may be a while away. */
    void onConnectionAccepted(ServerId peer) {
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
                Comparator.comparingInt(settings.priority())
                        .reversed()
                        .thenComparing(Comparator.naturalOrder());
        return order.compare(voter, self) < 0;
    }

    /**
     * Gives a candidate whose pre-vote this member has granted the time to win. Each follower
     * counts its turn from its own close, so turns can coincide. A granted vote needs no such rule,
     * because its new term drops the suspicion.
     *
     * @param slowdown of a busy host, on which the candidate needs longer
     */
    void onSent(ServerId to, Message message, int slowdown) {
        if (!isGrantedPreVote(message)) {
            return;
        }
        long headStartNanos =
                Math.max(
                        graceNanos,
                        Math.min(graceNanos * slowdown, settings.core().electionTimeoutMin()));
        if (suspect != null) {
            postpone(RuleTimer.MISSED_HEARTBEAT, headStartNanos);
        }
        if (campaign == Campaign.RUNNING && hasEarlierTurn(to)) {
            campaign = Campaign.YIELDED;
            timers.start(RuleTimer.YIELD, headStartNanos);
        }
    }

    /** Whether to drop a received message, so that a pre-vote that has yielded does not succeed. */
    boolean shouldDrop(Message message) {
        return timers.isRunning(RuleTimer.YIELD) && isGrantedPreVote(message);
    }

    private static boolean isGrantedPreVote(Message message) {
        return message instanceof Message.PreVoteReply reply && reply.granted();
    }

    /** Called for each message that the core receives. */
    void onReceived(ServerId from, PeerMessage message) {
        if (message instanceof PeerMessage.Heartbeat heartbeat && !heartbeat.leaseWaived()) {
            postpone(RuleTimer.LEASE_PROMISE, settings.core().electionTimeoutMin());
        }
        if (from.equals(suspect)) {
            // A dead leader's last messages may arrive on another connection just after the close.
            postpone(RuleTimer.MISSED_HEARTBEAT, graceNanos);
            if (!timers.isRunning(RuleTimer.RECONNECT)) {
                reset();
            }
        }
    }

    /** Drops the suspicion. Called when the role, the term or the leader changes. */
    void reset() {
        suspect = null;
        campaignDelayNanos = 0;
        stickinessEnded = false;
        campaign = Campaign.NONE;
        timers.stop(
                RuleTimer.RECONNECT,
                RuleTimer.MISSED_HEARTBEAT,
                RuleTimer.FAILOVER_TURN,
                RuleTimer.YIELD);
    }

    boolean hasSuspect() {
        return suspect != null;
    }

    private long nanosUntilFailed() {
        long untilMissed = timers.remainingNanos(RuleTimer.MISSED_HEARTBEAT);
        long untilPromiseEnds = timers.remainingNanos(RuleTimer.LEASE_PROMISE);
        return Math.max(untilMissed, untilPromiseEnds);
    }

    /** The time until {@link #poll} has something to do; {@link Long#MAX_VALUE} if never. */
    long nanosUntilDue() {
        long untilTurn = stickinessEnded ? timers.remainingNanos(RuleTimer.FAILOVER_TURN) : 0;
        return suspect == null ? Long.MAX_VALUE : Math.max(nanosUntilFailed(), untilTurn);
    }

    /**
     * Steps the core with the timer events that are due.
     *
     * @param mayCampaign false if this member should only vote, and keep its usual timeout
     */
    void poll(boolean mayCampaign, Consumer<Input> step) {
        if (!stickinessEnded && nanosUntilDue() == 0) {
            stickinessEnded = true;
            step.accept(new Input.LeaderSilent());
        }
        if (nanosUntilDue() == 0) {
            reset();
            if (mayCampaign) {
                step.accept(new Input.ElectionElapsed());
                campaign = Campaign.RUNNING; // After the step, whose change of role calls reset.
            }
        }
    }
}

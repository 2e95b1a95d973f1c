package io.jangada.node.internal.protocol;

/**
 * Lets the others campaign first when a leader has lost its quorum twice in a short time. Its log
 * is the longest, so it would otherwise win again whenever its flapping links are up.
 *
 * <p>One loss is no evidence against its links, and the wait would prolong that outage.
 */
final class QuorumLossRule {
    private static final int REPEAT_TIMEOUTS = 60;

    private final ProtocolState state;

    QuorumLossRule(ProtocolState state) {
        this.state = state;
    }

    /** Called when the leader has stepped down for lack of a quorum. */
    void onQuorumLost() {
        if (state.timers.isRunning(RuleTimer.QUORUM_LOST)) {
            state.letOthersCampaignFirst();
        }
        state.timers.start(RuleTimer.QUORUM_LOST, REPEAT_TIMEOUTS * state.timeoutNanos);
    }
}

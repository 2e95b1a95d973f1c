package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.raft.Message;

/**
 * Rejects messages with an impossible term. A member permanently adopts any higher term, so a
 * message with the largest possible term would leave the cluster unable to hold another election.
 * There is also no vote in term 0.
 */
final class TermValidator {
    /** The largest plausible jump in term: more elections than a member can miss. */
    private static final long MISSED_ELECTIONS_MAX = 1L << 40;

    private TermValidator() {}

    /**
     * Whether a correct peer could send {@code message} to a member with the given durable term.
     */
    static boolean isPlausible(PeerMessage message, long durableTerm) {
        boolean validTerm =
                message.term() > 0
                        || !(message instanceof PeerMessage.Core core
                                && core.message() instanceof Message.RequestVote);
        return validTerm && message.term() - durableTerm <= MISSED_ELECTIONS_MAX;
    }
}

package io.jangada.embedded;

import java.util.concurrent.CompletableFuture;

/**
 * Proposes commands of the type that a state machine declares, so that the compiler checks them.
 * Get one from {@link RaftNode#proposer} or {@link RaftSession#proposer}. It is thread-safe.
 *
 * @param <C> the type of the commands
 * @param <R> the type of their results
 */
@FunctionalInterface
public interface RaftProposer<C, R> {
    /**
     * Proposes a command as the member or the session does. One that the state machine's codec
     * cannot encode is rejected as {@link FailureReason#INVALID}.
     */
    CompletableFuture<RaftOutcome<R>> propose(C command);
}

package io.jangada.simtools.hosts;

import io.jangada.embedded.RaftHost;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * One call of the operator.
 *
 * @param needsAreWell whether the hosts that it needs, besides the caller, are well now
 * @param fineFailure the part of a message that also ends the call; null if only a success does
 * @param onSuccess checks the call's effect, once all hosts are well
 */
record OperatorCall(
        String description,
        SimMachine caller,
        Function<RaftHost<Long>, CompletableFuture<?>> action,
        BooleanSupplier needsAreWell,
        @Nullable String fineFailure,
        Runnable onSuccess) {
    /** A call that must succeed whatever else is sick, and has no check of its own. */
    OperatorCall(
            String description,
            SimMachine caller,
            Function<RaftHost<Long>, CompletableFuture<?>> action) {
        this(description, caller, action, () -> true, null, () -> {});
    }
}

package io.jangada.standby.follow;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs asynchronous rounds one at a time, so that an older one never overwrites a newer result. */
final class SerialRounds {
    private CompletableFuture<?> last = Scope.done();

    <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> round) {
        CompletableFuture<?> previous = last;
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> next = turn.thenCompose(_ -> round.get());
        last = next;
        CompletableFuture<?> _ = previous.whenComplete((_, _) -> turn.complete(null));
        return next;
    }
}

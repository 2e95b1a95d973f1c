package io.jangada.standby.follow;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Brings futures onto a {@link TaskLoop}, so that the steps chained to them share its thread. No
 * step runs once the scope is closed.
 */
final class Scope {
    private final TaskLoop loop;
    private boolean closed;

    Scope(TaskLoop loop) {
        this.loop = loop;
    }

    <T> CompletableFuture<T> await(CompletableFuture<T> outside) {
        CompletableFuture<T> inside = new CompletableFuture<>();
        CompletableFuture<?> _ =
                outside.whenComplete((result, failure) ->
                        loop.execute(
                                ifOpen(() -> {
                                    if (failure == null) {
                                        inside.complete(result);
                                    } else {
                                        inside.completeExceptionally(failure);
                                    }
                                })));
        return inside;
    }

    CompletableFuture<Void> sleep(Duration time) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        loop.schedule(time.toNanos(), ifOpen(() -> over.complete(null)));
        return over;
    }

    /** Repeats {@code step} while it yields true. Unlike a recursion, it keeps no earlier step. */
    static CompletableFuture<Void> repeat(Supplier<CompletableFuture<Boolean>> step) {
        CompletableFuture<Void> end = new CompletableFuture<>();
        continueWith(step, end);
        return end;
    }

    private static void continueWith(
            Supplier<CompletableFuture<Boolean>> step, CompletableFuture<Void> end) {
        CompletableFuture<?> _ =
                done().thenCompose(_ -> step.get())
                        .whenComplete((again, failure) -> {
                            if (failure != null) {
                                end.completeExceptionally(failure);
                            } else if (again) {
                                continueWith(step, end);
                            } else {
                                end.complete(null);
                            }
                        });
    }

    static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    private Runnable ifOpen(Runnable task) {
        return () -> {
            if (!closed) {
                task.run();
            }
        };
    }

    void close() {
        closed = true;
    }
}

package io.jangada.standby.follow;

import io.jangada.standby.source.StandbyException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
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
        CompletableFuture<Void> turn = new CompletableFuture<>();
        Runnable resume = ifOpen(() -> turn.complete(null));
        CompletableFuture<?> _ = outside.whenComplete((_, _) -> loop.execute(resume));
        return turn.thenCompose(_ -> outside);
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

    /** Runs {@code step} for one item after the other, until it fails. */
    static <T> CompletableFuture<Void> inTurn(
            List<T> items, Function<T, CompletableFuture<Void>> step) {
        CompletableFuture<Void> last = done();
        for (T item : items) {
            last = last.thenCompose(_ -> step.apply(item));
        }
        return last;
    }

    static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    /** Has no effect on a request that has ended. */
    static void end(CompletableFuture<Void> request, @Nullable StandbyException failure) {
        var _ = failure == null ? request.complete(null) : request.completeExceptionally(failure);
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

package io.jangada.embedded;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The waits of {@link RaftTestCluster} and {@link RaftTestHosts}. */
final class TestWaits {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private TestWaits() {}

    /** Returns a ready leader that a majority has confirmed during this call. */
    static <R> RaftNode<R> awaitLeader(
            Duration timeout, Supplier<List<RaftNode<R>>> members, Supplier<String> state) {
        CompletableFuture<RaftNode<R>> leader = new CompletableFuture<>();
        Map<Long, CompletableFuture<?>> confirming = new HashMap<>();
        await(
                "a leader",
                timeout,
                () -> {
                    confirming.values().removeIf(CompletableFuture::isDone);
                    for (RaftNode<R> node : members.get()) {
                        RaftStatus status = node.status();
                        if (status.isLeader()
                                && status.isReady()
                                && !confirming.containsKey(status.id())) {
                            confirming.put(
                                    status.id(),
                                    node.member
                                            .node()
                                            .confirmLeadership()
                                            .thenApply(leads -> leads && leader.complete(node)));
                        }
                    }
                    return leader.isDone();
                },
                state);
        return leader.join();
    }

    /** {@code state} ends the message of a wait that fails. */
    static void await(
            String what, Duration timeout, BooleanSupplier condition, Supplier<String> state) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            boolean interrupted = Thread.currentThread().isInterrupted();
            if (interrupted || System.nanoTime() - startNanos > timeout.toNanos()) {
                throw new IllegalStateException(
                        "%s waiting for %s; %s"
                                .formatted(
                                        interrupted
                                                ? "interrupted while"
                                                : "timed out after " + timeout.toMillis() + " ms",
                                        what,
                                        state.get()));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}

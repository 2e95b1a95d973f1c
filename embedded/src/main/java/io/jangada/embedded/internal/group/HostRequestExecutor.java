package io.jangada.embedded.internal.group;

import io.jangada.embedded.internal.group.HostRequest.Response;
import io.jangada.embedded.internal.group.HostRequest.Step;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Carries out the {@link HostRequest}s that a host receives. Thread-safe, and never blocks. */
final class HostRequestExecutor {
    private final HostCalls calls;
    private final HostedReplicas<?> replicas;
    private final ReplicaReadmissions readmissions;
    private final Executor blocking;

    /** The last unfinished move of each group. */
    private final Map<Long, CompletableFuture<Void>> moves = new ConcurrentHashMap<>();

    /** Refuses a request. It runs in the group's step, so the replica cannot change after it. */
    @FunctionalInterface
    interface Guard {
        Guard NONE = () -> {};

        void check() throws IOException;
    }

    HostRequestExecutor(
            HostCalls calls,
            HostedReplicas<?> replicas,
            ReplicaReadmissions readmissions,
            Executor blocking) {
        this.calls = calls;
        this.replicas = replicas;
        this.readmissions = readmissions;
        this.blocking = blocking;
    }

    CompletableFuture<Response> execute(HostRequest request, Guard guard) {
        if (request.step() == Step.LIST) {
            return CompletableFuture.supplyAsync(
                    () -> Response.ofListing(HostCensus.list(replicas, request.from())), blocking);
        }
        long group = request.entry().group();
        return replicas.submit(
                        group,
                        () -> {
                            guard.check();
                            return replicas.execute(request);
                        })
                .thenCompose(own -> awaitGroup(request, own.entry()).thenApply(none -> own));
    }

    /** The part of a request that waits for other members, and so must not hold a thread. */
    private CompletableFuture<Void> awaitGroup(HostRequest request, CatalogEntry own) {
        return switch (request.step()) {
            case AWAIT_READY -> replicas.require(own.group()).facade().awaitReady();
            case READMIT -> readmissions.grant(replicas.require(own.group()), own, request);
            case CONFIRM_REMOVAL ->
                    StaleReplicaCheck.confirmRemoval(
                            replicas.require(own.group()), own, request.entry());
            case MOVE -> inTurn(own.group(), moveOf(request, own)::run);
            case RELOCATE -> inTurn(own.group(), moveOf(request, own)::relocate);
            case DESCRIBE, CHECK, RESERVE, START, REMOVE, DELETE, LIST, CONFIRM_LOST_WRITES ->
                    CompletableFuture.allOf();
        };
    }

    private ReplicaMove moveOf(HostRequest request, CatalogEntry own) {
        return new ReplicaMove(
                calls, replicas.require(own.group()), own, request.from(), request.to());
    }

    /** A sender that loses its connection repeats a move that may still be running. */
    private CompletableFuture<Void> inTurn(long group, Supplier<CompletableFuture<Void>> move) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return Objects.requireNonNullElse(moves.put(group, ended), CompletableFuture.allOf())
                .thenCompose(none -> move.get())
                .whenComplete((none, failure) -> {
                    moves.remove(group, ended);
                    ended.complete(null);
                });
    }
}

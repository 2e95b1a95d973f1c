package io.jangada.simtools.standby;

import io.jangada.database.Database;
import io.jangada.kv.Histories;
import io.jangada.kv.auth.Caller;
import io.jangada.raft.Bytes;
import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.SourceRequest;
import io.jangada.standby.source.StandbyException;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A connection to one process of a {@link SimSource}, whose fences are etcd's alarms. */
final class EtcdModelConnection extends SimConnection {
    private final SimSource source;
    private final SourceStore data;
    private final long process;

    /** The log's end at the latest linearizable read, or 0 before the first. */
    private long indexAtRead;

    /** The outdated index that the status shows until the next read, or 0 if it is current. */
    private long lateIndex;

    EtcdModelConnection(SimCluster caller, SimSource source) {
        super(caller, source.quirks);
        this.source = source;
        data = source.current;
        process = source.process;
        isClosed = source.run.now() < source.downUntilNanos;
    }

    @Override
    <T> CompletableFuture<T> ask(Supplier<T> handler) {
        return delay(source.delayNanos())
                .thenApply(_ -> requireOpen(handler))
                .thenCompose(result -> delay(source.delayNanos()).thenApply(_ -> result));
    }

    private CompletableFuture<Void> delay(long nanos) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        source.run.after(nanos, () -> over.complete(null));
        return over;
    }

    private <T> T requireOpen(Supplier<T> handler) {
        isClosed |= source.fails();
        if (isEnded()) {
            throw StandbyException.failed("the connection is broken");
        }
        return handler.get();
    }

    @Override
    <T> CompletableFuture<T> askLatest(Supplier<T> handler) {
        return ask(handler);
    }

    @Override
    void awaitRevision(long revision, Runnable watch) {
        if (source.fails() && source.choice.happens(0.3)) {
            source.run.count("silent watch");
        } else if (isEnded() || store().revision() >= revision) {
            watch.run();
        } else {
            source.waitingWatches.add(() -> awaitRevision(revision, watch));
        }
    }

    /** The connection may break before the write, and before its response. */
    @Override
    CompletableFuture<Forwarded> send(SourceRequest request) {
        return ask(() -> source.serve(Caller.MEMBER, request))
                .thenApply(reply -> {
                    isClosed |= source.losesResponse();
                    return requireOpen(() -> reply);
                });
    }

    @Override
    public CompletableFuture<Long> leaseSecondsLeft(long id) {
        return ask(() -> source.leaseSecondsLeft(id));
    }

    @Override
    boolean isEnded() {
        return isClosed || process != source.process;
    }

    @Override
    Database database() {
        return data.database;
    }

    @Override
    Bytes image() {
        return data.snapshot(source.quirks);
    }

    @Override
    public CompletableFuture<Snapshot> snapshot() {
        return super.snapshot()
                .thenCompose(snapshot -> delay(source.downloadNanos()).thenApply(_ -> snapshot));
    }

    @Override
    public CompletableFuture<Position> position() {
        return ask(() -> {
            lateIndex = source.choice.happens(source.lateStatusRate) ? indexAtRead : 0;
            indexAtRead = data.index;
            return new Position(data.clusterId, store().revision());
        });
    }

    @Override
    public CompletableFuture<LogEnd> logEnd() {
        return ask(() -> new LogEnd(data.term, lateIndex > 0 ? lateIndex : data.index));
    }

    @Override
    public CompletableFuture<Description> describe() {
        return ask(() -> new Description(Role.ETCD, Histories.NONE, store().bytes()));
    }

    @Override
    public CompletableFuture<List<String>> clientUrls() {
        return ask(() -> List.of("http://member:2379"));
    }

    @Override
    public CompletableFuture<List<Long>> fences() {
        return ask(() -> List.copyOf(data.fences));
    }

    @Override
    public CompletableFuture<Void> raiseFence(long id, String successor) {
        return ask(() -> source.raiseFence(data, id)).thenAccept(_ -> {});
    }

    @Override
    public CompletableFuture<Void> liftFence(long id) {
        return ask(() -> data.fences.remove(id)).thenAccept(_ -> {});
    }

    @Override
    public CompletableFuture<Void> checkReaches(String endpoints, long clusterId) {
        return CompletableFuture.failedFuture(StandbyException.refused("it is etcd"));
    }

    @Override
    public CompletableFuture<Void> resume() {
        return CompletableFuture.failedFuture(StandbyException.refused("it is etcd"));
    }

    @Override
    public CompletableFuture<Void> follow(String endpoints, long fenceId) {
        return CompletableFuture.failedFuture(StandbyException.refused("it is etcd"));
    }
}

package io.jangada.server.etcd.maintenance;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.HashKVResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.database.StoreImage;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.node.ImageOutcome;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ServerStateMachine.ServerSnapshot;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Answers Hash and HashKV. A hash reads the whole store, so few run at once, and one stops as soon
 * as its client has left. Thread-safe.
 */
final class StoreHasher {
    /** Each holds a thread of the blocking executor, a read-ahead buffer and one value. */
    static final int HASHES_MAX = 8;

    private final Consumer<Consumer<ImageOutcome>> snapshots;
    private final Semaphore permits = new Semaphore(HASHES_MAX);

    /**
     * @param snapshots requests a snapshot and passes the outcome to its argument, once
     */
    StoreHasher(Consumer<Consumer<ImageOutcome>> snapshots) {
        this.snapshots = snapshots;
    }

    /**
     * Hashes the store up to {@code revision}, or all of it for 0, on {@code blocking}.
     *
     * @param respond gets a response whose header has only the revision
     */
    void hash(
            long revision,
            Executor blocking,
            ResponseStream<?> out,
            Consumer<HashKVResponse> respond) {
        if (!permits.tryAcquire()) {
            out.onError(EtcdError.TOO_MANY_REQUESTS.exception());
            return;
        }
        snapshots.accept(outcome ->
                blocking.execute(() -> {
                    try {
                        respond.accept(compute(outcome, revision, out));
                    } catch (RuntimeException | OutOfMemoryError fault) {
                        out.onError(StoreReaders.statusOf(fault).asRuntimeException());
                    }
                }));
    }

    private HashKVResponse compute(ImageOutcome outcome, long revision, ResponseStream<?> out) {
        try (ServerSnapshot snapshot = snapshotOf(outcome)) {
            StoreImage store = snapshot.store();
            long hashRevision = revision <= 0 ? store.revision() : revision;
            if (hashRevision > store.revision()) {
                throw EtcdError.FUTURE_REVISION.exception();
            }
            if (hashRevision < store.compactRevision()
                    || store.histories().gapAt(hashRevision) != null) {
                throw EtcdError.COMPACTED.exception();
            }
            return HashKVResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setRevision(store.revision()))
                    .setHash(store.hash(hashRevision, () -> requireNotCancelled(out)))
                    .setCompactRevision(store.compactRevision())
                    .setHashRevision(hashRevision)
                    .build();
        } finally {
            permits.release();
        }
    }

    static ServerSnapshot snapshotOf(ImageOutcome outcome) {
        return switch (outcome) {
            case ImageOutcome.Taken(var _, ServerSnapshot snapshot) -> snapshot;
            case ImageOutcome.Refused(var reason) -> throw EtcdError.of(reason).exception();
            case ImageOutcome.Taken _, ImageOutcome.None _ ->
                    throw new IllegalStateException(
                            "expected a snapshot of the store, got " + outcome);
        };
    }

    private static void requireNotCancelled(ResponseStream<?> out) {
        if (out.isCancelled()) {
            throw Status.CANCELLED.asRuntimeException();
        }
    }
}

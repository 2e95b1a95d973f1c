package io.jangada.server.etcd.kv;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.Compare;
import io.jangada.kv.Operation;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.rpc.LinearizableRead;
import io.jangada.server.etcd.rpc.PreparedResponse;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseReservation;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.state.ResultBudgets;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One range or read-only transaction, from the store to its response. Single keys are read on the
 * event loop if they are cached. A read that lacks memory drops its result, waits for the memory
 * and runs again, so that a waiting read holds no pairs. Used by one thread at a time.
 */
final class KvRead extends LinearizableRead {
    /** Each attempt may sort up to this many times the keys of the one before. */
    private static final int KEYS_GROWTH = 8;

    /** What a result on disk keeps of each pair; see {@link StoredPairs}. */
    private static final int INDEX_BYTES_PER_KEY = 16;

    private final StreamObserver<Object> out;
    private Operation operation;
    private boolean singleKeys;

    private long sortedKeysMax = ResultBudgets.UNRESERVED_KEYS;
    private boolean sortsInPasses;

    /**
     * @param operation a valid {@link Range} or read-only {@link Txn}
     */
    KvRead(
            RequestExecutor executor,
            CallContext call,
            StreamObserver<Object> out,
            Operation operation) {
        super(executor, call);
        this.out = out;
        this.operation = operation;
    }

    /** A store that lags may take a recent revision for a lost one, so it catches up first. */
    void start(boolean serializable) {
        if (serializable && !namesLostRevision()) {
            readStore();
        } else if (executor.isLearner()) {
            onRefused(EtcdError.NOT_FOR_LEARNERS);
        } else {
            awaitReadIndex();
        }
    }

    private boolean namesLostRevision() {
        return !(operation instanceof Range range && range.filter().isNone())
                && executor.lostRevisions().areNamedBy(operation);
    }

    @Override
    protected void onRefused(EtcdError error) {
        out.onError(error.exception());
    }

    @Override
    protected void onReady() {
        if (executor.replica().serving().isReadOnly()) {
            executor.withSource(call, out, this::readStore).run();
        } else {
            readStore();
        }
    }

    private void readStore() {
        if (namesLostRevision()) {
            operation = executor.lostRevisions().guardOperation(operation);
        }
        singleKeys = readsSingleKeys(operation);
        attempt();
    }

    /** Runs on the call's event loop. */
    private void attempt() {
        if (singleKeys) {
            StoreReaders.runHere(call, out, () -> read(false));
        } else {
            executor.readers().scan(call, out, () -> read(true));
        }
    }

    private ResponseReservation reservation() {
        return new ResponseReservation(call, out, this::attempt);
    }

    private void read(boolean mayBlock) {
        Store store = executor.replica().store();
        ResultBudget budget = ResultBudgets.forRead(sortedKeysMax);
        if (sortsInPasses) {
            budget.sortInPasses();
        }
        // A read has no leases, so the check does not touch the store.
        Refusal denied = executor.guard().checkOperation(call.caller(), operation, store);
        switch (denied != null ? denied : executeCharged(store, budget, mayBlock)) {
            case null -> executor.readers().readKeys(call, out, () -> read(true));
            case Refusal refusal -> throw EtcdError.of(refusal).exception();
            case Result.Answer incomplete when budget.isExceeded() -> {
                StoredPairs.release(incomplete);

                if (!budget.isSortLimitExceeded()) {
                    throw KvResponder.messageTooLarge();
                }
                allowLargerSort();
            }
            case Result.Answer result -> respond(result);
        }
    }

    /** The few threads for scans bound what their keys take, so a scan need not wait for that. */
    private @Nullable Result executeCharged(Store store, ResultBudget budget, boolean mayBlock) {
        if (singleKeys) {
            return store.read(operation, budget, mayBlock);
        }
        try (Reservation keys = call.memory().client().newReservation(MemoryKind.RESPONSES)) {
            keys.forceResize(ResultBudgets.UNRESERVED_KEYS * INDEX_BYTES_PER_KEY);
            budget.keepKeysWhile(bytes -> bytes <= keys.bytes() || keys.tryResizeSpare(bytes));
            return store.read(operation, budget, mayBlock);
        }
    }

    private void allowLargerSort() {
        if (sortsInPasses) {
            throw tooLarge(sortedKeysMax * ResultBudget.SORT_IN_PASSES_FACTOR + " sorted keys");
        }
        call.memory().response().clear();
        long limit = sortLimit();
        long fitsNow = memory().freeBytes(MemoryKind.RESPONSES) / ResultBudgets.SORT_BYTES_PER_KEY;
        sortedKeysMax =
                Math.min(
                        limit, Math.clamp(fitsNow, 2 * sortedKeysMax, KEYS_GROWTH * sortedKeysMax));
        sortsInPasses = sortedKeysMax == limit;
        reservation().readAgainWith(sortedKeysMax * ResultBudgets.SORT_BYTES_PER_KEY);
    }

    /** Returns the keys that one response may sort at once. */
    private long sortLimit() {
        long bytes =
                Math.min(
                        ResultBudgets.oneResponseBytesMax(memory().totalBytes()),
                        memory().attainableBytes(MemoryKind.RESPONSES));
        return bytes / ResultBudgets.SORT_BYTES_PER_KEY;
    }

    private void respond(Result.Answer result) {
        call.observer().onResult(result);
        if (KvResponder.isShort(call, result)) {
            executor.replica().counters().recordResult(result);
            KvResponder.send(executor, out, result);
        } else {
            respondWithinBudget(result);
        }
    }

    private void respondWithinBudget(Result.Answer result) {
        PreparedResponse response = KvResponder.prepare(executor, call, result);
        if (reservation().reserveOrReadAgain(response.bytes())) {
            executor.replica().counters().recordResult(result);
            response.send(call, out);
        } else {
            StreamedMessage.drop(response.message());
        }
    }

    private MemoryAccount memory() {
        return executor.memory();
    }

    private StatusRuntimeException tooLarge(String limit) {
        memory().reportShortage(MemoryKind.RESPONSES);
        return Status.RESOURCE_EXHAUSTED
                .withDescription(
                        ("etcdserver: the response exceeds this member's limit of %s; read fewer"
                                        + " keys at a time, or %s")
                                .formatted(limit, memory().advice()))
                .asRuntimeException();
    }

    private static boolean readsSingleKeys(Operation operation) {
        if (!(operation instanceof Txn txn)) {
            return isSingleKey(operation);
        }
        for (Compare compare : txn.compares()) {
            if (!compare.keyRange().isSingleKey()) {
                return false;
            }
        }
        return areSingleKeys(txn.success()) && areSingleKeys(txn.failure());
    }

    private static boolean areSingleKeys(List<Operation> operations) {
        for (Operation operation : operations) {
            if (!isSingleKey(operation)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isSingleKey(Operation operation) {
        return operation instanceof Range range && range.keyRange().isSingleKey();
    }
}

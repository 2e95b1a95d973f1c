package io.jangada.server.etcd.lock;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.kv.Command;
import io.jangada.kv.Compare;
import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Span;
import io.jangada.kv.Store;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.Watcher;
import io.jangada.server.etcd.lease.LeaseService;
import io.jangada.server.etcd.rpc.OpenCalls;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.watch.WatchDispatcher;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A Lock or Campaign call that waits until its key is the oldest under a name. This is the protocol
 * of etcd's clients: each contender puts a key with its lease, and the oldest key holds the lock
 * until it is deleted. A waiter watches only its immediate predecessor. Everything runs on the
 * call's event loop, except the range scan.
 */
final class LockWaiter implements WatchDispatcher.WatchingCall {
    /**
     * The TTL of the lease that is granted when the request names none. That lease is never
     * renewed.
     */
    private static final long LEASE_SECONDS = 60;

    /** This object, its claim and its watcher, without the name and the value. */
    private static final int WAITER_BYTES = 1 << 10;

    private final RequestExecutor executor;
    private final WatchDispatcher dispatcher;
    private final LockClaims claims;
    private final CallContext call = CallContext.current();
    private final StreamObserver<?> out;
    private final ByteString name;
    private final @Nullable Value value;
    private final Consumer<Acquired> onAcquired;

    private Key key = Key.EMPTY;
    private long lease;
    private long createRevision;

    /** Whether another call with the same lease created the key first, so that both share it. */
    private boolean sharesKey;

    /** Whether the call made its own lease, which no other call can know. */
    private boolean ownLease;

    /** Whether the call has seen an older key than its own. */
    private boolean waited;

    /** Whether the call has an open claim on its key. */
    private boolean claimed;

    private @Nullable Watcher predecessorWatcher;
    private boolean ended;

    /**
     * Whether the client stopped waiting, so that the key must be deleted. Not set when the member
     * stops.
     */
    private boolean withdrawn;

    /**
     * The result of a call whose key has become the oldest.
     *
     * @param created the key's create revision
     * @param revision the store's revision when the key was found to be the oldest
     */
    record Acquired(ByteString key, long lease, long created, long revision) {}

    /**
     * @param out receives errors
     * @param value the value of a campaign; null for a lock, which leaves the value of an existing
     *     key unchanged
     * @param onAcquired called when the call has acquired the lock or won the election
     */
    LockWaiter(
            RequestExecutor executor,
            WatchDispatcher dispatcher,
            LockClaims claims,
            StreamObserver<?> out,
            ByteString name,
            @Nullable ByteString value,
            Consumer<Acquired> onAcquired) {
        this.executor = executor;
        this.dispatcher = dispatcher;
        this.claims = claims;
        this.out = out;
        this.name = name;
        this.value = value == null ? null : Value.copyOf(value.asReadOnlyByteBuffer());
        this.onAcquired = onAcquired;
        ((ResponseStream<?>) out).setOnCancelHandler(() -> call.execute(this::withdraw));
        dispatcher.register(this);
    }

    @Override
    public void stop() {
        call.execute(() -> fail(EtcdError.STOPPED.exception()));
    }

    /**
     * Nothing to check: a waiter reveals no other keys, and its commands are authorized like any
     * others.
     */
    @Override
    public void checkPermissions() {}

    /** Starts with the lease {@code leaseId}, or with a new lease if that is 0. */
    void start(long leaseId) {
        // The request, the key, the predecessor's key and the encoded command hold copies.
        long bytes =
                WAITER_BYTES
                        + 4 * HeapCost.ofArray(name.size())
                        + (value == null ? 0 : 3 * HeapCost.ofArray(value.size()));
        if (!call.memory().tryStayOpen(bytes)) {
            fail(OpenCalls.noRoom(call).asRuntimeException());
            return;
        }
        if (leaseId != 0) {
            claim(leaseId);
            return;
        }
        long id = LeaseService.newId();
        ownLease = true;
        step(new LeaseGrant(id, LEASE_SECONDS), _ -> claim(id));
    }

    /** Returns the range of all keys of the lock or election {@code name}. */
    static Span keysUnder(ByteString name) {
        ByteString first = name.concat(ByteString.copyFromUtf8("/"));
        return Span.prefix(Key.copyOf(first.asReadOnlyByteBuffer()));
    }

    private void claim(long id) {
        if (ended) {
            return;
        }
        lease = id;
        ByteString end = ByteString.copyFromUtf8("/" + Long.toHexString(id));
        key = Key.copyOf(name.concat(end).asReadOnlyByteBuffer());
        claims.open(key);
        claimed = true;
        createKey();
    }

    /** Creates the key, unless another call with the same lease has created it. */
    private void createKey() {
        Range read = Range.of(Span.of(key));
        step(
                new Txn(List.of(createdAt(0)), List.of(put(), read), List.of(read)),
                this::onKeyCreated);
    }

    private Compare createdAt(long revision) {
        return Compare.of(Span.of(key), Compare.Target.CREATE, Compare.Relation.EQUAL, revision);
    }

    private Put put() {
        return new Put(
                key, Objects.requireNonNullElse(value, Value.EMPTY), lease, false, false, false);
    }

    /** As in etcd, a second campaign with the same lease writes only if its value differs. */
    private void onKeyCreated(Result.Answer result) {
        Result.TxnResult txn = (Result.TxnResult) result;
        KeyValue own = ((Result.RangeResult) txn.results().getLast()).kvs().getFirst();
        createRevision = own.createRevision();
        sharesKey = !txn.succeeded();
        if (value != null && !value.equals(own.value()) && !ended) {
            step(
                    new Txn(List.of(createdAt(createRevision)), List.of(put()), List.of()),
                    _ -> findPredecessor());
        } else {
            findPredecessor();
        }
    }

    /**
     * Finds the youngest key that is older than this call's key. The local store has applied this
     * call's key, so it has every older one too.
     */
    private void findPredecessor() {
        Consumer<Status> onError = status -> fail(status.asRuntimeException());
        StoreReaders.readThen(call, call.blockingExecutor(), this::scan, Runnable::run, onError);
    }

    /** Reads the keys of the lock, and returns the next step for the event loop. */
    private Runnable scan() {
        Range.Sort youngest = new Range.Sort(Range.Order.DESCENDING, Range.Target.CREATE);
        Range older =
                Range.of(keysUnder(name))
                        .filter(new Range.Filter(0, 0, 0, createRevision - 1))
                        .sort(youngest)
                        .limit(1)
                        .withKeysOnly();
        Store store = executor.replica().store();
        Result own = store.range(Range.of(Span.of(key)).withKeysOnly());
        Result others = store.range(older);
        return () -> onScanned((Result.RangeResult) own, (Result.RangeResult) others);
    }

    private void onScanned(Result.RangeResult own, Result.RangeResult others) {
        waited |= !others.kvs().isEmpty();
        if (((ResponseStream<?>) out).isCancelled()) {
            withdraw(); // The cancel handler may still be queued, and no response would arrive.
        }
        if (ended) {
            release(0);
        } else if (own.kvs().stream().noneMatch(kv -> kv.createRevision() == createRevision)) {
            onKeyLost();
        } else if (others.kvs().isEmpty()) {
            end();
            release(createRevision);
            onAcquired.accept(
                    new Acquired(
                            ResponseMapper.bytes(key), lease, createRevision, others.revision()));
        } else {
            Span next = Span.of(others.kvs().getFirst().key());
            predecessorWatcher =
                    new Watcher(next, others.revision() + 1, new PredecessorListener())
                            .withoutPuts()
                            .withoutPrevious();
            dispatcher.watches().add(predecessorWatcher);
            dispatcher.wake();
        }
    }

    /**
     * Handles the deletion of the key. If a call on another member created it and was then
     * cancelled, this call creates it again.
     */
    private void onKeyLost() {
        if (sharesKey && executor.replica().store().lease(lease) != null) {
            waited = false;
            createKey();
        } else {
            fail(Status.UNKNOWN.withDescription("mutex: session is expired").asRuntimeException());
        }
    }

    /** Waits for the deletion of the predecessor's key. */
    private final class PredecessorListener implements Watcher.Listener {
        @Override
        public boolean events(List<Event> events, long revision) {
            call.execute(LockWaiter.this::recheck);
            return true;
        }

        @Override
        public void compacted(long compactRevision) {
            call.execute(LockWaiter.this::recheck);
        }
    }

    private void recheck() {
        if (predecessorWatcher != null) {
            unwatchPredecessor();
            findPredecessor();
        }
    }

    private void unwatchPredecessor() {
        Watcher old = predecessorWatcher;
        if (old != null) {
            predecessorWatcher = null;
            dispatcher.watches().remove(old);
            dispatcher.wake();
        }
    }

    private void step(Command command, Consumer<Result.Answer> next) {
        executor.proposeStep(command, this::onStepFailed, next);
    }

    /**
     * Reports a missing lease as {@code UNKNOWN}, like etcd, whose lock service goes through its
     * own client.
     */
    private void onStepFailed(Throwable refused) {
        Status error = Status.fromThrowable(refused);
        boolean hasWritten = createRevision != 0 || (ownLease && lease != 0);
        if (hasWritten
                && String.valueOf(error.getDescription()).startsWith(EtcdError.BEHIND.text())) {
            fail(EtcdError.TIMED_OUT.exception()); // The client must not simply repeat the call.
            return;
        }
        fail(
                error.getCode() == Status.Code.NOT_FOUND
                        ? Status.UNKNOWN
                                .withDescription(error.getDescription())
                                .asRuntimeException()
                        : refused);
    }

    private void fail(Throwable error) {
        if (!ended) {
            end();
            out.onError(error);
        }
        release(0);
    }

    private void end() {
        ended = true;
        dispatcher.unregister(this);
        unwatchPredecessor();
    }

    /** Gives up after the client cancelled, so that later waiters do not wait for this key. */
    private void withdraw() {
        if (!ended) {
            boolean watchingPredecessor = predecessorWatcher != null;
            withdrawn = true;
            end();
            // Otherwise a step or a scan is in flight, and releases the claim when it ends.
            if (watchingPredecessor) {
                release(0);
            }
        }
    }

    /** Closes the claim; {@code acquired} is the create revision of the key if the call won. */
    private void release(long acquired) {
        if (claimed) {
            claimed = false;
            claims.close(key, acquired, withdrawn && createRevision != 0 ? withdrawal() : null);
        }
    }

    /**
     * A key that was first from the start holds the lock, and a retry of this call on another
     * member may have told the client so. As in etcd, such a key stays. A member that is not ready
     * may propose the deletion much later, when a retry has acquired the key.
     */
    private LockClaims.Withdrawal withdrawal() {
        boolean unshared = ownLease || executor.replica().memberView().members().all().size() == 1;
        boolean ready = executor.replica().readiness().current().isReady();
        return new LockClaims.Withdrawal(
                key,
                keysUnder(name),
                createRevision,
                !sharesKey && ((waited && ready) || unshared));
    }
}

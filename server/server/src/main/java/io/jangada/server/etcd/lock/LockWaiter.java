package io.jangada.server.etcd.lock;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.database.lock.LockProtocol;
import io.jangada.database.lock.PendingClaims;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.watch.Watcher;
import io.jangada.server.etcd.lease.LeaseService;
import io.jangada.server.etcd.rpc.OpenCalls;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.watch.WatchDispatcher;
import io.jangada.server.etcd.watch.WatchingCall;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A Lock or Campaign call, which takes the steps of its {@link LockProtocol}. Everything runs on
 * the call's event loop, except the range scan.
 */
final class LockWaiter extends WatchingCall {
    /**
     * The TTL of the lease that is granted when the request names none. That lease is never
     * renewed.
     */
    private static final long LEASE_SECONDS = 60;

    /** How long the log is searched for a write whose outcome is unknown. */
    private static final long LATE_WRITE_MINUTES = 10;

    /** This object, its protocol and its watchers, without the name and the value. */
    private static final int WAITER_BYTES = 1536;

    private final PendingClaims claims;

    private final ByteString name;
    private final @Nullable Value value;
    private final Consumer<Acquired> onAcquired;

    private Key key = Key.EMPTY;
    private long lease;

    /** Null until the call has a lease. */
    private @Nullable LockProtocol protocol;

    /** Whether a write of this call has been applied. */
    private boolean hasWritten;

    /** Whether the client has been told that it holds the lock. */
    private boolean acquired;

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
            PendingClaims claims,
            StreamObserver<?> out,
            ByteString name,
            @Nullable ByteString value,
            Consumer<Acquired> onAcquired) {
        super(executor, dispatcher, out);
        this.claims = claims;

        this.name = name;
        this.value = value == null ? null : Value.copyOf(value.asReadOnlyByteBuffer());
        this.onAcquired = onAcquired;
    }

    /**
     * Nothing to check: a waiter reveals no other keys, and its commands are authorized like any
     * others.
     */
    @Override
    protected void enforcePermissions() {}

    /** Starts with the lease {@code leaseId}, or with a new lease if that is 0. */
    void start(long leaseId) {
        open();
        if (!call.memory().tryStayOpen(heapBytes())) {
            fail(OpenCalls.noRoom(call));
            return;
        }
        if (leaseId != 0) {
            enqueue(leaseId);
            return;
        }
        long id = LeaseService.newId();
        executor.proposeStep(
                new LeaseGrant(id, LEASE_SECONDS),
                this::onStepFailed,
                _ -> {
                    hasWritten = true;
                    enqueue(id);
                });
    }

    /** The request, the key, the predecessor's key and the encoded command hold copies. */
    private long heapBytes() {
        return WAITER_BYTES
                + 4 * HeapCost.ofArray(name.size())
                + (value == null ? 0 : 3 * HeapCost.ofArray(value.size()));
    }

    /** Returns the range of all keys of the lock or election {@code name}. */
    static KeyRange keysUnder(ByteString name) {
        ByteString first = name.concat(ByteString.copyFromUtf8("/"));
        return KeyRange.prefix(Key.copyOf(first.asReadOnlyByteBuffer()));
    }

    private void enqueue(long id) {
        if (ended) {
            return;
        }
        lease = id;
        ByteString end = ByteString.copyFromUtf8("/" + Long.toHexString(id));
        key = Key.copyOf(name.concat(end).asReadOnlyByteBuffer());
        protocol = new LockProtocol(keysUnder(name), key, lease, value);
        take(protocol.start());
    }

    private LockProtocol protocol() {
        return Objects.requireNonNull(protocol);
    }

    private void take(LockProtocol.Step step) {
        switch (step) {
            case LockProtocol.Write write -> write(claims.track(write));
            case LockProtocol.Scan _ -> scan();
            case LockProtocol.Wait wait -> await(wait);
            case LockProtocol.Grant grant -> grant(grant);
            case LockProtocol.Lost _ ->
                    fail(Status.UNKNOWN.withDescription("mutex: session is expired"));
            case LockProtocol.Withdraw withdrawal ->
                    LockWithdrawals.propose(executor.replica(), withdrawal);
            case LockProtocol.None _ -> {}
        }
    }

    private void write(PendingClaims.Claim claim) {
        CompletableFuture<Result.TxnResult> applied = claim.applied();
        executor.proposeStep(
                claim.txn(),
                error -> {
                    onStepFailed(error);
                    if (mayBeApplied(error)) {
                        claims.keepIfRoom(claim, heapBytes());
                        awaitLateWrite(applied);
                    } else {
                        applied.cancel(false);
                    }
                },
                result -> {
                    applied.cancel(false);
                    hasWritten = true;
                    take(protocol().onWritten((Result.TxnResult) result));
                });
    }

    private static boolean mayBeApplied(Throwable error) {
        String text = String.valueOf(Status.fromThrowable(error).getDescription());
        return text.startsWith(EtcdError.TIMED_OUT.text());
    }

    private void awaitLateWrite(CompletableFuture<Result.TxnResult> applied) {
        Future<?> expiry =
                call.schedule(() -> applied.cancel(false), LATE_WRITE_MINUTES, TimeUnit.MINUTES);
        CompletableFuture<?> _ =
                applied.whenComplete((_, _) -> expiry.cancel(false))
                        .thenAccept(
                                result -> call.execute(() -> take(protocol().onWritten(result))));
    }

    private void scan() {
        LockProtocol scanning = protocol();
        StoreReaders.readThen(
                call,
                call.blockingExecutor(),
                () -> scanning.scan(executor.replica().store()),
                position -> take(scanning.onScanned(position)),
                status -> {
                    fail(status);
                    take(scanning.onScanFailed());
                });
    }

    private void grant(LockProtocol.Grant grant) {
        // A waiter that has lost its permission meanwhile could not unlock.
        if (!mayStillWrite()) {
            fail(EtcdError.PERMISSION_DENIED.status());
            return;
        }
        onAcquired.accept(
                new Acquired(ResponseMapper.bytes(key), lease, grant.created(), grant.revision()));
        // A call that was cancelled first has sent no response, and no other can be cancelled.
        acquired = !out.isCancelled();
        end();
    }

    /** The caller's login may be older than the latest change of any role. */
    private boolean mayStillWrite() {
        String user = call.caller().name();
        return user.isEmpty()
                || executor.guard()
                                .checkOperation(
                                        Caller.unexpiring(user),
                                        DeleteRange.of(KeyRange.of(key)),
                                        executor.replica().store())
                        == null;
    }

    private void await(LockProtocol.Wait wait) {
        long from = wait.revision() + 1;
        Watcher.Listener listener = new ChangeListener();
        watch(
                List.of(
                        new Watcher(KeyRange.of(wait.predecessor()), from, listener)
                                .withoutPuts()
                                .withoutPrevious(),
                        new Watcher(KeyRange.of(key), from, listener).withoutPrevious()));
    }

    /** Waits for the deletion of the predecessor's key, or for any change of the call's own. */
    private final class ChangeListener implements Watcher.Listener {
        @Override
        public boolean events(List<Event> events, long revision) {
            boolean claimed = events.stream().anyMatch(event -> !event.kv().isTombstone());
            call.execute(() -> onChanged(claimed));
            return true;
        }

        @Override
        public void compacted(long compactRevision) {
            call.execute(() -> onChanged(false));
        }
    }

    private void onChanged(boolean claimed) {
        watch(List.of());
        take(protocol().onChanged(claimed));
    }

    /**
     * Reports a missing lease as {@code UNKNOWN}, like etcd, whose lock service goes through its
     * own client.
     */
    private void onStepFailed(Throwable refused) {
        Status error = Status.fromThrowable(refused);
        if (hasWritten
                && String.valueOf(error.getDescription()).startsWith(EtcdError.BEHIND.text())) {
            fail(EtcdError.TIMED_OUT.status()); // The client must not simply repeat the call.
            return;
        }
        fail(
                error.getCode() == Status.Code.NOT_FOUND
                        ? Status.UNKNOWN.withDescription(error.getDescription())
                        : error);
    }

    /**
     * A call that ends without the lock withdraws, so that later waiters do not wait for its key.
     */
    @Override
    protected void onEnded() {
        if (protocol != null && !acquired) {
            take(protocol.end());
        }
    }
}

package io.jangada.server.etcd.lock;

import com.google.protobuf.ByteString;

import io.grpc.stub.StreamObserver;
import io.jangada.api.v3electionpb.LeaderResponse;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.HeapCost;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.kv.Event;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.Store;
import io.jangada.kv.watch.StoredEvents;
import io.jangada.kv.watch.Watcher;
import io.jangada.server.etcd.rpc.OpenCalls;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.EtcdError;
import io.jangada.server.etcd.watch.WatchDispatcher;
import io.jangada.server.etcd.watch.WatchingCall;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Supplier;

/**
 * An Observe call: streams the current leader of an election and each value that it proclaims. A
 * client that reads slowly receives only the latest. Everything runs on the call's event loop,
 * except the range scan.
 */
final class ElectionObserver extends WatchingCall {
    /** A response exists as an object, and encoded for the socket. */
    private static final int RESPONSE_COPIES = 2;

    /** This object and its watcher, without the name. */
    private static final int OBSERVER_BYTES = 1 << 10;

    private final KeyRange keyRange;

    private Caller caller;
    private @Nullable CandidateListener listener;

    /** The leader's key without its value, which may be large. */
    private @Nullable KeyValue leader;

    private @Nullable LeaderResponse unsent;

    /** The size of the response that the connection has not sent yet. */
    private int sentBytes;

    /** Covers that response and {@link #unsent}. */
    private final Reservation responses = call.memory().newReservation(MemoryKind.RESPONSES);

    /** Whether the leader is read again as soon as there is room for its value. */
    private boolean behind;

    /** The size of the response for which there was no room, until that room is used. */
    private int wantedBytes;

    ElectionObserver(
            RequestExecutor executor,
            WatchDispatcher dispatcher,
            StreamObserver<LeaderResponse> client,
            ByteString name) {
        super(executor, dispatcher, client);
        this.keyRange = LockWaiter.keysUnder(name);
        this.caller = call.caller();
    }

    @Override
    protected void enforcePermissions() {
        Refusal refusal = executor.guard().checkExistingWatch(caller.name(), keyRange);
        if (refusal != null) {
            fail(EtcdError.of(refusal).status());
        }
    }

    void start() {
        open();
        out.setOnReadyHandler(() -> call.execute(this::flush));
        // The request, both ends of the range and the leader's key each have the name.
        if (!call.memory()
                .tryStayOpen(
                        OBSERVER_BYTES
                                + CallMemory.INCLUDED_BYTES
                                + 4 * HeapCost.ofArray(keyRange.key().size()))) {
            fail(OpenCalls.noRoom(call));
            return;
        }
        call.whenEnded(() -> call.execute(this::end));
        readLeader();
    }

    /** Reads the current leader and watches for changes from that revision on. */
    private void readLeader() {
        Caller user = caller;
        Supplier<Result.RangeResult> read = () -> readLeaderKey(executor, user, keyRange);
        executor.afterRead(
                call,
                error -> fail(error.status()),
                () ->
                        StoreReaders.readThen(
                                call, call.blockingExecutor(), read, this::watchFrom, this::fail));
    }

    /** Reads the oldest of the candidates' keys. The caller needs permission to read them all. */
    static Result.RangeResult readLeaderKey(
            RequestExecutor executor, Caller caller, KeyRange candidates) {
        Range.Sort sort = new Range.Sort(Range.Order.ASCENDING, Range.Target.CREATE);
        Range oldest = Range.of(candidates).sort(sort).limit(1);
        Store store = executor.replica().store();
        EtcdError.throwIfRefused(executor.guard().checkOperation(caller, oldest, store));
        Result result = store.range(oldest);
        if (result instanceof Refusal refusal) {
            throw EtcdError.of(refusal).exception();
        }
        return (Result.RangeResult) result;
    }

    private void watchFrom(Result.RangeResult found) {
        if (ended) {
            return;
        }
        // The caller is authenticated now. The stream outlives its token.
        caller = Caller.unexpiring(caller.name());
        wantedBytes = 0;
        if (found.kvs().isEmpty()) {
            leader = null;
            flush();
        } else if (!withoutValue(found.kvs().getFirst()).equals(leader)) {
            sendLeader(found.kvs().getFirst(), found.revision());
        }
        if (ended || wantedBytes > 0) {
            return;
        }
        listener = new CandidateListener();
        watch(List.of(new Watcher(keyRange, found.revision() + 1, listener).withoutPrevious()));
    }

    /** Watches the candidates' keys until the leader has to be read again. */
    private final class CandidateListener implements Watcher.Listener {
        @Override
        public boolean events(List<Event> events, long revision) {
            call.execute(() -> events.forEach(event -> onKeyChanged(this, event.kv(), revision)));
            return true;
        }

        /** Reading the leader again is cheaper than reading all these events. */
        @Override
        public boolean largeEvents(StoredEvents events, long revision) {
            events.close();
            call.execute(() -> restart(this));
            return true;
        }

        @Override
        public void compacted(long compactRevision) {
            call.execute(() -> restart(this));
        }
    }

    private void onKeyChanged(CandidateListener from, KeyValue kv, long revision) {
        KeyValue known = leader;
        boolean affectsLeader = known == null || known.key().equals(kv.key());
        if (from != listener || !affectsLeader) {
            return;
        }
        enforcePermissions();
        if (kv.isTombstone()) {
            restart(from);
        } else if (!ended) {
            sendLeader(kv, revision);
        }
    }

    private void restart(CandidateListener from) {
        if (from == listener) {
            unwatch();
            readLeader();
        }
    }

    private static KeyValue withoutValue(KeyValue kv) {
        return KeyVersion.withValue(kv, Value.EMPTY);
    }

    private void sendLeader(KeyValue kv, long revision) {
        LeaderResponse response =
                LeaderResponse.newBuilder()
                        .setHeader(executor.header(revision))
                        .setKv(ResponseMapper.keyValue(kv))
                        .build();
        if (responses.tryResize(cost((long) sentBytes + response.getSerializedSize()))) {
            leader = withoutValue(kv);
            unsent = response;
        } else {
            unwatch();
            leader = null;
            behind = true;
            wantedBytes = response.getSerializedSize();
        }
        flush();
    }

    private static long cost(long responseBytes) {
        return responseBytes <= CallMemory.INCLUDED_BYTES
                ? 0
                : RESPONSE_COPIES * HeapCost.ofArray(responseBytes);
    }

    private void flush() {
        if (ended || !out.isReady()) {
            return;
        }
        LeaderResponse next = unsent;
        unsent = null;
        sentBytes = next == null ? 0 : next.getSerializedSize();
        if (next != null) {
            out.onNext(next);
        } else if (behind) {
            behind = false;
            responses.clear();
            if (responses.resizeOrWait(cost(wantedBytes), () -> call.execute(this::readLeader))) {
                readLeader();
            }
        } else if (wantedBytes == 0) {
            responses.clear();
        }
    }

    @Override
    protected void onEnded() {
        unsent = null;
        listener = null;
    }

    private void unwatch() {
        listener = null;
        watch(List.of());
    }
}

package io.jangada.server.etcd;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.kv.Command;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Span;
import io.jangada.kv.Store;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.Watcher;
import io.jangada.kv.auth.Caller;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/**
 * A call that waits until its key is the oldest under a name, which is how etcd's clients make
 * locks and elections: each puts a key with its lease, and who was first has it until that key is
 * gone. Each waits for the one before it alone. All of it happens on the event loop of the call,
 * but for the looking.
 */
final class Candidacy implements Watching.Hearer {
    /** Of a lease that nobody brought along, and nobody renews. */
    private static final long LEASE_SECONDS = 60;

    private final Calls calls;
    private final Watching watching;
    private final Call call = Call.current();
    private final StreamObserver<?> out;
    private final ByteString name;
    private final Value value;
    private final Consumer<Won> then;

    private Key key = Key.EMPTY;
    private long lease;
    private long created;

    /**
     * The revision at which this call wrote the key: what it takes back is that, and not what a
     * later call with the same lease has written.
     */
    private long written;

    /** Whether another call of the same lease was there first: the key is that one's, too. */
    private boolean joined;

    private @Nullable Watcher before;
    private boolean ended;

    /** Nobody waits for it any more, so its key must go; not so when the member stops. */
    private boolean withdrawn;

    /**
     * It is the oldest.
     *
     * @param created the revision at which the key came to be
     * @param revision of the store when that was found out
     */
    record Won(ByteString key, long lease, long created, long revision) {}

    /**
     * @param out hears of what goes wrong
     * @param then is called once it has won
     */
    Candidacy(
            Calls calls,
            Watching watching,
            StreamObserver<?> out,
            ByteString name,
            ByteString value,
            Consumer<Won> then) {
        this.calls = calls;
        this.watching = watching;
        this.out = out;
        this.name = name;
        this.value = Value.copyOf(value.asReadOnlyByteBuffer());
        this.then = then;
        ((ServerCallStreamObserver<?>) out)
                .setOnCancelHandler(() -> call.eventLoop().execute(this::withdraw));
        watching.opened(this);
    }

    @Override
    public void stop() {
        call.eventLoop().execute(() -> fail(Words.STOPPED.exception()));
    }

    /** It tells nothing of others, and its commands are checked like all. */
    @Override
    public void checkRights() {}

    /** With this lease, or one of its own where that is 0. */
    void begin(long wanted) {
        if (wanted != 0) {
            enter(wanted);
            return;
        }
        long id = LeaseService.newId();
        step(new LeaseGrant(id, LEASE_SECONDS), _ -> enter(id));
    }

    /** All keys under a name. */
    static Span under(ByteString name) {
        ByteString first = name.concat(ByteString.copyFromUtf8("/"));
        return Span.prefix(Key.copyOf(first.asReadOnlyByteBuffer()));
    }

    private void enter(long id) {
        lease = id;
        ByteString end = ByteString.copyFromUtf8("/" + Long.toHexString(id));
        key = Key.copyOf(name.concat(end).asReadOnlyByteBuffer());
        Put put = new Put(key, value, lease, false, false, false);
        step(new Txn(List.of(), List.of(put, Range.of(Span.of(key))), List.of()), this::entered);
    }

    /** A second call with the same lease joins the first, and brings its own value. */
    private void entered(Result.Answer answer) {
        Result.TxnResult txn = (Result.TxnResult) answer;
        written = txn.revision();
        created = ((Result.RangeResult) txn.results().get(1)).kvs().getFirst().createRevision();
        joined = created != written;
        look();
    }

    /** For who is before it. Whoever is, is in this member's store, since it is there itself. */
    private void look() {
        if (ended && !joined) {
            leave();
            return;
        }
        call.scans()
                .execute(() -> {
                    Range.Sort youngest =
                            new Range.Sort(Range.Order.DESCENDING, Range.Target.CREATE);
                    Range older =
                            Range.of(under(name))
                                    .filter(new Range.Filter(0, 0, 0, created - 1))
                                    .sort(youngest)
                                    .limit(1)
                                    .withKeysOnly();
                    Store store = calls.replica().store();
                    Result own = store.range(Range.of(Span.of(key)).withKeysOnly());
                    Result others = store.range(older);
                    call.eventLoop()
                            .execute(() ->
                                    found((Result.RangeResult) own, (Result.RangeResult) others));
                });
    }

    private void found(Result.RangeResult own, Result.RangeResult others) {
        if (ended) {
            if (!joined || !others.kvs().isEmpty()) {
                leave();
            }
        } else if (own.kvs().stream().noneMatch(kv -> kv.createRevision() == created)) {
            fail(Status.UNKNOWN.withDescription("mutex: session is expired").asRuntimeException());
        } else if (others.kvs().isEmpty()) {
            end();
            then.accept(new Won(Answers.bytes(key.buffer()), lease, created, others.revision()));
        } else {
            Span next = Span.of(others.kvs().getFirst().key());
            before = new Watcher(next, others.revision() + 1, new Until());
            watching.watches().add(before);
            watching.wake();
        }
    }

    /** The one before it is gone. */
    private final class Until implements Watcher.Listener {
        @Override
        public boolean events(List<Event> events, long revision) {
            if (events.stream().anyMatch(event -> event.kv().isTombstone())) {
                call.eventLoop().execute(Candidacy.this::again);
            }
            return true;
        }

        @Override
        public void compacted(long compactRevision) {
            call.eventLoop().execute(Candidacy.this::again);
        }
    }

    private void again() {
        if (before != null) {
            forgetBefore();
            look();
        }
    }

    private void forgetBefore() {
        Watcher old = before;
        if (old != null) {
            before = null;
            watching.watches().remove(old);
        }
    }

    private void step(Command command, Consumer<Result.Answer> next) {
        calls.step(call, command, new Refused(), next);
    }

    /** What a step was refused for ends the call. */
    private final class Refused implements StreamObserver<Object> {
        @Override
        public void onNext(Object nothing) {}

        @Override
        public void onCompleted() {}

        /**
         * As etcd, whose own client is in between: of a lease that is gone the code says nothing.
         */
        @Override
        public void onError(Throwable refused) {
            Status why = Status.fromThrowable(refused);
            fail(
                    why.getCode() == Status.Code.NOT_FOUND
                            ? Status.UNKNOWN
                                    .withDescription(why.getDescription())
                                    .asRuntimeException()
                            : refused);
        }
    }

    private void fail(Throwable why) {
        if (!ended) {
            end();
            out.onError(why);
        }
    }

    private void end() {
        ended = true;
        watching.ended(this);
        forgetBefore();
    }

    /** The client waits no more, and whoever waits for its key need not. */
    private void withdraw() {
        if (!ended) {
            boolean waits = before != null;
            withdrawn = true;
            end();
            if (waits) {
                leave();
            }
        }
    }

    /** By the member itself, for the token of who waited so long may have run out. */
    private void leave() {
        if (withdrawn) {
            Compare own =
                    Compare.of(Span.of(key), Compare.Target.MOD, Compare.Relation.EQUAL, written);
            DeleteRange delete = DeleteRange.of(Span.of(key));
            calls.replica()
                    .propose(
                            Caller.MEMBER,
                            new Txn(List.of(own), List.of(delete), List.of()),
                            _ -> {});
        }
    }
}

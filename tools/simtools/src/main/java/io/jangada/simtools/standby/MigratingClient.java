package io.jangada.simtools.standby;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Put;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Authorizer;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.Store;
import io.jangada.sim.chance.Choice;
import io.jangada.standby.source.Forwarded;
import io.jangada.standby.source.SourceRequest;
import io.jangada.standby.source.StandbyException;
import io.jangada.standby.state.StandbyState.Phase;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * A client that writes a key and keeps a lease alive, without waiting for its last request: at the
 * source, and once it has moved at the standby. It always reads at the standby too. Checks SB3 and
 * MG1 to MG6.
 */
final class MigratingClient {
    static final Caller USER = Caller.unexpiring("client");
    static final KeyRange KEYS = KeyRange.prefix(Key.of("client/"));

    private static final long SECOND_NANOS = SimCluster.SECOND_NANOS;
    private static final long LEASE_SECONDS = 4;

    /** A second of a lease on a clock that is fast, but still safe. */
    private static final long LEASE_SECOND_NANOS = SECOND_NANOS * 9 / 10;

    /** Without faults, a response takes less, although each thread wakes up to 30 ms late. */
    private static final long RESPONSE_NANOS_MAX = 4 * SECOND_NANOS;

    private final StandbyLoad load;
    private final SimSource source;
    private final Choice choice;
    private final Key key;
    private final long movesAtNanos;

    /** For each put, the source's last change before the call. */
    private final Map<Value, Integer> calledAtChanges = new HashMap<>();

    private final Map<Value, Long> revisions = new HashMap<>();
    private final Map<Long, Long> promisedUntilNanos = new HashMap<>();
    private boolean hasMoved;
    private long acknowledgedRevision;

    /** Of the puts that the standby has acknowledged. */
    private final List<Long> standbyRevisions = new ArrayList<>();

    /** 0 while the client has none. */
    private long lease;

    MigratingClient(StandbyLoad load, int number, long movesAtNanos) {
        this.load = load;
        this.source = load.source;
        this.choice = load.world.choice("migrating client", number);
        this.key = Key.of("client/" + number);
        this.movesAtNanos = movesAtNanos;
    }

    void act() {
        if (load.isStopped()) {
            return;
        }
        StandbyMember member = load.drawMember();
        boolean hasCopy = member != null && member.machine.state().hasCopy();
        hasMoved |= hasCopy && load.world.now() >= movesAtNanos;
        if (member != null) {
            keepLease(member);
            if (hasCopy && choice.happens(0.35)) {
                read(member);
            } else if (hasMoved && choice.happens(0.15)) {
                new SourceWriter(
                                source.original::store,
                                any -> send(member, Caller.MEMBER, any, _ -> {}),
                                choice,
                                "")
                        .change(source.compactions);
            } else {
                write(member);
            }
        }
        // A promotion takes a moment, so few requests would meet one by chance.
        boolean isPromoting =
                !load.oracle.isPromoted
                        && !load.requests.stream().allMatch(SimCluster.Request::hasEnded);
        load.world.after(choice.between(0, SECOND_NANOS * (isPromoting ? 1 : 4) / 3), this::act);
    }

    private void send(
            StandbyMember member, Caller caller, SourceRequest request, Consumer<Forwarded> next) {
        if (!hasMoved) {
            next.accept(source.serve(caller, request));
            return;
        }
        CompletableFuture<Forwarded> reply = member.agents().serve(caller, request);
        var _ = reply.thenAccept(next);
        // etcd's fence lets a change of users through, so a promotion leaves its outcome unknown.
        if (!(request instanceof SourceRequest.ChangeUsers)) {
            expectResponse(request, reply.thenApply(MigratingClient::requireDecided));
        }
    }

    private static Forwarded requireDecided(Forwarded reply) {
        if (reply instanceof Forwarded.Unknown
                || reply instanceof Forwarded.NotSent
                || reply.equals(SourceStore.FENCED)) {
            throw StandbyException.failed(reply.toString());
        }
        return reply;
    }

    /** Even a calm run loses a store now and then, which excuses the requests around that time. */
    private void expectResponse(Object request, CompletableFuture<?> response) {
        long quietSinceNanos = load.world.now() - RESPONSE_NANOS_MAX;
        load.world.after(
                RESPONSE_NANOS_MAX,
                () ->
                        load.require(
                                response.state() == Future.State.SUCCESS
                                        || !load.isCalm()
                                        || load.crashedNanos > quietSinceNanos,
                                "MG6",
                                "without any fault, %s has the outcome %s",
                                request,
                                response.isCompletedExceptionally()
                                        ? response.exceptionNow()
                                        : "none"));
    }

    private void write(StandbyMember member) {
        Value value = Value.of("put " + calledAtChanges.size());
        calledAtChanges.put(value, source.original.history.size() - 1);
        boolean isAtStandby = hasMoved;
        send(
                member,
                USER,
                new SourceRequest.Write(Put.of(key, value)),
                reply -> {
                    if (reply instanceof Forwarded.Answered(Result.Answer put, _, _)) {
                        acknowledgedRevision = Math.max(acknowledgedRevision, put.revision());
                        if (isAtStandby) {
                            load.count("put acknowledged by the standby");
                            standbyRevisions.add(put.revision());
                            checkRead(member.machine.store(), put.revision());
                        }
                    } else if (reply instanceof Forwarded.Denied) {
                        load.count("put denied by the standby");
                        require(wasJudged(value, false), "MG4", "is denied a put that it may make");
                    }
                });
    }

    /** Whether the source has given this verdict at any time since the call. */
    private boolean wasJudged(Value put, boolean mayWrite) {
        return source.original.history.stream()
                .skip(calledAtChanges.getOrDefault(put, 0))
                .map(past -> new Authorizer(() -> new AuthStore(past.auth())))
                .map(then -> then.check(USER, Put.of(key, put), source.original.store()))
                .anyMatch(denied -> mayWrite == (denied == null));
    }

    /** Called after each command of the source, and of the promoted cluster. */
    void observe(Store store, boolean isSource) {
        KeyValue put = Contents.get(store, key);
        if (put != null) {
            Long known = revisions.putIfAbsent(put.value(), put.modRevision());
            require(known == null || known == put.modRevision(), "MG1", "has a put applied twice");
            require(
                    known != null || !isSource || wasJudged(put.value(), true),
                    "MG4",
                    "writes with rights that the source had taken away before the call");
        }
    }

    private void read(StandbyMember member) {
        long sourceRevision = source.original.store().revision();
        long ownRevision = acknowledgedRevision;
        long held = lease;
        CompletableFuture<Void> read = member.read();
        expectResponse("a read", read);
        var _ =
                read.handle((_, thrown) -> {
                    load.count(
                            "read " + (thrown == null ? "passed" : "failed at") + " the barrier");
                    if (thrown == null) {
                        Store store = member.machine.store();
                        require(store.revision() >= sourceRevision, "SB3", "reads an old revision");
                        checkRead(store, ownRevision);
                        checkLease(member, held);
                    }
                    return null;
                });
    }

    /** A forced promotion, or a fence that is lifted, may lose what the source has acknowledged. */
    private void checkRead(Store store, long written) {
        LongPredicate isLost = revision -> store.histories().gapAt(revision) != null;
        require(standbyRevisions.stream().noneMatch(isLost::test), "MG2", "has lost a put");
        KeyValue found = Contents.get(store, key);
        require(
                isLost.test(written) || (found == null ? 0 : found.modRevision()) >= written,
                "MG3",
                "does not read its own put");
    }

    private void keepLease(StandbyMember member) {
        long id = lease != 0 ? lease : choice.between(SourceWriter.LEASE_IDS, Long.MAX_VALUE);
        long sentNanos = load.world.now();
        send(
                member,
                USER,
                lease == 0
                        ? new SourceRequest.Write(new LeaseGrant(id, LEASE_SECONDS))
                        : new SourceRequest.LeaseQuery(/* renew= */ true, id),
                reply -> {
                    if (reply instanceof Forwarded.Answered(_, long left, long granted)) {
                        long nanos = Math.max(left, granted) * LEASE_SECOND_NANOS;
                        promisedUntilNanos.merge(id, nanos > 0 ? sentNanos + nanos : 0, Math::max);
                        lease = left < 0 ? 0 : id;
                    }
                });
    }

    private void checkLease(StandbyMember member, long id) {
        if (member.machine.state().phase() == Phase.PROMOTED
                && load.world.now() < promisedUntilNanos.getOrDefault(id, 0L)
                && load.keepsLeases(hasMoved)) {
            load.count(hasMoved ? "lease kept by renewals" : "lease kept for a forgotten client");
            require(member.machine.store().lease(id) != null, "MG5", "has lost a renewed lease");
        }
    }

    private void require(boolean condition, String rule, String otherwise) {
        load.require(condition || source.isReplaced(), rule, "%s %s", key, otherwise);
    }
}

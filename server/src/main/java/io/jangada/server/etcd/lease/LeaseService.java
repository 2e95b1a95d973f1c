package io.jangada.server.etcd.lease;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrantResponse;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.LeaseLeasesResponse;
import io.jangada.api.etcdserverpb.LeaseRevokeRequest;
import io.jangada.api.etcdserverpb.LeaseRevokeResponse;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.kv.Lease;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Store;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.auth.Guard;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.server.etcd.rpc.AuthenticationInterceptor;
import io.jangada.server.etcd.rpc.CallContext;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.ResponseReservation;
import io.jangada.server.etcd.rpc.SessionRequest;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.EtcdError;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** etcd's Lease service. The keys attached to a lease are deleted when it expires or is revoked. */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
    /** For how long a pending renewal holds back the later responses on its stream. */
    private static final long IN_ORDER_WAIT_NANOS = 500_000_000;

    /** With this many renewals that have no result, a stream reads no further request. */
    private static final int UNANSWERED_MAX = 10_000;

    /** The same for all renewals that wait for the result of an earlier one. */
    private static final int IN_FLIGHT_MAX = 100_000;

    private final RequestExecutor executor;
    private final LeaseRenewalBatcher renewals;
    private final Guard guard;
    private final LeaseListings listings;

    public LeaseService(RequestExecutor executor, LeaseRenewalBatcher renewals, Guard guard) {
        this.executor = executor;
        this.renewals = renewals;
        this.guard = guard;
        this.listings = new LeaseListings(executor.responseMemory());
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> out) {
        SessionRequest session = CallContext.current().session();
        long id =
                request.getID() != 0
                        ? request.getID()
                        : session == null ? newId() : session.derivedId();
        long ttl = Math.max(renewals.ttlSecondsMin(), request.getTTL());
        Function<Result.Answer, LeaseGrantResponse> toResponse =
                result ->
                        LeaseGrantResponse.newBuilder()
                                .setHeader(executor.header(result.revision()))
                                .setID(id)
                                .setTTL(session == null ? ttl : grantedTtl(request, id, ttl))
                                .build();
        Store store = executor.replica().store();
        // An ID that is in use gets its usual error.
        Status full = store.lease(id) == null ? LeaseLimit.check(executor.heapPool(), store) : null;
        if (full == null) {
            executor.propose(new LeaseGrant(id, ttl), out, toResponse);
        } else {
            executor.rejectForLackOfSpace(full, out, toResponse);
        }
    }

    /**
     * Returns the TTL for a response in a session, whose first attempt may have gone to a member
     * with another minimum. An ID that the client chose may belong to a newer lease by now.
     */
    private long grantedTtl(LeaseGrantRequest request, long id, long proposed) {
        Lease lease = executor.replica().store().lease(id);
        boolean mayDiffer = request.getID() == 0 || request.getTTL() < proposed;
        return lease != null && mayDiffer ? lease.ttl() : proposed;
    }

    public static long newId() {
        return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> out) {
        executor.propose(
                new LeaseRevoke(request.getID(), 0),
                out,
                result ->
                        LeaseRevokeResponse.newBuilder()
                                .setHeader(executor.header(result.revision()))
                                .build());
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
            StreamObserver<LeaseKeepAliveResponse> out) {
        return new KeepAliveStream(out, CallContext.current());
    }

    /** One request on a keep-alive stream. Owned by the event loop. */
    private static final class Renewal {
        final long id;
        final long revision;
        final long arrivedNanos = System.nanoTime();
        boolean hasResult;
        boolean sent;
        long seconds;

        Renewal(long id, long revision) {
            this.id = id;
            this.revision = revision;
        }
    }

    /** A keep-alive stream. Unlike a watch stream, it ends when the client half-closes it. */
    private final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
        private final ServerCallStreamObserver<LeaseKeepAliveResponse> out;
        private final CallContext call;
        private final Executor loop;
        private final Runnable stop;
        private final CheckErrors checkErrors = new CheckErrors();

        // Owned by the event loop.
        private final ArrayDeque<Renewal> inFlight = new ArrayDeque<>();
        private int unanswered;
        private boolean readingPaused;
        private boolean halfClosed;
        private boolean ended;

        private KeepAliveStream(StreamObserver<LeaseKeepAliveResponse> out, CallContext call) {
            this.out = (ServerCallStreamObserver<LeaseKeepAliveResponse>) out;
            this.call = call;
            this.loop = call.eventLoop();
            this.stop = () -> loop.execute(() -> fail(EtcdError.STOPPED));
            this.out.setOnCancelHandler(() -> loop.execute(this::end));
            this.out.disableAutoRequest();
            this.out.request(1);
            renewals.registerStream(stop);
        }

        @Override
        public void onNext(LeaseKeepAliveRequest request) {
            if (ended) {
                return;
            }
            Store store = executor.replica().store();
            Caller caller = AuthenticationInterceptor.callerOrNull(call);
            if (caller == null && guard.isEnabled()) {
                fail(EtcdError.INVALID_TOKEN);
                return;
            }
            // As in etcd, the header has the revision from before the renewal.
            Renewal renewal = new Renewal(request.getID(), store.revision());
            inFlight.add(renewal);
            unanswered++;
            Caller user = Objects.requireNonNullElse(caller, Caller.ANONYMOUS);
            if (!guard.isEnabled()) {
                renew(renewal);
            } else if (store.isOnDisk()) { // The check reads keys of the lease.
                executor.readers()
                        .readKeys(
                                call,
                                checkErrors,
                                () -> checkAndRenew(user, renewal, executor.replica().store()));
            } else {
                checkAndRenew(user, renewal, store);
            }
            readingPaused = true;
            resumeReading();
        }

        /** Called on any thread. */
        private void checkAndRenew(Caller user, Renewal renewal, Store store) {
            Refusal refusal = guard.checkLeaseWrite(user, renewal.id, store);
            if (refusal == null) {
                renew(renewal);
            } else {
                checkErrors.onError(EtcdError.of(refusal).exception());
            }
        }

        private void renew(Renewal renewal) {
            renewals.renew(
                    renewal.id,
                    seconds ->
                            loop.execute(() -> {
                                renewal.seconds = seconds;
                                renewal.hasResult = true;
                                unanswered--;
                                drain();
                                sendEarlyIfBlocked(renewal);
                                resumeReading();
                            }));
        }

        private void resumeReading() {
            if (readingPaused
                    && !ended
                    && unanswered < UNANSWERED_MAX
                    && inFlight.size() < IN_FLIGHT_MAX) {
                readingPaused = false;
                out.request(1);
            }
        }

        /** Ends the stream when a check of permissions has failed, on any thread. */
        private final class CheckErrors implements StreamObserver<Object> {
            @Override
            public void onNext(Object nothing) {}

            @Override
            public void onCompleted() {}

            @Override
            public void onError(Throwable error) {
                loop.execute(() -> fail(error));
            }
        }

        /**
         * Sends a response out of order if an earlier one is stuck. The response for an unknown or
         * expired lease waits for the leader's state machine, and the client would give up its
         * other leases if their responses waited too.
         */
        private void sendEarlyIfBlocked(Renewal renewal) {
            Renewal first = inFlight.peekFirst();
            if (!ended
                    && !renewal.sent
                    && renewal.seconds > 0
                    && first != null
                    && first.id != renewal.id
                    && System.nanoTime() - first.arrivedNanos >= IN_ORDER_WAIT_NANOS) {
                send(renewal);
            }
        }

        private void send(Renewal renewal) {
            renewal.sent = true;
            out.onNext(
                    LeaseKeepAliveResponse.newBuilder()
                            .setHeader(executor.header(renewal.revision))
                            .setID(renewal.id)
                            .setTTL(Math.max(0, renewal.seconds))
                            .build());
        }

        /** Sends the available responses in the order of their requests. */
        private void drain() {
            while (!ended && !inFlight.isEmpty() && inFlight.getFirst().hasResult) {
                Renewal renewal = inFlight.removeFirst();
                if (renewal.seconds == LeaseRenewalBatcher.UNKNOWN) {
                    fail(EtcdError.TIMED_OUT);
                    return;
                }
                if (!renewal.sent) {
                    send(renewal);
                }
            }
            endIfDone();
        }

        private void fail(EtcdError error) {
            fail(error.exception());
        }

        private void fail(Throwable error) {
            if (!ended) {
                end();
                out.onError(error);
            }
        }

        private void end() {
            ended = true;
            renewals.unregisterStream(stop);
        }

        private void endIfDone() {
            if (halfClosed && inFlight.isEmpty() && !ended) {
                end();
                out.onCompleted();
            }
        }

        @Override
        public void onError(Throwable cause) {
            end();
        }

        @Override
        public void onCompleted() {
            halfClosed = true;
            endIfDone();
        }
    }

    @Override
    public void leaseTimeToLive(
            LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> out) {
        CallContext call = CallContext.current();
        Refusal refusal = executor.checkAuthenticated(AuthenticationInterceptor.caller(call));
        if (refusal != null) {
            out.onError(EtcdError.of(refusal).exception());
            return;
        }
        Executor loop = call.eventLoop();
        renewals.timeToLive(
                request.getID(),
                seconds -> {
                    if (seconds == LeaseRenewalBatcher.UNKNOWN) {
                        loop.execute(() -> out.onError(EtcdError.TIMED_OUT.exception()));
                        return;
                    }
                    // The leader has the lease. Wait until this member's store has it too.
                    executor.replica()
                            .read(outcome ->
                                    loop.execute(() -> {
                                        switch (outcome) {
                                            case ReadOutcome.Ready _ ->
                                                    respondWithTimeToLive(
                                                            call, request, seconds, out);
                                            case ReadOutcome.Refused(Reason reason) ->
                                                    out.onError(EtcdError.of(reason).exception());
                                        }
                                    }));
                });
    }

    private void respondWithTimeToLive(
            CallContext call,
            LeaseTimeToLiveRequest request,
            long seconds,
            StreamObserver<LeaseTimeToLiveResponse> out) {
        Runnable respond = () -> sendTimeToLive(call, request, seconds, out);
        if (request.getKeys()) {
            executor.readers().scan(call, out, respond);
        } else {
            StoreReaders.runHere(call, out, respond);
        }
    }

    /** Checks permissions against the state that the response is built from. */
    private void sendTimeToLive(
            CallContext call,
            LeaseTimeToLiveRequest request,
            long seconds,
            StreamObserver<LeaseTimeToLiveResponse> out) {
        Store store = executor.replica().store();
        checkRead(call, request.getKeys() ? List.of(request.getID()) : List.of(), store);
        LeaseTimeToLiveResponse.Builder response =
                LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(executor.header(store.revision()))
                        .setID(request.getID())
                        .setTTL(-1);
        Lease lease = store.lease(request.getID());
        if (lease != null && seconds != LeaseExpirer.GONE) {
            response.setTTL(seconds).setGrantedTTL(lease.ttl());
            if (request.getKeys()) {
                listings.sendKeys(call, store, response.build(), out);
                return;
            }
        }
        out.onNext(response.build());
        out.onCompleted();
    }

    /** Throws the call's error unless its user may read all keys of these leases. */
    private void checkRead(CallContext call, List<Long> leases, Store store) {
        Refusal refusal =
                guard.checkLeaseRead(AuthenticationInterceptor.caller(call), leases, store);
        if (refusal != null) {
            throw EtcdError.of(refusal).exception();
        }
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> out) {
        CallContext call = CallContext.current();
        executor.readers().scan(call, out, () -> sendLeases(call, out));
    }

    private void sendLeases(CallContext call, StreamObserver<LeaseLeasesResponse> out) {
        Store store = executor.replica().store();
        List<Lease> leases = store.leases();
        ResponseReservation sorting =
                listings.reserve(call, (long) LeaseOrder.SORT_BYTES * leases.size());
        long[] ids = LeaseOrder.idsByExpiry(leases);
        checkRead(call, guard.isEnabled() ? Arrays.stream(ids).boxed().toList() : List.of(), store);
        sorting.clear();
        LeaseLeasesResponse head =
                LeaseLeasesResponse.newBuilder()
                        .setHeader(executor.header(store.revision()))
                        .build();
        listings.sendLeases(call, ids, head, out);
    }
}

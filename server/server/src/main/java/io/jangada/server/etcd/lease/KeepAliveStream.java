package io.jangada.server.etcd.lease;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.LeaseKeepAliveRequest;
import io.jangada.api.etcdserverpb.LeaseKeepAliveResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ResponseStream;
import io.jangada.frontend.memory.Reservation;
import io.jangada.kv.Refusal;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.Store;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.StoreReaders;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Objects;

/** A keep-alive stream. Unlike a watch stream, it ends when the client half-closes it. */
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
    /** For how long a pending renewal holds back the later responses on its stream. */
    private static final long IN_ORDER_WAIT_NANOS = 500_000_000;

    /** With this many renewals that have no result, a stream reads no further request. */
    private static final int UNANSWERED_MAX = 10_000;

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

    private final RequestExecutor executor;
    private final LeaseRenewalBatcher renewals;
    private final ResponseStream<LeaseKeepAliveResponse> out;
    private final CallContext call;
    private final Runnable stop;

    // Owned by the event loop.
    private final ArrayDeque<Renewal> inFlight = new ArrayDeque<>(1);
    private int unanswered;
    private final RenewalMemory memory;

    /** Set when the call has ended, since its unanswered renewals still refer to it. */
    private @Nullable Reservation callMemory;

    /** When the leader last gave a result for this stream. */
    private long answeredNanos = System.nanoTime();

    /** Whether the next request is reserved and asked for. */
    private boolean reading;

    private boolean halfClosed;
    private boolean ended;

    KeepAliveStream(
            RequestExecutor executor,
            LeaseRenewalBatcher renewals,
            StreamObserver<LeaseKeepAliveResponse> out) {
        this.executor = executor;
        this.renewals = renewals;
        this.out = (ResponseStream<LeaseKeepAliveResponse>) out;
        this.call = CallContext.current();
        this.memory = new RenewalMemory(call.memory().client());
        this.stop = () -> call.execute(() -> fail(EtcdError.STOPPED.exception()));
        this.out.setOnCancelHandler(() -> call.execute(this::end));
        this.out.disableAutoRequest();
        this.out.setOnReadyHandler(this::resumeReading);
        call.whenEnded(() -> {
            callMemory = call.memory().detachCall();
            end();
        });
        resumeReading();
        renewals.registerStream(stop);
    }

    @Override
    public void onNext(LeaseKeepAliveRequest request) {
        if (ended) {
            return;
        }
        if (isStuck() && call.clientKind().failsOver()) {
            fail(EtcdError.BEHIND.exception());
            return;
        }
        Store store = executor.replica().store();
        Caller caller = call.callerOrNull();
        if (caller == null && executor.guard().isEnabled()) {
            fail(EtcdError.INVALID_TOKEN.exception());
            return;
        }
        // As in etcd, the header has the revision from before the renewal.
        Renewal renewal = new Renewal(request.getID(), store.revision());
        inFlight.add(renewal);
        unanswered++;
        reading = false;
        Caller user = Objects.requireNonNullElse(caller, Caller.ANONYMOUS);
        if (!executor.guard().isEnabled()) {
            renew(renewal);
        } else {
            // The check reads keys of the lease.
            executor.readers().executor().execute(() -> checkAndRenew(user, renewal));
        }
        resumeReading();
    }

    /**
     * Whether the leader has answered nothing for longer than an election, so that another member
     * may reach it while the lease lasts. Clients repeat an overdue renewal twice a second.
     */
    private boolean isStuck() {
        Renewal first = inFlight.peekFirst();
        long now = System.nanoTime();
        long ownNanos = first == null ? 0 : Math.min(now - first.arrivedNanos, now - answeredNanos);
        // The client may reopen its stream on this member, and has no time to wait once more.
        return Math.max(ownNanos, renewals.leaderSilenceNanos())
                >= Math.max(IN_ORDER_WAIT_NANOS, executor.replica().readiness().graceNanos());
    }

    /** Called on any thread. */
    private void checkAndRenew(Caller user, Renewal renewal) {
        Status status = call.hasEnded() ? Status.CANCELLED : checkPermission(user, renewal.id);
        if (status.isOk()) {
            renew(renewal);
            return;
        }
        call.execute(() -> {
            unanswered--;
            fail(status.asRuntimeException());
            resumeReading();
        });
    }

    private Status checkPermission(Caller user, long id) {
        try {
            Refusal refusal =
                    executor.guard().checkLeaseWrite(user, id, executor.replica().store());
            return refusal == null ? Status.OK : EtcdError.of(refusal).status();
        } catch (RuntimeException | OutOfMemoryError fault) {
            return StoreReaders.statusOf(fault);
        }
    }

    private void renew(Renewal renewal) {
        long startNanos = System.nanoTime();
        renewals.renew(
                renewal.id, seconds -> call.execute(() -> onResult(renewal, seconds, startNanos)));
    }

    /** A timeout ends the stream only if the leader has answered none of its renewals meanwhile. */
    private void onResult(Renewal renewal, long seconds, long startNanos) {
        if (seconds != LeaseRenewalBatcher.UNKNOWN) {
            answeredNanos = System.nanoTime();
        } else if (!ended && answeredNanos - startNanos > IN_ORDER_WAIT_NANOS) {
            renew(renewal);
            return;
        }
        renewal.seconds = seconds;
        renewal.hasResult = true;
        unanswered--;
        drain();
        sendEarlyIfBlocked(renewal);
        resumeReading();
    }

    /** Releases the renewals that are done, and asks for a request if there is room for one. */
    private void resumeReading() {
        if (ended) {
            releaseAnswered();
            return;
        }
        if (out.isReady()) {
            memory.shrinkTo(inFlight.size() + (reading ? 1 : 0));
        }
        if (!reading && unanswered < UNANSWERED_MAX && memory.tryAdd()) {
            reading = true;
            out.request(1);
        }
    }

    /**
     * Sends a response out of order if an earlier one is stuck. The response for an unknown or
     * expired lease waits for the leader's state machine, and the client would give up its other
     * leases if their responses waited too.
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
                fail(EtcdError.TIMED_OUT.exception());
                return;
            }
            if (!renewal.sent) {
                send(renewal);
            }
        }
        endIfDone();
    }

    private void fail(Throwable error) {
        if (!ended) {
            end();
            out.onError(error);
        }
    }

    private void end() {
        ended = true;
        inFlight.clear();
        releaseAnswered();
        renewals.unregisterStream(stop);
    }

    private void releaseAnswered() {
        memory.shrinkTo(unanswered);
        if (unanswered == 0 && callMemory != null) {
            callMemory.close();
        }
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

package io.jangada.frontend.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.jangada.frontend.http.Dismissal;
import io.jangada.frontend.http.ExchangeListener;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.node.internal.timing.Phase;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

import javax.net.ssl.SSLSession;

/**
 * One gRPC or JSON call, from its headers to its status. Its method's checks see it first, and then
 * {@linkplain #serve serve} it; the service responds to this same object. Checks and service run on
 * the event loop, and what they throw becomes the status. Owned by the event loop, unless a method
 * says otherwise.
 */
public abstract class ServiceCall extends CallContext
        implements ResponseStream<Object>, ExchangeListener {
    /** Never changed. */
    protected static final Metadata NO_TRAILERS = new Metadata();

    private static final Status NO_REQUEST =
            Status.INTERNAL.withDescription("Half-closed without a request");

    private static final long YOUNG_NANOS_MAX =
            TimeUnit.MILLISECONDS.toNanos(HttpExchange.YOUNG_MILLIS_MAX);

    private static final AtomicReferenceFieldUpdater<ServiceCall, State> STATE =
            AtomicReferenceFieldUpdater.newUpdater(ServiceCall.class, State.class, "state");

    private enum State {
        OPEN,
        CLOSED,
        CANCELLED
    }

    protected final HttpExchange exchange;
    private final ServiceMethod method;
    private final long startNanos = System.nanoTime();

    /** Known before the exchange drops its headers. A race only repeats the guess. */
    private @Nullable ClientKind clientKind;

    /** Null if the method takes a single request. */
    private @Nullable RequestStream stream;

    private volatile State state = State.OPEN;

    /** A single response, until the status is known. Used by the responding thread. */
    private @Nullable Object response;

    /** The request that has arrived before the service has started. */
    private @Nullable Object firstRequest;

    /** What a check does when that request is complete. */
    private @Nullable Runnable onFirstRequest;

    private boolean firstRequested;
    private boolean inputEnded;
    private boolean admitted;
    private boolean started;
    private @Nullable Runnable onReady;
    private @Nullable Runnable onCancel;
    private boolean hasDeadline;
    private long deadlineNanos;
    private @Nullable Future<?> deadlineTimer;

    /** Null unless the call can outlast its login. */
    private volatile @Nullable Supplier<@Nullable Status> revocation;

    protected ServiceCall(HttpExchange exchange, ServiceMethod method) {
        this.exchange = exchange;
        this.method = method;
    }

    public final ServiceMethod method() {
        return method;
    }

    @Override
    public final ScheduledExecutorService eventLoop() {
        return exchange.eventLoop();
    }

    @Override
    public final Executor blockingExecutor() {
        return task -> exchange.blockingExecutor().execute(handOff(task));
    }

    @Override
    public final CallMemory memory() {
        return exchange.memory();
    }

    @Override
    public final InetAddress clientAddress() {
        return exchange.clientAddress();
    }

    @Override
    public final @Nullable SSLSession sslSession() {
        return exchange.sslSession();
    }

    @Override
    public final String transport() {
        return isJson() ? exchange.jsonTransport() : super.transport();
    }

    @Override
    public final ClientKind clientKind() {
        ClientKind kind = clientKind;
        if (kind == null) {
            kind = isJson() ? ClientKind.ofJson(exchange) : ClientKind.of(exchange);
            clientKind = kind;
        }
        return kind;
    }

    @Override
    public final void dismissClient() {
        if (clientKind().isBalancedByGrpc()) {
            exchange.runInOrder(() -> exchange.dismissClient(Dismissal.AT_ONCE));
        }
    }

    @Override
    public final void refuseWithoutResponse() {
        exchange.runInOrder(exchange::refuse);
    }

    @Override
    public final boolean hasAwaitedConnection() {
        return exchange.hasAwaitedConnection();
    }

    @Override
    public final boolean hasEnded() {
        return exchange.hasEnded();
    }

    @Override
    public final void whenEnded(Runnable action) {
        exchange.whenEnded(action);
    }

    // The transport's side.

    /**
     * Allows the transport to deliver further requests, but none before this has returned. Event
     * loop only.
     */
    public abstract void readRequests(int messages);

    /** Sends one response of a stream. Called on any thread. */
    protected abstract void sendMessage(Object message);

    /** Sends the single response, if any, and the status. Called once, on any thread. */
    protected abstract void finish(@Nullable Object message, Status status, Metadata trailers);

    /** Frees what the transport holds for the call's requests. */
    protected void release() {}

    /** Passes the call to its checks. */
    protected final void begin() {
        stream = method.hasSingleRequest() ? null : new RequestStream(this);
        exchange.setCall(this);
        if (!method.hasSingleResponse()) {
            exchange.allowPauses();
        }
        try {
            method.checks.accept(this);
        } catch (RuntimeException | OutOfMemoryError fault) {
            fail(fault);
        }
    }

    /** Receives a request that {@link #readRequests} has allowed. */
    public final void onRequest(Object request) {
        if (isClosed()) {
            return;
        }
        observer().onRequest(request);
        if (started) {
            inject(request);
        } else {
            firstRequest = request;
            if (stream != null) {
                resumeChecks();
            }
        }
    }

    /**
     * Offers the only request to the method's {@link ServiceMethod.WireHandler}, and returns
     * whether that has served it.
     *
     * @param prefixBytes what precedes the message in {@code body}, whose index does not move
     */
    protected final boolean tryServeUnparsed(ByteBuf body, int prefixBytes) {
        if (method.wireHandler == null || !admitted || isClosed()) {
            return false;
        }
        int start = body.readerIndex();
        try {
            started = method.wireHandler.tryServe(this, body.skipBytes(prefixBytes));
        } catch (RuntimeException | OutOfMemoryError fault) {
            fail(fault);
        }
        body.readerIndex(start);
        return started || isClosed();
    }

    /** Receives the end of the client's requests. */
    public final void onHalfClose() {
        inputEnded = true;
        if (!admitted) {
            resumeChecks();
        } else if (stream == null) {
            startService();
        } else {
            RequestStream requests = stream;
            run(() -> requests.end(/* cancelled= */ false));
        }
    }

    /** Receives the news that the client has taken the responses so far. */
    protected final void onReady() {
        if (stream != null && !isClosed()) {
            stream.resume();
        }
        if (onReady != null) {
            run(onReady);
        }
    }

    @Override
    public final void onAged() {
        if (hasDeadline && deadlineTimer == null) {
            scheduleDeadline();
        }
    }

    @Override
    public final void onEnded() {
        boolean _ = tryClose(State.CANCELLED, Status.CANCELLED);
        if (deadlineTimer != null) {
            deadlineTimer.cancel(false);
        }
        release();
        if (state == State.CANCELLED) {
            notifyCancellation();
        }
    }

    // The checks' side.

    /** Also tells {@code observer} of a request that has arrived already. */
    @Override
    public final void observe(CallObserver observer) {
        super.observe(observer);
        if (firstRequest != null) {
            observer.onRequest(firstRequest);
        }
    }

    /**
     * Ends the call when its {@code grpc-timeout} has passed. Most clients also cancel the call
     * then, but proxies, JSON clients and clients that lost their network do not.
     *
     * @throws StatusRuntimeException if the timeout is malformed or zero
     */
    public final void startDeadline() {
        long nanos = GrpcTimeout.nanosOf(headers());
        if (nanos == 0) {
            throw GrpcTimeout.EXCEEDED.asRuntimeException();
        }
        if (nanos != GrpcTimeout.NONE) {
            exchange.setTimeout(nanos);
            deadlineNanos = startNanos + nanos;
            hasDeadline = true;
            if (!exchange.isYoung() || nanos <= YOUNG_NANOS_MAX) {
                scheduleDeadline();
            }
        }
    }

    private void scheduleDeadline() {
        long nanos = deadlineNanos - System.nanoTime();
        deadlineTimer =
                eventLoop()
                        .schedule(() -> abort(GrpcTimeout.EXCEEDED), nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public final OptionalLong deadlineNanos() {
        return hasDeadline ? OptionalLong.of(deadlineNanos) : OptionalLong.empty();
    }

    /** {@linkplain #run Runs} {@code check} when the client has sent its first request, or none. */
    public final void awaitRequest(Runnable check) {
        onFirstRequest = check;
        if (inputEnded || (stream != null && firstRequest != null)) {
            resumeChecks();
        } else {
            requestFirst();
        }
    }

    /** Like {@link #awaitRequest(Runnable)}, but waits at most {@code timeoutMillis}. */
    public final void awaitRequest(Runnable check, long timeoutMillis) {
        Future<?> _ = schedule(this::resumeChecks, timeoutMillis, TimeUnit.MILLISECONDS);
        awaitRequest(check);
    }

    /** Returns the request that {@link #awaitRequest} has waited for. */
    public final @Nullable Object firstRequest() {
        return firstRequest;
    }

    private void requestFirst() {
        if (!firstRequested) {
            firstRequested = true;
            readRequests(1);
        }
    }

    private void resumeChecks() {
        Runnable check = onFirstRequest;
        onFirstRequest = null;
        if (check != null) {
            run(check);
        }
    }

    /** Passes a stream's demand to {@code pacer}, which calls {@link #readRequests} in its time. */
    public final void paceRequests(IntConsumer pacer) {
        Objects.requireNonNull(stream).setSource(pacer);
    }

    /**
     * Lets the call respond only while {@code check} returns null. Its status then ends the call.
     *
     * @param check runs before each response, on any thread
     */
    public final void revokeWhen(Supplier<@Nullable Status> check) {
        revocation = check;
        abortIfRevoked();
    }

    /** Runs the check of {@link #revokeWhen} now. Thread-safe. */
    public final void abortIfRevoked() {
        Supplier<@Nullable Status> check = revocation;
        Status status = check == null ? null : check.get();
        if (status != null) {
            abort(status);
        }
    }

    /** Ends the checks. The service starts at once, or when its single request is complete. */
    public final void serve() {
        admitted = true;
        if (stream != null || inputEnded) {
            startService();
        } else {
            requestFirst();
        }
    }

    private void startService() {
        Object request = firstRequest;
        firstRequest = null;
        if (isClosed() || (stream == null && request == null)) {
            abort(NO_REQUEST);
            return;
        }
        started = true;
        enter(Phase.APPLY);
        CallContext outer = makeCurrent();
        try {
            StreamObserver<Object> requests = method.handler.start(request, this);
            if (stream != null) {
                stream.open(Objects.requireNonNull(requests));
            }
        } catch (RuntimeException | OutOfMemoryError fault) {
            fail(fault);
        } finally {
            restoreCurrent(outer);
        }
        if (!method.hasSingleResponse()) {
            onReady();
        }
        if (stream != null && request != null) {
            inject(request);
        }
        if (stream != null && inputEnded) {
            onHalfClose();
        }
    }

    /** Hands the service of a stream a request as if the client had sent it. */
    public final void inject(Object request) {
        run(() -> Objects.requireNonNull(stream).onRequest(request));
    }

    /** Runs a step of the checks or of the service, unless the call is closed. It may throw. */
    public final void run(Runnable step) {
        if (!isClosed()) {
            runGuarded(step);
        }
    }

    private void runGuarded(Runnable step) {
        try {
            runInContext(step);
        } catch (RuntimeException | OutOfMemoryError fault) {
            fail(fault);
        }
    }

    private void fail(Throwable fault) {
        abort(
                fault instanceof StatusRuntimeException refusal
                        ? refusal.getStatus()
                        : logFailure(fault));
    }

    /**
     * Ends the call with {@code status}, unless it is closed. The service sees a cancellation.
     * Thread-safe.
     */
    public final void abort(Status status) {
        if (tryClose(State.CANCELLED, status)) {
            finish(null, status, NO_TRAILERS);
            if (started) {
                eventLoop().execute(this::notifyCancellation); // The service may be on the stack.
            }
        }
    }

    private void notifyCancellation() {
        Runnable handler = onCancel;
        onCancel = null;
        if (handler != null) {
            runGuarded(handler);
        }
        RequestStream requests = stream;
        if (requests != null) {
            runGuarded(() -> requests.end(/* cancelled= */ true));
        }
    }

    // The service's side.

    @Override
    public final void onNext(Object message) {
        abortIfRevoked();
        if (isClosed()) {
            StreamedMessage.drop(message);
            return;
        }
        if (hasDeadline && message instanceof StreamedMessage streamed) {
            streamed.setDeadline(
                    deadlineNanos, GrpcTimeout.EXCEEDED); // It is sent after the close.
        }
        observer().onResponse(message);
        if (method.hasSingleResponse()) {
            response = message;
        } else {
            sendMessage(message);
        }
    }

    @Override
    public final void onCompleted() {
        close(Status.OK, NO_TRAILERS);
    }

    @Override
    public final void onError(Throwable error) {
        close(
                Status.fromThrowable(error),
                Objects.requireNonNullElse(Status.trailersFromThrowable(error), NO_TRAILERS));
    }

    private void close(Status status, Metadata trailers) {
        Object message = response;
        response = null; // It may be large, and the client may read its copy slowly.
        boolean first = tryClose(State.CLOSED, status);
        if (!first || !status.isOk()) {
            StreamedMessage.drop(message);
            message = null;
        }
        if (first) {
            finish(message, status, trailers);
        }
    }

    /** The service, a timer and the client may all end the call, on different threads. */
    private boolean tryClose(State next, Status status) {
        if (isClosed() || !STATE.compareAndSet(this, State.OPEN, next)) {
            return false;
        }
        observer().onClosed(status, System.nanoTime() - startNanos);
        return true;
    }

    /** Returns whether the call's status is decided. Thread-safe. */
    public final boolean isClosed() {
        return state != State.OPEN;
    }

    @Override
    public final boolean isCancelled() {
        return state == State.CANCELLED;
    }

    @Override
    public final void setOnReadyHandler(Runnable handler) {
        onReady = handler;
    }

    @Override
    public final void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public final void disableAutoRequest() {
        Objects.requireNonNull(stream).disableAutoRequest();
    }

    @Override
    public final void request(int messages) {
        Objects.requireNonNull(stream).request(messages);
    }

    @Override
    public final void requestEvenIfNotReady() {
        Objects.requireNonNull(stream).requestEvenIfNotReady();
    }
}

package io.jangada.frontend.call;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.node.internal.timing.Phase;
import io.jangada.node.internal.timing.PhaseListeners;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLSession;

/** The context of one call (its threads, client and lifetime), whether it is gRPC or JSON. */
public abstract class CallContext implements Executor {
    /**
     * The metadata that marks a call from the JSON gateway, as in etcd. Such a call is
     * authenticated only by its token, never by a certificate.
     */
    public static final Metadata.Key<String> GATEWAY_MARKER =
            Metadata.Key.of("grpcgateway-accept", Metadata.ASCII_STRING_MARSHALLER);

    private static final ScopedValue<CallContext> CURRENT = ScopedValue.newInstance();

    /** Set on the event loop before the service sees the call. Blocking tasks also read it. */
    private volatile CallerSource callerSource = () -> Caller.ANONYMOUS;

    /** Set on the event loop before the service sees the request. Password threads also read it. */
    private volatile @Nullable Object attachment;

    /**
     * Null unless slow requests are logged. Set on the event loop before the service sees the
     * request.
     */
    private volatile @Nullable RequestTimer timer;

    /** Null without an audit log. Set on the event loop before the service sees the call. */
    private volatile @Nullable CallObserver observer;

    /** Not volatile, because every call writes it. The call's hand-offs publish it. */
    private String userName = "";

    /**
     * Returns the caller, {@link Caller#ANONYMOUS} if the call has no credentials, or null if its
     * token is invalid or expired.
     */
    public @Nullable Caller callerOrNull() {
        Caller caller = callerSource.caller();
        if (caller != null && !caller.name().isEmpty()) {
            userName = caller.name();
        }
        return caller;
    }

    /**
     * Returns the user that the call was authenticated as, even if its token has ended since, or an
     * empty string.
     */
    public final String userName() {
        return userName;
    }

    public final void setCallerSource(CallerSource source) {
        callerSource = source;
    }

    public final void setObserver(CallObserver callObserver) {
        observer = callObserver;
    }

    /** See {@link CallObserver#onResult}. */
    public final void reportResult(Result.Answer result) {
        CallObserver current = observer;
        if (current != null) {
            current.onResult(result);
        }
    }

    /** See {@link CallObserver#onAborted}. */
    public final void reportAbort(Status status) {
        CallObserver current = observer;
        if (current != null) {
            current.onAborted(status);
        }
    }

    /** See {@link CallObserver#onStreamRequest}. */
    public final void reportStreamRequest(Object request, @Nullable String refusal) {
        CallObserver current = observer;
        if (current != null) {
            current.onStreamRequest(request, refusal);
        }
    }

    public final void setTimer(RequestTimer callTimer) {
        timer = callTimer;
    }

    public final @Nullable RequestTimer timer() {
        return timer;
    }

    /** Notes what the call waits for from now on, if it is timed. Thread-safe. */
    public final void enter(Phase phase) {
        RequestTimer current = timer;
        if (current != null) {
            current.enter(phase);
        }
    }

    /**
     * Runs {@code submit}, and lets the node report the phases of the proposal or read that it
     * makes.
     */
    public final void submitToNode(Runnable submit) {
        RequestTimer current = timer;
        if (current == null) {
            submit.run();
        } else {
            current.enter(Phase.QUEUE);
            PhaseListeners.attach(current, submit);
        }
    }

    /**
     * Returns {@code task} for another thread, in this context. The call is queued until it runs.
     */
    final Runnable handOff(Runnable task) {
        enter(Phase.QUEUE);
        return () -> {
            enter(Phase.APPLY);
            runInContext(task);
        };
    }

    /** Like {@link #callerOrNull}, but returns {@link Caller#ANONYMOUS} for an invalid token. */
    public Caller caller() {
        return Objects.requireNonNullElse(callerOrNull(), Caller.ANONYMOUS);
    }

    /** Keeps one object of an interceptor for the service. The transports do not read it. */
    public final void attach(Object value) {
        attachment = value;
    }

    /** Returns the object of {@link #attach}, or null. */
    public final @Nullable Object attachment() {
        return attachment;
    }

    /**
     * Returns the call whose event gRPC is delivering, or the one that this thread entered with
     * {@link #runInContext}.
     */
    public static CallContext current() {
        return CURRENT.get();
    }

    /**
     * Runs {@code work} at once with this as the current call. It must not run code of another
     * call.
     */
    public void runInContext(Runnable work) {
        ScopedValue.where(CURRENT, this).run(work);
    }

    /** Runs {@code task} later on the event loop, with this as the current call. Thread-safe. */
    @Override
    public final void execute(Runnable task) {
        eventLoop().execute(handOff(task));
    }

    /** Like {@link #execute}, after a delay. */
    public final Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return eventLoop().schedule(() -> runInContext(task), delay, unit);
    }

    /** Like {@link #execute}, at the end of each period until the result is cancelled. */
    public final Future<?> repeat(Runnable task, long period, TimeUnit unit) {
        return eventLoop().scheduleAtFixedRate(() -> runInContext(task), period, period, unit);
    }

    /** Logs a bug or an exhausted memory in a call, and returns the status that ends the call. */
    public static Status logFailure(Throwable fault) {
        System.getLogger(CallContext.class.getName())
                .log(
                        System.Logger.Level.ERROR,
                        "a gRPC call failed with an unexpected exception",
                        fault);
        return Status.UNKNOWN;
    }

    /** Returns the connection's event loop, which must never block and sets no current call. */
    public abstract ScheduledExecutorService eventLoop();

    /**
     * Returns the executor for work that takes too long for the event loop, such as range scans.
     */
    public abstract Executor blockingExecutor();

    /** Returns the owner of the call's memory, whose listeners run outside this context. */
    public abstract CallMemory memory();

    /** Returns the client's address. */
    public abstract InetAddress clientAddress();

    /** Returns null if the connection does not use TLS. */
    public abstract @Nullable SSLSession sslSession();

    /** Returns whether the call came through the JSON gateway. */
    public boolean isJson() {
        return false;
    }

    /** Returns {@code grpc}, {@code json}, {@code websocket} or {@code console}. */
    public String transport() {
        return "grpc";
    }

    /** Returns how the client reacts to errors. */
    public ClientKind clientKind() {
        return ClientKind.OTHER;
    }

    /** Makes a gRPC client reconnect, so that it prefers its other endpoints. Thread-safe. */
    public void dismissClient() {}

    /**
     * Returns whether the call has arrived right after its connection became ready, as one does
     * that had no other connection to use. Only the event loop may ask.
     */
    public boolean hasAwaitedConnection() {
        return false;
    }

    /** Returns whether the whole response was sent or the client has gone. Thread-safe. */
    public abstract boolean hasEnded();

    /** Runs {@code action} when the call has ended. Thread-safe. */
    public abstract void whenEnded(Runnable action);
}

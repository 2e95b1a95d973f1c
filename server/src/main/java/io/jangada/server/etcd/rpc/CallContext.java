package io.jangada.server.etcd.rpc;

import io.grpc.Metadata;
import io.grpc.Status;
import io.jangada.kv.auth.Caller;
import io.jangada.server.memory.CallMemory;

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
    volatile AuthenticationInterceptor.CallerSource callerSource = () -> Caller.ANONYMOUS;

    /** Set on the event loop before the service sees the request. Password threads also read it. */
    volatile @Nullable SessionRequest session;

    /**
     * Returns the caller, {@link Caller#ANONYMOUS} if the call has no credentials, or null if its
     * token is invalid or expired.
     */
    public @Nullable Caller callerOrNull() {
        return callerSource.caller();
    }

    /** Like {@link #callerOrNull}, but returns {@link Caller#ANONYMOUS} for an invalid token. */
    public Caller caller() {
        return Objects.requireNonNullElse(callerOrNull(), Caller.ANONYMOUS);
    }

    /** Returns the call's request in a client session, or null if it has no session headers. */
    public @Nullable SessionRequest session() {
        return session;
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
        eventLoop().execute(() -> runInContext(task));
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

    /** Returns how the client reacts to errors. */
    public ClientKind clientKind() {
        return ClientKind.OTHER;
    }

    /** Makes a gRPC client reconnect, so that it prefers its other endpoints. Thread-safe. */
    public void dismissClient() {}

    /** Returns whether the whole response was sent or the client has gone. Thread-safe. */
    public abstract boolean hasEnded();

    /** Runs {@code action} when the call has ended. Thread-safe. */
    public abstract void whenEnded(Runnable action);
}

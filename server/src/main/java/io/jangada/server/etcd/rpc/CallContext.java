package io.jangada.server.etcd.rpc;

import com.linecorp.armeria.server.ServiceRequestContext;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

import javax.net.ssl.SSLSession;

/**
 * The context of one call (its threads, client and lifetime), independent of whether it came
 * through Armeria or the fast path.
 */
public abstract class CallContext {
    private static final ScopedValue<CallContext> CURRENT = ScopedValue.newInstance();

    /** Set on the event loop before the service sees the call. Blocking tasks also read it. */
    volatile AuthenticationInterceptor.@Nullable CallerSource callerSource;

    /** Set on the event loop before the service sees the request. Password threads also read it. */
    volatile @Nullable SessionRequest session;

    protected CallContext() {}

    /** Returns the call's request in a client session, or null if it has no session headers. */
    public @Nullable SessionRequest session() {
        return session;
    }

    /**
     * Returns the call whose event gRPC is delivering, or the one that this thread entered with
     * {@link #runInContext}.
     */
    public static CallContext current() {
        return CURRENT.isBound()
                ? CURRENT.get()
                : ArmeriaCallContext.of(ServiceRequestContext.current());
    }

    /**
     * Runs {@code work} at once with this as the current call. It must not run code of another
     * call.
     */
    public void runInContext(Runnable work) {
        ScopedValue.where(CURRENT, this).run(work);
    }

    /** Returns the connection's event loop, which must never block. */
    public abstract ScheduledExecutorService eventLoop();

    /**
     * Returns the executor for work that takes too long for the event loop, such as range scans.
     */
    public abstract Executor blockingExecutor();

    /** Returns the client's address. */
    public abstract InetAddress clientAddress();

    /** Returns null if the connection does not use TLS. */
    public abstract @Nullable SSLSession sslSession();

    /** Returns whether the call came through the JSON gateway. */
    public boolean isJson() {
        return false;
    }

    /** Returns whether the whole response was sent or the client has gone. Thread-safe. */
    public abstract boolean hasEnded();

    /** Drops what is unsent of the response, and resets the call's stream. Event loop only. */
    public abstract void reset();

    /** Closes the call's connection without waiting for unsent data. Event loop only. */
    public abstract void closeConnection();

    /** Bypasses the handlers of HTTP/2 and TLS, which would first wait to send their farewells. */
    protected static void closeSocket(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            ChannelFuture _ = first.close();
        }
    }

    /** Runs {@code action} when the call has ended. Thread-safe. */
    public abstract void whenEnded(Runnable action);
}

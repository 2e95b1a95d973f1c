package io.jangada.server.etcd.rpc;

import com.linecorp.armeria.common.util.SafeCloseable;
import com.linecorp.armeria.server.ServiceRequestContext;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

import javax.net.ssl.SSLSession;

/** The context of a call that Armeria serves, as gRPC or as JSON. */
public final class ArmeriaCallContext extends CallContext {
    private static final AttributeKey<CallContext> CALL =
            AttributeKey.valueOf(ArmeriaCallContext.class, "CALL");

    private final ServiceRequestContext context;

    private ArmeriaCallContext(ServiceRequestContext context) {
        this.context = context;
    }

    /**
     * Returns the same instance for each use of {@code context}. The first use must be on the
     * call's event loop.
     */
    public static CallContext of(ServiceRequestContext context) {
        CallContext call = context.attr(CALL);
        if (call == null) {
            call = new ArmeriaCallContext(context);
            context.setAttr(CALL, call);
        }
        return call;
    }

    @Override
    public void runInContext(Runnable work) {
        try (SafeCloseable _ = context.push()) {
            work.run();
        }
    }

    @Override
    public ScheduledExecutorService eventLoop() {
        return context.eventLoop();
    }

    @Override
    public Executor blockingExecutor() {
        return context.blockingTaskExecutor();
    }

    @Override
    public InetAddress clientAddress() {
        return context.remoteAddress().getAddress();
    }

    @Override
    public @Nullable SSLSession sslSession() {
        return context.sslSession();
    }

    @Override
    public boolean isJson() {
        return context.path().startsWith("/v3/") || context.path().startsWith("/v3beta/");
    }

    @Override
    public boolean hasEnded() {
        return context.log().isComplete();
    }

    @Override
    public void reset() {
        context.cancel();
    }

    @Override
    public void closeConnection() {
        Channel channel = context.log().partial().channel();
        if (channel != null) {
            closeSocket(channel);
        }
    }

    @Override
    public void whenEnded(Runnable action) {
        CompletableFuture<?> _ = context.log().whenComplete().thenRun(action);
    }
}

package io.jangada.server.support;

import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.http.EventLoops;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.testing.frontend.TestHttpServer;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

import javax.net.ssl.SSLSession;

/** The context of a call that has no connection and never ends. */
public final class FakeCallContext extends CallContext {
    private @Nullable CallMemory callMemory;
    private final ScheduledExecutorService loop;

    public FakeCallContext() {
        this(EventLoops.connections().next());
    }

    public FakeCallContext(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    @Override
    public ScheduledExecutorService eventLoop() {
        return loop;
    }

    @Override
    public Executor blockingExecutor() {
        return task -> Thread.ofPlatform().daemon().start(task);
    }

    @Override
    public synchronized CallMemory memory() {
        if (callMemory == null) {
            callMemory =
                    new CallMemory(
                            TestHttpServer.newAccount().newClient(), eventLoop(), 0, () -> false);
        }
        return callMemory;
    }

    @Override
    public InetAddress clientAddress() {
        return InetAddress.getLoopbackAddress();
    }

    @Override
    public @Nullable SSLSession sslSession() {
        return null;
    }

    @Override
    public boolean hasEnded() {
        return false;
    }

    @Override
    public void whenEnded(Runnable action) {}
}

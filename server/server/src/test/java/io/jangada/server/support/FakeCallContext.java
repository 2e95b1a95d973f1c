package io.jangada.server.support;

import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.http.EventLoops;
import io.jangada.frontend.http.codec.HeaderList;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;
import io.jangada.testing.frontend.TestHttpServer;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

import javax.net.ssl.SSLSession;

/** The context of a call that has no connection and never ends. */
public class FakeCallContext extends CallContext {
    private @Nullable CallMemory callMemory;
    private final ScheduledExecutorService loop;
    private final HeaderList headers = new HeaderList(true);

    public FakeCallContext() {
        this(EventLoops.connections().next());
    }

    @SuppressWarnings("NullAway") // It overrides what would ask the exchange.
    public FakeCallContext(ScheduledExecutorService loop) {
        super(null);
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
                    new CallSlot(TestHttpServer.newAccount().newClient(), eventLoop()).memory();
        }
        return callMemory;
    }

    @Override
    public HeaderList headers() {
        return headers;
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

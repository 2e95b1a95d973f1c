package io.jangada.frontend.call;

import io.jangada.frontend.http.Dismissal;
import io.jangada.frontend.http.HttpExchange;
import io.jangada.frontend.memory.CallMemory;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

import javax.net.ssl.SSLSession;

/** The context of a call that an HTTP exchange carries. */
public final class ExchangeCallContext extends CallContext {
    private final HttpExchange exchange;
    private final boolean json;

    /** Known before the exchange drops its headers. A race only repeats the guess. */
    private @Nullable ClientKind clientKind;

    /**
     * @param json whether the call came through the JSON gateway
     */
    public ExchangeCallContext(HttpExchange exchange, boolean json) {
        this.exchange = exchange;
        this.json = json;
        exchange.markCall();
    }

    @Override
    public ScheduledExecutorService eventLoop() {
        return exchange.eventLoop();
    }

    @Override
    public Executor blockingExecutor() {
        return task -> exchange.blockingExecutor().execute(handOff(task));
    }

    @Override
    public CallMemory memory() {
        return exchange.memory();
    }

    @Override
    public InetAddress clientAddress() {
        return exchange.clientAddress();
    }

    @Override
    public @Nullable SSLSession sslSession() {
        return exchange.sslSession();
    }

    @Override
    public boolean isJson() {
        return json;
    }

    @Override
    public String transport() {
        return json ? exchange.jsonTransport() : super.transport();
    }

    @Override
    public ClientKind clientKind() {
        ClientKind kind = clientKind;
        if (kind == null) {
            kind = json ? ClientKind.OTHER : ClientKind.of(exchange);
            clientKind = kind;
        }
        return kind;
    }

    @Override
    public void dismissClient() {
        if (clientKind().isBalancedByGrpc()) {
            exchange.runInOrder(() -> exchange.dismissClient(Dismissal.AT_ONCE));
        }
    }

    @Override
    public boolean hasAwaitedConnection() {
        return exchange.hasAwaitedConnection();
    }

    @Override
    public boolean hasEnded() {
        return exchange.hasEnded();
    }

    @Override
    public void whenEnded(Runnable action) {
        exchange.whenEnded(action);
    }
}

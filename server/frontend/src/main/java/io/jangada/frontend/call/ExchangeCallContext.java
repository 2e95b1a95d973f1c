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
abstract class ExchangeCallContext extends CallContext {
    protected final HttpExchange exchange;

    /** Known before the exchange drops its headers. A race only repeats the guess. */
    private @Nullable ClientKind clientKind;

    ExchangeCallContext(HttpExchange exchange) {
        this.exchange = exchange;
        exchange.markCall();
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
}

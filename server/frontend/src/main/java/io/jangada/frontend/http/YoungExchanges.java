package io.jangada.frontend.http;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * The {@linkplain HttpExchange#isYoung young} exchanges of one event loop, which owns this list.
 * Nearly all of them end before they would need a timer, so they share one, and age at its second
 * tick. An idle loop has no timer.
 */
final class YoungExchanges {
    private static final long TICK_MILLIS = HttpExchange.YOUNG_MILLIS_MAX / 2;

    private final EventLoop eventLoop;
    private @Nullable Http2Exchange newest;
    private boolean scheduled;

    YoungExchanges(EventLoop eventLoop) {
        this.eventLoop = eventLoop;
    }

    void add(Http2Exchange exchange) {
        exchange.older = newest;
        if (newest != null) {
            newest.newer = exchange;
        }
        newest = exchange;
        if (!scheduled) {
            schedule();
        }
    }

    void remove(Http2Exchange exchange) {
        if (exchange.older != null) {
            exchange.older.newer = exchange.newer;
        }
        if (exchange.newer != null) {
            exchange.newer.older = exchange.older;
        } else {
            newest = exchange.older;
        }
        exchange.older = null;
        exchange.newer = null;
    }

    private void schedule() {
        scheduled = true;
        Future<?> _ = eventLoop.schedule(this::tick, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        scheduled = false;
        if (newest != null) {
            schedule();
        }
        for (Http2Exchange next = newest; next != null; ) {
            Http2Exchange exchange = next;
            next = exchange.older;
            if (exchange.hasSeenTick) {
                remove(exchange);
                exchange.age();
            }
            exchange.hasSeenTick = true;
        }
    }
}

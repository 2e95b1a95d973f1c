package io.jangada.transport.internal.mux;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Queues heartbeats as a plain task when a tick is late. A Netty loop runs no timer for up to a
 * second while other threads keep its task queue filled. Thread-safe.
 */
final class HeartbeatWatchdog {
    private final Executor loop;
    private final Runnable sendHeartbeats;
    private final AtomicBoolean ticked = new AtomicBoolean();
    private final AtomicBoolean queued = new AtomicBoolean();

    HeartbeatWatchdog(Executor loop, Runnable sendHeartbeats) {
        this.loop = loop;
        this.sendHeartbeats = sendHeartbeats;
    }

    void onTick() {
        ticked.set(true);
    }

    /** Another thread calls this once in each tick's period. */
    void check() {
        if (!ticked.getAndSet(false) && !queued.getAndSet(true)) {
            loop.execute(() -> {
                queued.set(false);
                sendHeartbeats.run();
            });
        }
    }
}

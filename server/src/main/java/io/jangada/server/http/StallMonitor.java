package io.jangada.server.http;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Checks the running transfers of one connection every second. An idle connection has no timer.
 * Owned by the connection's event loop.
 */
final class StallMonitor {
    private final ScheduledExecutorService eventLoop;
    private final Set<Transfer> running = new LinkedHashSet<>();
    private boolean scheduled;

    StallMonitor(ScheduledExecutorService eventLoop) {
        this.eventLoop = eventLoop;
    }

    void add(Transfer transfer) {
        running.add(transfer);
        schedule();
    }

    void remove(Transfer transfer) {
        running.remove(transfer);
    }

    private void schedule() {
        if (!scheduled && !running.isEmpty()) {
            scheduled = true;
            Future<?> _ = eventLoop.schedule(this::check, 1, TimeUnit.SECONDS);
        }
    }

    private void check() {
        scheduled = false;
        schedule();
        List.copyOf(running).forEach(Transfer::onSecondPassed);
    }
}

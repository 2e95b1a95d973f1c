package io.jangada.embedded.internal.member;

import java.time.Duration;

/** Limits code that has to stay on the calling thread, by interrupting that thread. */
final class InterruptDeadline {
    private final Thread caller = Thread.currentThread();
    private final Thread timer;
    private boolean cancelled;
    private boolean expired;

    private InterruptDeadline(Duration timeout) {
        // An interrupt closes the caller's channel, which may block, so no shared timer sends it.
        timer =
                Thread.ofPlatform()
                        .daemon()
                        .name("jangada-deadline")
                        .unstarted(() -> expireAfter(timeout));
    }

    static InterruptDeadline start(Duration timeout) {
        InterruptDeadline deadline = new InterruptDeadline(timeout);
        deadline.timer.start();
        return deadline;
    }

    private void expireAfter(Duration timeout) {
        try {
            Thread.sleep(timeout);
        } catch (InterruptedException ignored) {
            return; // The deadline was cancelled.
        }
        synchronized (this) {
            if (!cancelled && !caller.isInterrupted()) {
                expired = true;
                caller.interrupt();
            }
        }
    }

    synchronized boolean hasExpired() {
        return expired;
    }

    /** Ends the deadline and clears its interrupt. The thread that started it calls this once. */
    synchronized void cancel() {
        cancelled = true;
        timer.interrupt();
        if (expired) {
            Thread.interrupted();
        }
    }
}

package io.jangada.embedded.internal.host;

import io.jangada.node.internal.thread.PartScheduler;
import io.jangada.transport.PeerSockets;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The threads and the time that a {@link Host} runs on. Hosts may share one, and never shut it
 * down.
 *
 * @param clock tells the time, and runs the parts of the members
 * @param timer runs short tasks after a delay on that clock
 * @param sockets returns the event loops for one transport or one question to a seed, which calls
 *     {@link PeerSockets#shutdown} when it is done
 */
public record HostEnvironment(
        PartScheduler clock, ScheduledExecutorService timer, Supplier<PeerSockets> sockets) {
    /**
     * The system's clock, a thread for each part, and a timer whose thread ends while it is idle.
     */
    public static HostEnvironment system(Supplier<PeerSockets> sockets) {
        ScheduledThreadPoolExecutor timer =
                new ScheduledThreadPoolExecutor(
                        1,
                        Thread.ofPlatform()
                                .name("jangada-request-timer")
                                .daemon()
                                .inheritInheritableThreadLocals(false)
                                .factory());
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(1, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return new HostEnvironment(System::nanoTime, timer, sockets);
    }

    /** Blocks for {@code time}. Returns false, with the flag set, if the thread is interrupted. */
    boolean pause(Duration time) {
        try {
            timer.schedule(() -> {}, time.toNanos(), TimeUnit.NANOSECONDS).get();
        } catch (InterruptedException | ExecutionException interrupted) {
            Thread.currentThread().interrupt();
        }
        return !Thread.currentThread().isInterrupted();
    }
}

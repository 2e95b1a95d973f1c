package io.jangada.frontend.http;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Runs the work that is too long for an event loop, such as range scans. Its idle threads end by
 * themselves, so it needs no shutdown and never rejects a task. Thread-safe.
 */
public final class BlockingExecutor implements Executor {
    /**
     * A scan holds several copies of a key outside the account, so a small heap gets fewer threads.
     */
    private static final int THREADS =
            Math.clamp(Runtime.getRuntime().maxMemory() / (32 << 20), 2, 4);

    private static final long IDLE_SECONDS = 60;

    private final ThreadPoolExecutor pool =
            new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    IDLE_SECONDS,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform()
                            .name("jangada-scan-", 0)
                            .daemon()
                            .uncaughtExceptionHandler((_, fault) -> HttpExchange.log(fault))
                            .factory());
    private final ReentrantLock turn = new ReentrantLock(/* fair= */ true);
    private volatile BooleanSupplier serial = () -> false;

    public BlockingExecutor() {
        pool.allowCoreThreadTimeOut(true);
    }

    /** Makes the tasks that start while {@code condition} holds run one at a time. */
    public void runSeriallyWhile(BooleanSupplier condition) {
        serial = condition;
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(() -> run(task));
    }

    private void run(Runnable task) {
        if (!serial.getAsBoolean()) {
            task.run();
            return;
        }
        turn.lock();
        try {
            task.run();
        } finally {
            turn.unlock();
        }
    }
}

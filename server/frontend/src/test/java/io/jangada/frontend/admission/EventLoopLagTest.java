package io.jangada.frontend.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.netty.util.concurrent.EventExecutor;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Lag measurements on real event loops that the test blocks. */
class EventLoopLagTest {
    private static final long BLOCK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final DefaultEventExecutorGroup loops = new DefaultEventExecutorGroup(2);
    private final EventLoopLag lag = new EventLoopLag(loops);
    private final CountDownLatch free = new CountDownLatch(1);

    @AfterEach
    void stop() {
        free.countDown();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void reportsLagWhileLoopIsStillBlocked() throws InterruptedException {
        EventExecutor second = loops.iterator().next();
        CountDownLatch stuck = new CountDownLatch(1);
        second.execute(() -> {
            stuck.countDown();
            awaitQuietly(free);
        });
        stuck.await();
        LockSupport.parkNanos(BLOCK_NANOS);

        assertThat(lag.takeMaxLagNanos()).as("while it is stuck").isGreaterThan(BLOCK_NANOS / 2);
        assertThat(lag.takeMaxLagNanos())
                .as("on every sample while it is stuck")
                .isGreaterThan(BLOCK_NANOS / 2);
        LockSupport.parkNanos(BLOCK_NANOS);
        free.countDown();
        awaitProbe(second);
        assertThat(lag.takeMaxLagNanos()).as("the total lag").isGreaterThan(BLOCK_NANOS);
    }

    @Test
    void takingLagResetsIt() throws InterruptedException {
        EventExecutor first = loops.iterator().next();
        first.execute(() -> LockSupport.parkNanos(BLOCK_NANOS));
        awaitProbe(first);
        awaitProbe(first);
        assertThat(lag.takeMaxLagNanos()).isGreaterThan(BLOCK_NANOS / 2);

        // A busy machine may delay the loop again, but not in every iteration.
        long least = Long.MAX_VALUE;
        for (int turn = 0; turn < 100 && least >= BLOCK_NANOS / 2; turn++) {
            awaitProbe(first);
            least = lag.takeMaxLagNanos();
        }

        assertThat(least).isLessThan(BLOCK_NANOS / 2);
    }

    /** Waits until the loop has run its overdue probe and the next one. */
    private static void awaitProbe(EventExecutor loop) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        Future<?> _ = loop.schedule(done::countDown, 60, TimeUnit.MILLISECONDS);
        assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }
}

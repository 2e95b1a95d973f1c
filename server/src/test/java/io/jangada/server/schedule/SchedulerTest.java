package io.jangada.server.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Part;

import org.junit.jupiter.api.Test;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

final class SchedulerTest {
    private final Semaphore turns = new Semaphore(0);
    private final Semaphore gate = new Semaphore(0);

    private boolean blockedTurn() {
        turns.release();
        gate.acquireUninterruptibly();
        return false;
    }

    private void awaitTurns(int count) throws InterruptedException {
        assertThat(turns.tryAcquire(count, 1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void blockedPartDelaysNoOther() throws InterruptedException {
        try (Scheduler scheduler = new Scheduler()) {
            scheduler.newBlockingSlot("first").start(this::blockedTurn);
            scheduler.newBlockingSlot("second").start(this::blockedTurn);
            scheduler.newSlot("third").start(this::blockedTurn);
            awaitTurns(3);
            gate.release(3);
        }
    }

    @Test
    void wakeDuringATurnGivesAnother() throws InterruptedException {
        try (Scheduler scheduler = new Scheduler()) {
            Scheduler.Slot slot = scheduler.newBlockingSlot("part");
            slot.start(this::blockedTurn);
            awaitTurns(1);
            slot.wake();
            gate.release(2);
            awaitTurns(1);
        }
    }

    @Test
    void partGoesOnAfterAFailureAndIsClosedOnce() throws InterruptedException {
        AtomicInteger closes = new AtomicInteger();
        class FailsOnce implements Part, AutoCloseable {
            private boolean failed;

            @Override
            public boolean turn() {
                if (!failed) {
                    failed = true;
                    throw new IllegalStateException("injected");
                }
                turns.release();
                return false;
            }

            @Override
            public long patience(long usual) {
                return 1_000;
            }

            @Override
            public void close() {
                closes.incrementAndGet();
            }
        }
        Scheduler scheduler = new Scheduler();
        Scheduler.Slot slot = scheduler.newSlot("part");
        slot.start(new FailsOnce());
        awaitTurns(3);
        scheduler.close();
        slot.wake();
        scheduler.close();
        assertThat(closes).hasValue(1);
    }
}

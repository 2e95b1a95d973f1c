package io.jangada.database;

import static io.jangada.database.RandomLog.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.internal.engine.PendingResults;
import io.jangada.kv.Event;
import io.jangada.kv.Key;
import io.jangada.kv.Pin;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Span;
import io.jangada.kv.Store;
import io.jangada.kv.Value;
import io.jangada.kv.Watcher;
import io.jangada.kv.Watches;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** Tests how a {@link DurableDatabase} moves its store from the heap to an engine. */
final class ConversionTest {
    private static final int RAISE = 150;
    private static final int STEP_BYTES = 2048;

    private final RandomLog log = new RandomLog(1, RAISE);
    private final List<String> events = new ArrayList<>();
    private ObservedDirectory directory = new ObservedDirectory();
    private long usableBytes = Long.MAX_VALUE;
    private DurableDatabase database = start();

    private DurableDatabase start() {
        ConversionListener listener =
                new ConversionListener() {
                    @Override
                    public void started(long storeBytes) {
                        events.add("started");
                    }

                    @Override
                    public void postponed(long neededBytes, long usable) {
                        events.add("postponed");
                    }

                    @Override
                    public void superseded() {
                        events.add("superseded");
                    }

                    @Override
                    public void finished(long index, long storeBytes) {
                        events.add("finished");
                    }
                };
        DurableDatabase started =
                new DurableDatabase(directory, 1 << 16, () -> usableBytes, listener, STEP_BYTES);
        Position _ = started.open();
        return started;
    }

    private void restart() {
        directory.memory.crash(0);
        database = start();
    }

    private void applyMore(int entries) {
        log.apply(database, database.position().index() + entries);
    }

    private void maintain(int times) {
        for (int i = 0; i < times; i++) {
            boolean wasDurable = database.isDurable();
            boolean _ = database.maintain();
            if (database.isDurable() && !wasDurable) {
                database.commit(database.position());
            }
        }
    }

    private void assertHasStateOfItsPosition() {
        assertThat(bytes(database.snapshot())).isEqualTo(log.stateAt(database.position().index()));
    }

    private void assertHasResultsAfter(long index) {
        for (long each = index + 1; each <= database.position().index(); each++) {
            assertThat(database.savedResult(each)).isEqualTo(RandomLog.result(each));
        }
    }

    @Test
    void createsNoEngineAtClusterVersion1() {
        applyMore(RAISE - 1);
        maintain(1000);

        assertThat(database.isDurable()).isFalse();
        assertThat(directory.engines).isEmpty();
        assertThat(bytes(database.snapshotForFollower())).isEqualTo(log.stateAt(RAISE - 1));
    }

    @Test
    void convertsSmallStoreWithinTheBatchThatRaisesTheVersion() {
        RandomLog early = new RandomLog(2, 4);

        early.apply(database, 20);
        restart();

        assertThat(events).containsExactly("started", "finished");
        assertThat(database.position()).isEqualTo(new Position(20, RandomLog.TERM));
        assertThat(bytes(database.snapshot())).isEqualTo(early.stateAt(20));
    }

    @Test
    void crashAfterAnyStepLeavesNoEngineOrACompleteOne() {
        Random random = new Random(3);
        int withoutEngine = 0;
        int withEngine = 0;
        for (int steps = 0; withEngine < 5; steps++) {
            assertThat(steps).isLessThan(200);
            directory = new ObservedDirectory();
            database = start();
            database.setRecord("name", Bytes.utf8("value"));
            applyMore(RAISE);
            for (int step = 0; step < steps; step++) {
                applyMore(step % 3 == 0 ? 1 : 0);
                maintain(1);
            }
            long durable = database.durableIndex();

            directory.memory.crash(random.nextInt(directory.memory.unflushedBatches() + 1));
            database = start();

            assertThat(database.position().index()).isGreaterThanOrEqualTo(durable);
            assertHasStateOfItsPosition();
            if (database.isDurable()) {
                withEngine++;
                assertHasResultsAfter(RAISE);
                assertThat(database.records()).containsEntry("name", Bytes.utf8("value"));
            } else {
                withoutEngine++;
            }
            log.apply(database, RAISE + 100);
            maintain(100);
            assertThat(database.isDurable()).isTrue();
            assertHasStateOfItsPosition();
        }
        assertThat(withoutEngine).isGreaterThan(10);
    }

    @Test
    void crashBetweenLastCommitAndActivationLeavesNoEngine() {
        applyMore(RAISE);
        directory.failActivation = true;

        assertThatThrownBy(() -> maintain(100)).hasMessageContaining("before the activation");
        assertThat(database.durableIndex()).isZero();
        restart();

        assertThat(database.position()).isEqualTo(Position.NONE);
    }

    @Test
    void queueStaysBoundedWhenCommandsLeaveNoTimeForMaintenance() {
        applyMore(RAISE);
        long bound = database.store().bytes() / 4;

        for (int i = 0; i < 500; i++) {
            applyMore(1);
            assertThat(database.queuedConversionBytes()).isLessThan(bound);
        }
        maintain(1);

        assertThat(database.isDurable()).isTrue();
        assertHasStateOfItsPosition();
    }

    @Test
    void noStepWritesMoreThanASmallPartOfTheStore() {
        int revisions = 5000;
        for (int i = 0; i < revisions; i++) {
            Put put = Put.of(Key.of("key" + i), Value.EMPTY);
            database.applyWithoutResult(i + 1, Commands.encode(put, Long.MAX_VALUE));
        }
        database.clusterVersionRaised(2);
        StorageEngine engine = directory.engines.getFirst();

        long largestStep = 0;
        while (!database.isDurable()) {
            long before = engine.diskBytes();
            maintain(1);
            largestStep = Math.max(largestStep, engine.diskBytes() - before);
        }

        assertThat(largestStep).isLessThan(engine.diskBytes() / 30);
    }

    @Test
    void keepsServingFromTheHeapUntilTheCopyIsFlushed() {
        directory.memory.delayFlushes(true);
        applyMore(RAISE);
        maintain(100);
        applyMore(10);
        maintain(10);

        assertThat(database.isDurable()).isFalse();
        assertThat(database.maintain()).as("asks to be called again while it waits").isFalse();

        assertThat(directory.memory.completeFlushes()).isTrue();
        maintain(1);
        assertThat(database.durableIndex()).isEqualTo(RAISE + 10);
    }

    @Test
    void watcherAndPinSurviveTheSwap() {
        applyMore(RAISE);
        Store heap = database.store();
        long first = heap.revision() + 1;
        List<Long> revisions = new ArrayList<>();
        Watches watches = new Watches(database::store);
        watches.add(
                new Watcher(
                        Span.ALL,
                        first,
                        new Watcher.Listener() {
                            @Override
                            public boolean events(List<Event> batch, long revision) {
                                batch.stream()
                                        .map(event -> event.kv().modRevision())
                                        .distinct()
                                        .forEach(revisions::add);
                                return true;
                            }

                            @Override
                            public void compacted(long compactRevision) {
                                throw new AssertionError("compacted at " + compactRevision);
                            }
                        }));
        try (Pin pin = heap.pin()) {
            Result.RangeResult before = pin.range(Range.of(Span.ALL));
            for (int step = 0; step < 60; step++) {
                applyMore(1);
                maintain(1);
                while (step % 7 == 0 && watches.doWork()) {}
            }
            while (watches.doWork()) {}

            assertThat(database.store().isOnDisk()).isTrue();
            assertThat(pin.range(Range.of(Span.ALL))).isEqualTo(before);
        }
        assertThat(revisions)
                .isEqualTo(
                        LongStream.rangeClosed(first, database.store().revision())
                                .boxed()
                                .toList());
    }

    @Test
    void snapshotThatArrivesMeanwhileReplacesTheConversion() {
        applyMore(RAISE);
        maintain(3);

        Loader restorer = database.restorer(2);
        restorer.take(log.stateAt(400));
        restorer.end();
        database.clusterVersionRaised(2);
        database.commit(new Position(400, RandomLog.TERM));
        applyMore(10);
        maintain(100);

        assertThat(events).containsExactly("started", "superseded");
        assertThat(directory.openCount()).isEqualTo(1);
        assertHasStateOfItsPosition();
    }

    @Test
    void doesNotStartWithoutDiskSpace() {
        usableBytes = 100_000;
        applyMore(RAISE + 50);
        maintain(100);

        assertThat(events).containsExactly("postponed");
        assertThat(directory.engines).isEmpty();
    }

    @Test
    void givesItsSpaceBackWhenTheDiskFillsAndStartsAgainLater() {
        applyMore(RAISE + 2);
        maintain(2);

        usableBytes = 0;
        applyMore(50);
        maintain(100);
        assertThat(directory.openCount()).isZero();
        assertHasStateOfItsPosition();

        usableBytes = Long.MAX_VALUE;
        maintain(200);
        restart();

        assertThat(events).containsExactly("started", "postponed", "started", "finished");
        assertThat(database.position().index()).isEqualTo(RAISE + 52);
        assertHasStateOfItsPosition();
        assertHasResultsAfter(RAISE);
    }

    @Test
    void keepsOnlyTheNewestSessionResultsWhileItWaits() {
        usableBytes = 0;
        applyMore(RAISE + 1);
        database.saveResult(RAISE + 1, Bytes.owned(new byte[(int) PendingResults.BYTES_MAX - 100]));
        applyMore(5);

        usableBytes = Long.MAX_VALUE;
        maintain(200);

        assertThat(database.savedResult(RAISE + 1)).isNull();
        assertHasResultsAfter(RAISE + 1);
    }
}

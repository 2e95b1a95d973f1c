package io.jangada.database;

import static io.jangada.database.RandomLog.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Pin;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Loader;
import io.jangada.node.SeekableImage;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;
import java.util.Objects;
import java.util.Random;

/** Tests a {@link DurableDatabase} whose store is in an engine. */
final class DurableDatabaseTest {
    private static final int RAISE = 3;

    private final RandomLog log = new RandomLog(1, RAISE);
    private final ObservedDirectory directory = new ObservedDirectory();
    private DurableDatabase database = start(directory);

    private static DurableDatabase start(ObservedDirectory directory) {
        DurableDatabase started = new DurableDatabase(directory, 1 << 16);
        Position _ = started.open();
        return started;
    }

    private void restart(int survivingBatches) {
        directory.memory.crash(survivingBatches);
        database = start(directory);
    }

    private void assertHasStateAt(long index) {
        assertThat(database.position()).isEqualTo(new Position(index, RandomLog.TERM));
        assertThat(bytes(database.snapshot())).isEqualTo(log.stateAt(index));
    }

    private StorageEngine engine() {
        return Objects.requireNonNull(database.store().engine());
    }

    /** The snapshot of another member, which has a record of its own. */
    private Bytes snapshotOfPeer(boolean checkpoint, long index) {
        DurableDatabase peer = start(new ObservedDirectory());
        peer.setRecord("peer", Bytes.utf8("theirs"));
        peer.setRecord("owner", Bytes.utf8("theirs"));
        log.apply(peer, index);
        return bytes(checkpoint ? peer.snapshotForFollower() : peer.snapshot());
    }

    private void restore(Bytes snapshot, int clusterVersion) {
        Loader restorer = database.restorer(clusterVersion);
        for (int at = 0; at < snapshot.size(); at += 3) {
            restorer.take(snapshot.slice(at, Math.min(snapshot.size(), at + 3)));
        }
        restorer.end();
        database.clusterVersionRaised(clusterVersion);
    }

    @Test
    void holdsExactlyTheStateOfSomeCommitAfterEachCrash() {
        Random random = new Random(5);
        log.apply(database, RAISE);
        for (int round = 0; round < 40; round++) {
            for (int batch = random.nextInt(6); batch > 0; batch--) {
                long last = database.position().index() + 1 + random.nextInt(8);
                database.setRecord("last", Bytes.utf8("" + last));
                log.apply(database, last);
                boolean _ = database.maintain();
                if (random.nextInt(4) == 0) {
                    database.flush();
                }
            }
            long durable = database.durableIndex();

            restart(random.nextInt(directory.memory.unflushedBatches() + 1));

            long index = database.position().index();
            assertThat(index).isGreaterThanOrEqualTo(durable);
            assertHasStateAt(index);
            if (index > RAISE) {
                assertThat(database.records()).containsEntry("last", Bytes.utf8("" + index));
                assertThat(database.savedResult(index)).isEqualTo(RandomLog.result(index));
            }
        }
        assertThat(database.position().index()).isGreaterThan(100);
    }

    @Test
    void durableIndexIsThatOfTheLastCommitBeforeACompletedFlush() {
        directory.memory.delayFlushes(true);
        log.apply(database, 10);
        log.apply(database, 20);
        database.flush();
        log.apply(database, 30);
        assertThat(database.durableIndex()).isEqualTo(10);

        assertThat(directory.memory.completeFlushes()).isTrue();

        assertThat(database.durableIndex()).isEqualTo(20);
        restart(0);
        assertHasStateAt(20);
    }

    /** A database whose write buffer is large enough to hold many commits. */
    private DurableDatabase startWithLargeCache(ObservedDirectory in) {
        DurableDatabase started = new DurableDatabase(in, 16 << 20);
        Position _ = started.open();
        log.apply(started, RAISE);
        return started;
    }

    private static void putAndCommit(DurableDatabase target, int valueBytes) {
        long index = target.position().index() + 1;
        Put put = Put.of(Key.of("k" + index), Value.of("v".repeat(valueBytes)));
        target.applyWithoutResult(index, Commands.encode(put, Long.MAX_VALUE));
        target.commit(new Position(index, RandomLog.TERM));
    }

    @Test
    void smallCommitsShareOneWriteToTheEngine() {
        ObservedDirectory large = new ObservedDirectory();
        DurableDatabase buffering = startWithLargeCache(large);
        int before = large.memory.unflushedBatches();

        for (int i = 0; i < 10; i++) {
            putAndCommit(buffering, 100);
        }
        assertThat(large.memory.unflushedBatches()).isEqualTo(before);

        putAndCommit(buffering, 1 << 20);
        assertThat(large.memory.unflushedBatches()).isEqualTo(before + 1);
    }

    @Test
    void flushIncludesTheCommitsThatWereHeldBack() {
        ObservedDirectory large = new ObservedDirectory();
        DurableDatabase buffering = startWithLargeCache(large);
        log.apply(buffering, 10);

        buffering.flush();

        assertThat(buffering.durableIndex()).isEqualTo(10);
        large.memory.crash(0);
        database = start(large);
        assertHasStateAt(10);
    }

    @Test
    void snapshotForFollowerIncludesTheCommitsThatWereHeldBack() {
        DurableDatabase peer = startWithLargeCache(new ObservedDirectory());
        log.apply(peer, 10);

        restore(bytes(peer.snapshotForFollower()), 2);

        assertThat(bytes(database.snapshot())).isEqualTo(log.stateAt(10));
    }

    @Test
    void deletesDiscardedResultsInSteps() {
        log.apply(database, RAISE);
        for (long index = 4; index <= 3000; index++) {
            database.saveResult(index, RandomLog.result(index));
        }
        database.commit(new Position(3000, RandomLog.TERM));

        database.discardResults(2999);
        assertThat(database.maintain()).isTrue();
        while (database.maintain()) {}

        assertThat(database.savedResult(4)).isNull();
        assertThat(database.savedResult(2999)).isNull();
        assertThat(database.savedResult(3000)).isEqualTo(RandomLog.result(3000));
    }

    @Test
    void collectsGarbageWhileIdle() {
        database.clusterVersionRaised(2);
        for (int i = 0; i < 3000; i++) {
            apply(Put.of(Key.of("key"), Value.of("v".repeat(500))));
        }
        apply(new Compact(database.store().revision()));
        database.commit(new Position(3002, RandomLog.TERM));
        long before = engine().diskBytes();

        while (database.maintain()) {}
        restart(Integer.MAX_VALUE);

        assertThat(engine().diskBytes()).isLessThan(before / 100);
        assertThat(database.position().index()).isEqualTo(3002);
    }

    private void apply(Command command) {
        database.applyWithoutResult(1, Commands.encode(command, Long.MAX_VALUE));
    }

    @Test
    void writesNothingWhileIdleWithoutGarbage() {
        log.apply(database, 50);
        while (database.maintain()) {}
        int batches = directory.memory.unflushedBatches();

        assertThat(database.maintain()).isFalse();

        assertThat(directory.memory.unflushedBatches()).isEqualTo(batches);
    }

    @ParameterizedTest
    @CsvSource({"true,0", "true,2", "true,50", "false,0", "false,2", "false,50"})
    void restoresEitherKindOfSnapshotInAnyStateAndKeepsItsOwnRecords(
            boolean checkpoint, int applied) {
        database.setRecord("owner", Bytes.utf8("mine"));
        log.apply(database, applied);

        restore(snapshotOfPeer(checkpoint, 200), 2);
        database.commit(new Position(200, RandomLog.TERM));

        assertThat(database.durableIndex()).isEqualTo(200);
        assertThat(directory.openCount()).isEqualTo(1);
        restart(0);
        assertHasStateAt(200);
        assertThat(database.records()).isEqualTo(Map.of("owner", Bytes.utf8("mine")));
        database.clusterVersionRaised(2);
        log.apply(database, 250);
        assertHasStateAt(250);
    }

    @Test
    void restoresSnapshotOfClusterVersion1() {
        restore(log.stateAt(RAISE - 1), 1);
        database.commit(new Position(RAISE - 1, RandomLog.TERM));
        assertHasStateAt(RAISE - 1);
        log.apply(database, RAISE + 20);
        assertHasStateAt(RAISE + 20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void crashBeforeTheCommitOfARestoreKeepsTheOldEngine(boolean checkpoint) {
        log.apply(database, 50);

        restore(snapshotOfPeer(checkpoint, 200), 2);
        restart(0);

        assertHasStateAt(50);
    }

    @Test
    void oldEngineStaysOpenUntilItsLastReaderIsDone() {
        log.apply(database, 50);
        try (Pin pin = database.store().pin()) {
            Result.RangeResult before = pin.range(Range.of(KeyRange.ALL));

            restore(snapshotOfPeer(true, 200), 2);
            database.commit(new Position(200, RandomLog.TERM));

            assertThat(pin.range(Range.of(KeyRange.ALL))).isEqualTo(before);
            assertThat(directory.openCount()).isEqualTo(2);
        }
        assertThat(directory.openCount()).as("a reader closes no engine").isEqualTo(2);
        database.maintain();
        assertThat(directory.openCount()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void abandonedOrTruncatedRestoreLeavesNothingBehind(boolean checkpoint) {
        log.apply(database, 50);
        Bytes snapshot = snapshotOfPeer(checkpoint, 200);
        Bytes half = snapshot.slice(0, snapshot.size() / 2);

        database.restorer(2).take(half);
        assertThat(directory.openCount()).isEqualTo(2);
        assertThatThrownBy(() -> restore(half, 2)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> restore(half.slice(0, 2), 2))
                .isInstanceOf(IllegalArgumentException.class);

        assertThat(directory.openCount()).isEqualTo(1);
        assertHasStateAt(50);
    }

    @Test
    void checkpointCanBeReadAtAnyOffsetAfterMoreCommands() {
        log.apply(database, 50);
        SeekableImage image = (SeekableImage) database.snapshotForFollower();
        Bytes whole = bytes(database.snapshotForFollower());
        log.apply(database, 100);

        try (image) {
            assertThat(image.size()).isEqualTo(whole.size());
            for (int offset = 0; offset < 10; offset++) {
                assertThat(image.read(offset, 3)).isEqualTo(whole.slice(offset, offset + 3));
            }
            assertThat(image.read(0, whole.size())).isEqualTo(whole);
        }
    }

    @Test
    void reportsTheCorruptionThatAnotherThreadMet() {
        log.apply(database, 50);
        while (database.maintain()) {}

        directory.memory.corrupt("000012.sst");
        while (database.maintain()) {}

        assertThat(database.damage()).contains("000012.sst");
    }

    @Test
    void engineWithoutPositionIsCorruptAndTheDatabaseWorksOnceItIsSetAside() {
        log.apply(database, 50);
        WriteBatch damage = new WriteBatch();
        damage.delete(Table.METADATA, new byte[] {'p'});
        engine().write(damage);
        directory.memory.crash(Integer.MAX_VALUE);
        database = new DurableDatabase(directory, 1 << 16);

        assertThatThrownBy(database::open)
                .isInstanceOfSatisfying(
                        EngineException.class,
                        failure -> assertThat(failure.isCorruption()).isTrue());

        String _ = directory.setAside();
        assertThat(database.open()).isEqualTo(Position.NONE);
        log.apply(database, 60);
        assertHasStateAt(60);
    }

    @Test
    void needsMaintenanceWhileGarbageWaitsForAPin() {
        database.clusterVersionRaised(2);
        apply(Put.of(Key.of("key"), Value.EMPTY));
        database.commit(new Position(1, RandomLog.TERM));
        try (var _ = database.store().pin()) {
            apply(Put.of(Key.of("key"), Value.EMPTY));
            apply(new Compact(3));
            database.commit(new Position(3, RandomLog.TERM));
            while (database.maintain()) {}
            assertThat(database.needsMaintenance()).isTrue();
        }
        while (database.maintain()) {}
        assertThat(database.needsMaintenance()).isFalse();
    }
}

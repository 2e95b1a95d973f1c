package io.jangada.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Event;
import io.jangada.kv.EventOrder;
import io.jangada.kv.Histories;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.kv.watch.Watcher;
import io.jangada.kv.watch.Watches;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Tests that the events within a revision have one order on all members. */
class EventOrderTest {
    private final Database database = new Database();

    /** Writes one revision. A key that starts with a minus sign is deleted. */
    private static void write(Database target, String... keys) {
        List<Operation> operations = new ArrayList<>();
        for (String key : keys) {
            operations.add(
                    key.startsWith("-")
                            ? new DeleteRange(KeyRange.of(Key.of(key.substring(1))), false)
                            : Put.of(Key.of(key), Value.of("v")));
        }
        apply(target, new Txn(List.of(), operations, List.of()));
    }

    private static void apply(Database target, Command command) {
        target.applyWithoutResult(1, Commands.encode(command, Long.MAX_VALUE));
    }

    private static List<Bytes> pieces(Image snapshot) {
        List<Bytes> pieces = new ArrayList<>();
        try (snapshot) {
            for (Bytes piece = snapshot.next(); piece != null; piece = snapshot.next()) {
                pieces.add(piece);
            }
        }
        return pieces;
    }

    private static Database restore(Image snapshot) {
        Database restored = new Database();
        Loader restorer = restored.restorer();
        pieces(snapshot).forEach(restorer::take);
        restorer.end();
        return restored;
    }

    private static int clusterVersionOfSnapshot(Database source) {
        Inspection inspection = new Inspection();
        pieces(source.snapshot()).forEach(inspection::take);
        inspection.end();
        return inspection.clusterVersion();
    }

    /** The keys of all events that a new watcher receives. */
    private static List<String> watch(Database source) {
        List<String> keys = new ArrayList<>();
        Watches watches = new Watches(source::store);
        watches.add(
                new Watcher(
                        KeyRange.ALL,
                        Math.max(1, source.store().compactRevision()),
                        new Watcher.Listener() {
                            @Override
                            public boolean events(List<Event> events, long revision) {
                                events.forEach(event -> keys.add(event.kv().key().toString()));
                                return true;
                            }

                            @Override
                            public void compacted(long compactRevision) {
                                throw new AssertionError("compacted at " + compactRevision);
                            }
                        }));
        while (watches.doWork()) {}
        return keys;
    }

    @Test
    void snapshotKeepsWriteOrderFromClusterVersion2() {
        database.clusterVersionRaised(2);
        write(database, "c", "a", "b");
        write(database, "d", "-a");

        Database restored = restore(database.snapshot());
        restored.clusterVersionRaised(2);

        assertThat(watch(database)).containsExactly("c", "a", "b", "d", "a");
        assertThat(watch(restored)).isEqualTo(watch(database));
        assertThat(pieces(restored.snapshot())).isEqualTo(pieces(database.snapshot()));
        assertThat(clusterVersionOfSnapshot(database)).isEqualTo(2);
    }

    @Test
    void snapshotHasReleasedFormatAtClusterVersion1() {
        database.clusterVersionRaised(1);
        write(database, "b", "a");

        assertThat(clusterVersionOfSnapshot(database)).isEqualTo(1);
        assertThat(watch(database)).containsExactly("a", "b");
    }

    @Test
    void restoredMemberAgreesBeforeAndAfterTheVersionIsRaised() {
        write(database, "b", "a");
        Database restored = restore(database.snapshot());
        assertThat(watch(restored)).isEqualTo(watch(database));

        for (Database member : List.of(database, restored)) {
            member.clusterVersionRaised(2);
            write(member, "d", "c");
            assertThat(watch(member)).containsExactly("a", "b", "d", "c");
        }
        assertThat(pieces(restored.snapshot())).isEqualTo(pieces(database.snapshot()));
    }

    @Test
    void keepsOrderAtCompactRevisionEvenOfKeyThatWasWrittenTwice() {
        database.clusterVersionRaised(2);
        write(database, "z", "y");
        write(database, "c", "a", "c", "b");
        write(database, "e", "d", "e");
        apply(database, new Compact(3));

        assertThat(watch(restore(database.snapshot())))
                .containsExactly("a", "c", "b", "e", "d", "e");
    }

    @Test
    void restoresRandomOrdersThatFillSeveralPieces() {
        database.clusterVersionRaised(2);
        Random random = new Random(1);
        List<String> keys = new ArrayList<>();
        while (keys.size() < 1000) {
            keys.add("k" + keys.size());
        }
        for (int revision = 0; revision < 300; revision++) {
            Collections.shuffle(keys, random);
            write(database, keys.toArray(String[]::new));
        }

        assertThat(watch(restore(database.snapshot()))).isEqualTo(watch(database));
    }

    @Test
    void orderOfALargeDeletionTakesAFewBytes() {
        database.clusterVersionRaised(2);
        for (int i = 0; i < 5_000; i++) {
            write(database, "k" + i);
        }
        apply(
                database,
                new Txn(
                        List.of(),
                        List.of(
                                Put.of(Key.of("z"), Value.of("v")),
                                new DeleteRange(KeyRange.of(Key.of("k3")), false),
                                new DeleteRange(KeyRange.prefix(Key.of("k")), false)),
                        List.of()));

        int firstRecordBytes = pieces(database.snapshot()).getFirst().buffer().getInt();
        assertThat(firstRecordBytes).isLessThan(32);
        assertThat(clusterVersionOfSnapshot(database)).isEqualTo(2);
        assertThat(watch(restore(database.snapshot()))).isEqualTo(watch(database));
    }

    @Test
    void rejectsRunsThatAreInvalidOrNotCanonical() {
        readRuns(1, 4_096, 0, 1);
        assertThatThrownBy(() -> readRuns(1, 4_095, 0, 1)).hasMessageContaining("canonical");
        assertThatThrownBy(() -> readRuns(1, 9, 10, 5_000, 0, 1)).hasMessageContaining("canonical");
        assertThatThrownBy(() -> readRuns(1, 5_000, 0, 2)).hasMessageContaining("permutation");
        assertThatThrownBy(() -> readRuns(1, 5_000, 0, 1, 5_001, 0))
                .hasMessageContaining("permutation");
        assertThatThrownBy(() -> readRuns(1, 1L << 40, 0, 1)).hasMessageContaining("permutation");

        EventOrder huge =
                new EventOrder(
                        2, List.of(new EventOrder.Run(1, 2_000_000_000), new EventOrder.Run(0, 1)));
        assertThatThrownBy(() -> assemble(-1, huge)).hasMessageContaining("events, expected 3");
    }

    /** Reads a record with the first rank and the length of each run. */
    private static void readRuns(long... numbers) {
        FieldEncoder to = new FieldEncoder();
        int start = to.beginRecord();
        to.oneByte(StoreSnapshotWriter.EVENT_ORDER_RUNS);
        to.signed(2);
        to.unsigned(numbers.length / 2);
        for (long number : numbers) {
            to.unsigned(number);
        }
        to.endRecord(start);
        new Inspection().take(to.bytes());
    }

    @Test
    void bumpedSnapshotDropsOrdersWithTheHistory() {
        database.clusterVersionRaised(2);
        write(database, "b", "a");

        Database bumped = restore(CompactedImage.bumped(database.snapshot(), 10, 7));

        assertThat(bumped.store().keys()).isEqualTo(2);
        assertThat(watch(bumped)).isEmpty();
    }

    @Test
    void rejectsOrdersThatNoStoreProduces() {
        assertThatThrownBy(() -> EventOrder.ofRanks(2, List.of(1, 1)))
                .hasMessageContaining("permutation");
        assertThatThrownBy(() -> EventOrder.ofRanks(2, List.of(2, 0)))
                .hasMessageContaining("permutation");
        assertThatThrownBy(() -> EventOrder.ofRanks(2, List.of(0, 1)))
                .hasMessageContaining("key order");
        assertThatThrownBy(() -> assemble(-1, EventOrder.ofRanks(2, List.of(1, 0))))
                .hasMessageContaining("has 2 events, expected 3");
        assertThatThrownBy(() -> assemble(-1, EventOrder.ofRanks(2, List.of(2, 1, 0))))
                .hasMessageContaining("two versions of one key");
        assertThatThrownBy(() -> assemble(2, EventOrder.ofRanks(1, List.of(1, 0))))
                .hasMessageContaining("compacted");
        EventOrder valid = EventOrder.ofRanks(2, List.of(2, 0, 1));
        assertThatThrownBy(() -> assemble(-1, valid, valid)).hasMessageContaining("out of order");
    }

    /** Restores a store whose revision 2 wrote key a twice and key b once. */
    private static void assemble(long compactRevision, EventOrder... orders) {
        StoreBuilder builder = new StoreBuilder(new MemoryEngineDirectory().create(), 0);
        List.of(orders).forEach(builder::add);
        builder.start(new StoreSnapshotHeader(2, compactRevision, false, 0, 0, 0, Histories.NONE));
        builder.add(new KeyValue(Key.of("a"), 2, 2, 1, Value.EMPTY, 0));
        builder.add(new KeyValue(Key.of("a"), 2, 2, 2, Value.EMPTY, 0));
        builder.add(new KeyValue(Key.of("b"), 2, 2, 1, Value.EMPTY, 0));
        builder.end();
    }
}

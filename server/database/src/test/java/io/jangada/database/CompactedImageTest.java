package io.jangada.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.internal.snapshot.StoreSnapshotWriter;
import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.Fork;
import io.jangada.kv.History;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.store.Store;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tests bumping the revision of a snapshot, which also compacts it at the new revision. */
class CompactedImageTest {
    private static final long QUOTA = 1 << 20;

    private final Database database = new Database();
    private long index;

    private void apply(Command command) {
        database.apply(++index, Commands.encode(command, QUOTA));
    }

    private void put(String key, String value) {
        apply(Put.of(Key.of(key), Value.of(value)));
    }

    private static Database loaded(Image image) {
        Database other = new Database();
        Loader loader = other.restorer();
        try (image) {
            for (Bytes piece = image.next(); piece != null; piece = image.next()) {
                loader.take(piece);
            }
        }
        loader.end();
        return other;
    }

    private static List<Bytes> pieces(Image image) {
        List<Bytes> pieces = new ArrayList<>();
        try (image) {
            for (Bytes piece = image.next(); piece != null; piece = image.next()) {
                pieces.add(piece);
            }
        }
        return pieces;
    }

    private static Result all(Store store, long revision) {
        return store.range(Range.of(KeyRange.from(Key.EMPTY)).at(revision));
    }

    private void writeSampleData() {
        put("a", "1");
        put("a", "2");
        put("b", "1");
        apply(new DeleteRange(KeyRange.of(Key.of("b")), false));
        put("c", "1");
        apply(new DeleteRange(KeyRange.of(Key.of("c")), false));
        put("c", "2");
    }

    @Test
    void keepsNewestVersionsAndCompactsTheRest() {
        writeSampleData();
        Store before = database.store();
        Store raised = loaded(CompactedImage.bumped(database.snapshot(), 1000, 7)).store();

        assertThat(before.revision()).isEqualTo(8);
        assertThat(raised.revision()).isEqualTo(1008);
        assertThat(raised.compactRevision()).isEqualTo(1008);
        assertThat(((Result.RangeResult) all(raised, 0)).kvs())
                .isEqualTo(((Result.RangeResult) all(before, 0)).kvs())
                .hasSize(2);
        assertThat(all(raised, 1008)).isInstanceOf(Result.RangeResult.class);
        assertThat(all(raised, 1007)).isEqualTo(Refusal.COMPACTED);
        assertThat(all(raised, 1009)).isEqualTo(Refusal.FUTURE_REVISION);
    }

    @Test
    void bumpRecordsItsGapOnlyIfAsked() {
        writeSampleData();

        assertThat(
                        loaded(CompactedImage.bumped(database.snapshot(), 10, 7))
                                .store()
                                .histories()
                                .all())
                .containsExactly(new History(7, 0, 7, 8, 18, History.Cause.RESTORED, 0));
        assertThat(
                        loaded(CompactedImage.bumped(database.snapshot(), 10, 0))
                                .store()
                                .histories()
                                .all())
                .isEmpty();
    }

    private void lift(long id) {
        long timeMillis = 1_800_000_000_000L + id * 86_400_000;
        apply(new Fork(id, id, History.Cause.FORCED, timeMillis, Fork.Jump.MICROSECONDS, 0));
    }

    private static List<KeyValue> keysOf(Database database) {
        return ((Result.RangeResult) all(database.store(), 0)).kvs();
    }

    private static List<Long> revisionsOf(Database database) {
        return keysOf(database).stream()
                .flatMap(kv -> Stream.of(kv.createRevision(), kv.modRevision()))
                .toList();
    }

    private static List<Integer> ranksOfRevisions(Database database) {
        List<Long> sorted = revisionsOf(database).stream().sorted().toList();
        return revisionsOf(database).stream().map(sorted::indexOf).toList();
    }

    /** Also checks what every lowering keeps. */
    private static Database lowered(Database lifted, long historyId) {
        Database lowered =
                loaded(
                        new RevisionLowering(
                                        lifted.snapshot(), lifted.store().histories(), historyId)
                                .apply(lifted.snapshot()));

        assertThat(lowered.store().revision()).isLessThan(11_000_000_000_000L);
        assertThat(keysOf(lowered))
                .map(kv -> List.of(kv.key(), kv.value(), kv.version(), kv.lease()))
                .isEqualTo(
                        keysOf(lifted).stream()
                                .map(kv -> List.of(kv.key(), kv.value(), kv.version(), kv.lease()))
                                .toList());
        assertThat(ranksOfRevisions(lowered)).isEqualTo(ranksOfRevisions(lifted));
        assertThat(lowered.store().leases()).isEqualTo(lifted.store().leases());
        assertThat(lowered.auth().state()).isEqualTo(lifted.auth().state());
        return lowered;
    }

    @Test
    void loweringKeepsEarlierRevisionsAndTheirGap() {
        writeSampleData();
        lift(1);
        apply(new LeaseGrant(5, 60));
        apply(new Put(Key.of("lock"), Value.of("x"), 5, false, false, false));
        database.apply(++index, Commands.encode(new AuthCommand.AddUser("ana", "hash")));
        lift(2);
        put("a", "3");
        put("d", "1");

        Database lowered = lowered(database, 7);

        assertThat(keysOf(lowered).get(1)).isEqualTo(keysOf(database).get(1));
        assertThat(lowered.store().histories().gapAt(9)).isNotNull();
        assertThat(lowered.store().leasedKeys(5)).containsExactly(Key.of("lock"));
        assertThat(revisionsOf(lowered(database, 7_000_000_000L)))
                .as("the revisions of another backup")
                .filteredOn(revision -> revision > 8)
                .isNotEmpty()
                .doesNotContainAnyElementsOf(revisionsOf(lowered));
    }

    @Test
    void lowersAStoreThatNoLongerKnowsItsFirstJump() {
        for (int id = 1; id <= 70; id++) {
            put("k" + id, "");
            lift(id);
        }

        assertThat(lowered(database, 7).store().histories().all()).hasSize(1);
    }

    @Test
    void lowersAStoreThatABumpHasLifted() {
        writeSampleData();
        Database bumped = loaded(CompactedImage.bumped(database.snapshot(), 1L << 60, 0));
        bumped.apply(1, Commands.encode(Put.of(Key.of("a"), Value.of("3")), QUOTA));

        assertThat(lowered(bumped, 7).store().keys()).isEqualTo(2);
    }

    /** A lagging member may be sent a snapshot of the bumped store at any time. */
    @Test
    void bumpedStoreAcceptsWritesAndCanBeSnapshotted() {
        writeSampleData();
        Database raised = loaded(CompactedImage.bumped(database.snapshot(), 5, 7));
        raised.apply(1, Commands.encode(Put.of(Key.of("d"), Value.of("1")), QUOTA));
        assertThat(raised.store().revision()).isEqualTo(14);
        Database again = loaded(raised.snapshot());
        assertThat(pieces(again.snapshot())).isEqualTo(pieces(raised.snapshot()));
        for (Database each : List.of(raised, again)) {
            each.apply(2, Commands.encode(new DeleteRange(KeyRange.of(Key.of("a")), false), QUOTA));
            each.apply(3, Commands.encode(new Compact(15), QUOTA));
        }
        assertThat(again.store().bytes()).isEqualTo(raised.store().bytes());
        assertThat(pieces(again.snapshot())).isEqualTo(pieces(raised.snapshot()));
    }

    @Test
    void bumpsEmptyStore() {
        Database raised = loaded(CompactedImage.bumped(database.snapshot(), 1, 7));
        assertThat(raised.store().revision()).isEqualTo(2);
        raised.apply(1, Commands.encode(Put.of(Key.of("d"), Value.of("1")), QUOTA));
        assertThat(raised.store().revision()).isEqualTo(3);
        assertThat(loaded(raised.snapshot()).store().revision()).isEqualTo(3);
    }

    @Test
    void streamsLargeValuesInBoundedPieces() {
        for (int i = 0; i < 8; i++) {
            put("k" + i, "v".repeat(200_000 + i));
        }
        List<Bytes> pieces = pieces(CompactedImage.bumped(database.snapshot(), 1, 7));
        assertThat(pieces).hasSizeGreaterThan(1);
        assertThat(pieces)
                .allSatisfy(piece ->
                        assertThat(piece.size())
                                .isLessThan(2 * StoreSnapshotWriter.PIECE_BYTES_MAX));
        assertThat(
                        all(loaded(CompactedImage.bumped(database.snapshot(), 1, 7)).store(), 0)
                                .toString())
                .isNotEmpty();
    }

    @Test
    void rejectsInvalidBumpAndTruncatedSource() {
        assertThatThrownBy(() -> CompactedImage.bumped(database.snapshot(), 0, 7))
                .hasMessage("the revision bump must be positive, was 0");
        assertThatThrownBy(
                        () -> CompactedImage.bumped(database.snapshot(), Long.MAX_VALUE, 7).next())
                .hasMessage(
                        "revision 1 cannot be bumped by 9223372036854775807: the result is too"
                                + " large");
        Image cut = Image.of(pieces(database.snapshot()).getFirst().slice(0, 6));
        assertThatThrownBy(() -> CompactedImage.bumped(cut, 1, 7).next())
                .hasMessage("malformed snapshot: unexpected end of input");
    }

    @Test
    void inspectionReportsRevisionsAndKeyCount() {
        writeSampleData();
        StoreImage image = database.snapshot();
        StoreImage again = image.reopen();
        Inspection inspection = new Inspection();
        pieces(again).forEach(inspection::take);
        inspection.end();
        assertThat(inspection.revision()).isEqualTo(8).isEqualTo(image.revision());
        assertThat(inspection.compactRevision()).isEqualTo(-1).isEqualTo(image.compactRevision());
        assertThat(inspection.keys()).isEqualTo(2).isEqualTo(again.keys());
        assertThat(pieces(image)).isEqualTo(pieces(database.snapshot()));
    }
}

package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.Fork.Jump;
import io.jangada.kv.Histories.Relation;
import io.jangada.kv.History.Cause;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshot;
import io.jangada.kv.store.StoreSnapshotHeader;
import io.jangada.kv.watch.Watcher;
import io.jangada.kv.watch.Watches;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

class ForkTest {

    private static final long NOW = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();

    /** 100,000 for each second from 2020 to {@link #NOW}. */
    private static final long CLOCK = 31_561_920_000_000L;

    private static final long TEN_TO_THE_14 = 100_000_000_000_000L;
    private static final Key KEY = Key.copyOf(StandardCharsets.UTF_8.encode("k"));

    /** Has the revisions 2 to 4. */
    private final Store store = storeWith(3);

    private static Store storeWith(int puts) {
        Store store = Store.inMemory();
        for (int i = 0; i < puts; i++) {
            put(store);
        }
        return store;
    }

    private static long put(Store store) {
        store.apply(new Put(KEY, Value.EMPTY, 0, false, false, false), Long.MAX_VALUE);
        return store.revision();
    }

    private static long fork(Store store, long id, long timeMillis) {
        return apply(store, new Fork(id, id, Cause.RESTORED, timeMillis, Jump.SHORT, 0));
    }

    private static long apply(Store store, Command command) {
        store.apply(command, Long.MAX_VALUE);
        return store.revision();
    }

    private static Result read(Store store, long revision) {
        return store.range(Range.of(KeyRange.ALL).at(revision));
    }

    /** Notes the revisions of its events, and a cancellation as the negative compact revision. */
    private static final class Recorder implements Watcher.Listener {
        final List<Long> seen = new ArrayList<>();

        @Override
        public boolean events(List<Event> events, long revision) {
            events.forEach(event -> seen.add(event.kv().modRevision()));
            return true;
        }

        @Override
        public void compacted(long compactRevision) {
            seen.add(-compactRevision);
        }
    }

    private static List<Long> watch(Watches watches, long from) {
        Recorder recorder = new Recorder();
        watches.add(new Watcher(KeyRange.ALL, from, recorder));
        while (watches.doWork()) {}
        return recorder.seen;
    }

    private static List<Long> watch(Store store, long from) {
        return watch(new Watches(() -> store), from);
    }

    private static Store restore(Store original, Histories histories) {
        try (StoreSnapshot snapshot = original.snapshot()) {
            StoreBuilder builder = new StoreBuilder(new MemoryEngineDirectory().create(), 1 << 20);
            builder.start(
                    new StoreSnapshotHeader(
                            snapshot.revision(),
                            snapshot.compactRevision(),
                            false,
                            0,
                            0,
                            0,
                            histories));
            for (KeyValue version = snapshot.next(); version != null; version = snapshot.next()) {
                builder.add(version);
            }
            return builder.end();
        }
    }

    @Test
    void pastStaysReadableAndGapIsCompacted() {
        long first = fork(store, 1, NOW);

        assertThat(first).isEqualTo(CLOCK);
        assertThat(put(store)).isEqualTo(first + 1);
        assertThat(List.of(read(store, 2), read(store, 4), read(store, first)))
                .allMatch(Result.RangeResult.class::isInstance);
        assertThat(List.of(read(store, 5), read(store, first - 1))).containsOnly(Refusal.COMPACTED);
        assertThat(store.pin(5)).isNull();
        assertThat(read(store, first + 2)).isEqualTo(Refusal.FUTURE_REVISION);
    }

    @Test
    void watchGoesOnOnlyIfItHasSeenNothingBeyondTheFork() {
        long first = fork(store, 1, NOW);
        long next = put(store);

        assertThat(watch(store, 4)).containsExactly(4L, next);
        assertThat(watch(store, 5)).containsExactly(next);
        assertThat(watch(store, 6)).containsExactly(-first);
        assertThat(watch(store, first - 1)).containsExactly(-first);
        assertThat(watch(store, first)).containsExactly(next);
    }

    @Test
    void openWatchesCrossTheFork() {
        Watches watches = new Watches(() -> store);
        List<Long> current = watch(watches, 5);
        List<Long> ahead = watch(watches, 9);

        long first = fork(store, 1, NOW);
        long next = put(store);
        while (watches.doWork()) {}

        assertThat(current).containsExactly(next);
        assertThat(ahead).containsExactly(-first);
    }

    @Test
    void watchFromLaterSiblingIsCancelledAndOrdinaryFutureWatchWaits() {
        long sibling = fork(storeWith(3), 2, NOW + 5_000);

        assertThat(watch(store, sibling + 1)).containsExactly(-4L);
        assertThat(watch(store, 1_000_000_000)).isEmpty();
        long first = fork(store, 1, NOW);
        assertThat(watch(store, sibling + 1)).containsExactly(-first);
    }

    @Test
    void siblingsWithinASecondKnowEachOthersRevisionsAsLost() {
        Store later = storeWith(3);
        long first = fork(store, 1, NOW);
        long laterFirst = fork(later, 2, NOW + 20);

        assertThat(watch(store, put(later) + 1)).containsExactly(-first);
        assertThat(watch(later, put(store) + 1)).containsExactly(-laterFirst);
    }

    /** 1970, 2021, 2030, just before and after the last clock that counts, 2051, and 5107. */
    @ParameterizedTest
    @ValueSource(
            longs = {
                0,
                1_609_459_200_000L,
                1_893_456_000_000L,
                2_477_836_799_999L,
                2_477_836_800_000L,
                2_577_836_799_999L,
                99_000_000_000_000L
            })
    void thousandForksStayShortAndRecognizableWhateverTheClock(long timeMillis) {
        Random random = new Random(timeMillis);
        for (int i = 0; i < 1_000; i++) {
            long before = put(store);
            long first = fork(store, random.nextLong() | 1, timeMillis);

            assertThat(first).isLessThan(TEN_TO_THE_14);
            assertThat(Fork.isFromLaterJump(first, before)).isTrue();
        }
    }

    @Test
    void siblingsWithTheSameWrongTimeLieFarApart() {
        long first = fork(store, 0x1234_5678_9abc_def1L, 0);
        long other = fork(storeWith(3), 0x0fed_cba9_8765_4321L, 0);

        assertThat(Math.abs(first - other)).isGreaterThan(100_000_000);
    }

    @ParameterizedTest
    @ValueSource(longs = {60_000, 200_000, 1_000_000})
    void jumpPassesAParentThatWritesAboutAsFastAsTheClockOrFaster(long perSecond) {
        Histories parent = Histories.NONE.with(new History(1, 0, 1, 4, CLOCK, Cause.FORCED, NOW));
        long daySeconds = 86_400;
        long backup = CLOCK + 9 * daySeconds * perSecond;
        Fork restore = new Fork(2, 2, Cause.RESTORED, NOW + 10 * daySeconds * 1_000, Jump.SHORT, 0);

        assertThat(restore.firstRevision(backup, parent))
                .isBetween(backup + 9 * daySeconds * perSecond, TEN_TO_THE_14);
    }

    @Test
    void jumpInMicrosecondsKeepsTheResultsOfRelease080() {
        assertThat(
                        LongStream.of(NOW, 0, 99_000_000_000_000L)
                                .map(time ->
                                        new Fork(1, 1, Cause.RESTORED, time, Jump.MICROSECONDS, 0)
                                                .firstRevision(4, Histories.NONE)))
                .containsExactly(10 * CLOCK, 164_200_000_004L, 164_200_000_004L);
    }

    @Test
    void liftedHistoryGoesOnWithMicrosecondsAndIsLostToAShortSibling() {
        long lifted = apply(store, new Fork(1, 1, Cause.RESTORED, NOW, Jump.MICROSECONDS, 0));
        Store sibling = storeWith(3);
        long first = fork(sibling, 2, NOW + 1_000);

        assertThat(fork(store, 3, NOW + 1_000)).isEqualTo(lifted + 1_000_000);
        assertThat(watch(sibling, lifted + 1)).containsExactly(-first);
        assertThat(read(sibling, lifted)).isEqualTo(Refusal.FUTURE_REVISION);
    }

    @Test
    void gapKeepsRevisionsSmallUntilTheStoreHasJumpedByTheClock() {
        assertThat(apply(store, new Fork(1, 1, Cause.PROMOTED, NOW, Jump.GAP, 0)))
                .isEqualTo(1_000_004);
        assertThat(read(store, 5)).isEqualTo(Refusal.COMPACTED);
        assertThat(apply(store, new Fork(2, 2, Cause.PROMOTED, NOW, Jump.GAP, 0)))
                .isEqualTo(2_000_004);

        long jumped = fork(store, 3, NOW);
        assertThat(apply(store, new Fork(4, 4, Cause.PROMOTED, NOW + 1_000, Jump.GAP, 0)))
                .isEqualTo(jumped + 100_000);
    }

    @Test
    void clockBehindTheParentStillJumps() {
        long first = fork(store, 1, NOW);

        assertThat(fork(store, 2, NOW - 60_000)).isGreaterThanOrEqualTo(first + 1_000_000_000);
    }

    @Test
    void repeatedRequestAndSecondFoundingHaveNoEffect() {
        apply(store, new Fork(1, 0, Cause.FOUNDED, NOW, Jump.NONE, 0));
        apply(store, new Fork(2, 0, Cause.FOUNDED, NOW, Jump.NONE, 0));
        assertThat(store.revision()).isEqualTo(4);
        long first = apply(store, new Fork(3, 7, Cause.FORCED, NOW, Jump.SHORT, 0));
        apply(store, new Fork(4, 7, Cause.FORCED, NOW + 1_000, Jump.SHORT, 0));

        assertThat(store.histories().all())
                .containsExactly(
                        new History(1, 0, 0, 4, 4, Cause.FOUNDED, NOW),
                        new History(3, 1, 7, 4, first, Cause.FORCED, NOW));
    }

    @Test
    void oldestHistoryIsDroppedWithItsGap() {
        long first = fork(store, 1, NOW);
        for (int id = 2; id <= Histories.COUNT_MAX + 1; id++) {
            put(store);
            fork(store, id, NOW + 1_000L * id);
        }

        assertThat(store.histories().all()).hasSize(Histories.COUNT_MAX);
        assertThat(store.compactRevision()).isEqualTo(first);
        assertThat(watch(restore(store, store.histories()), first)).hasSize(Histories.COUNT_MAX);
    }

    @Test
    void uncommittedForkIsUndoneAndCommittedOneStays() {
        store.commit(new WriteBatch());
        fork(store, 1, NOW);
        store.writeCommits();
        Store reopened = Store.open(store.engine(), 1 << 20);
        assertThat(reopened.histories()).isEqualTo(Histories.NONE);
        assertThat(put(reopened)).isEqualTo(5);

        fork(reopened, 2, NOW + 1_000);
        long next = put(reopened);
        reopened.commit(new WriteBatch());

        Store again = Store.open(store.engine(), 1 << 20);
        assertThat(again.histories()).isEqualTo(reopened.histories());
        assertThat(watch(again, 5)).containsExactly(5L, next);
    }

    @Test
    void restoreRejectsGapThatNoHistoryNames() {
        fork(store, 1, NOW);

        assertThatThrownBy(() -> restore(store, Histories.NONE))
                .hasMessageContaining("a revision has no version");
    }

    @Test
    void randomForksAndCompactionsSurviveRestoreAndGarbageCollection() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            Store live = Store.inMemory();
            List<Long> written = new ArrayList<>();
            for (int step = 1; step <= 12; step++) {
                switch (random.nextInt(5)) {
                    case 0 ->
                            apply(
                                    live,
                                    new Fork(
                                            step,
                                            step,
                                            Cause.FORCED,
                                            NOW + step,
                                            List.of(Jump.values()).get(random.nextInt(3)),
                                            0));
                    case 1 ->
                            apply(
                                    live,
                                    new Compact(
                                            random.nextBoolean() || written.isEmpty()
                                                    ? live.revision() - random.nextInt(2)
                                                    : written.get(random.nextInt(written.size()))));
                    default -> written.add(put(live));
                }
                live.commit(new WriteBatch());
                live.collectGarbage(random.nextInt(4));
                Store copy = restore(live, live.histories());
                long from = Math.max(1, live.compactRevision());
                assertThat(copy.bytes()).isEqualTo(live.bytes());
                assertThat(watch(copy, from))
                        .as("seed %d", seed)
                        .isEqualTo(watch(live, from))
                        .isEqualTo(written.stream().filter(each -> each >= from).toList());
                live = random.nextBoolean() ? copy : live;
            }
        }
    }

    @Test
    void countsBackOverGaps() {
        long first = fork(store, 1, NOW);
        long next = put(store);

        assertThat(LongStream.range(0, 4).map(changes -> store.histories().before(next, changes)))
                .containsExactly(next, first, 3L, 2L);
    }

    @Test
    void relatesCopiesByTheirAncestors() {
        Histories root = Histories.NONE.with(new History(1, 0, 0, 1, 1, Cause.FOUNDED, NOW));
        Histories other = Histories.NONE.with(new History(2, 0, 0, 1, 1, Cause.FOUNDED, NOW));
        Histories left = root.with(new History(3, 1, 3, 5, 9, Cause.FORCED, NOW));
        Histories right = root.with(new History(4, 1, 4, 5, 9, Cause.RESTORED, NOW));
        Histories imported = Histories.NONE.with(new History(5, 0, 5, 5, 9, Cause.IMPORTED, NOW));

        assertThat(left.relationTo(Histories.decode(ByteBuffer.wrap(left.encode()))))
                .isEqualTo(Relation.SAME);
        assertThat(root.relationTo(left)).isEqualTo(Relation.ANCESTOR);
        assertThat(left.relationTo(root)).isEqualTo(Relation.DESCENDANT);
        assertThat(left.relationTo(right)).isEqualTo(Relation.SIBLING);
        assertThat(left.relationTo(other)).isEqualTo(Relation.UNRELATED);
        assertThat(left.relationTo(imported)).isEqualTo(Relation.UNKNOWN);
        assertThat(left.relationTo(Histories.NONE)).isEqualTo(Relation.UNKNOWN);
    }
}

package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.QUOTA;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Store;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Holds counts and pages to a copy of the keys at each revision. */
final class CountedIndexModelTest {
    /** From an index that merges its blocks all the time, to one with blocks of several keys. */
    private static final long[] CACHE_BYTES = {8_000, 60_000, 300_000, 1 << 20};

    @Test
    void matchesTheModel() {
        run(0, CACHE_BYTES.length);
    }

    @Test
    @Tag("long")
    void matchesTheModelOnManySeeds() {
        run(CACHE_BYTES.length, Integer.getInteger("jangada.indexSeeds", Sampling.count(16, 100)));
    }

    /** Each revision moves one key, so all have the same count. */
    @Test
    void countsWhileAnotherThreadWritesAndCollects() {
        Store store = Store.open(new MemoryEngineDirectory().create(), 30_000);
        int[] live = IntStream.range(0, 20).toArray();
        Arrays.stream(live).forEach(key -> store.apply(StoreFixtures.put("k" + key, "v"), QUOTA));
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> moveKeys(store, live));
        do {
            assertThat(StoreFixtures.read(store, Range.of(KeyRange.ALL).withCountOnly()).count())
                    .isEqualTo(live.length);
            assertThat(StoreFixtures.read(store, Range.of(KeyRange.ALL)).kvs())
                    .hasSize(live.length);
        } while (!writer.isDone());
        writer.join();
    }

    private static void moveKeys(Store store, int[] live) {
        Random random = new Random(1);
        for (int step = 0; step < 10_000; step++) {
            int moved = random.nextInt(live.length);
            DeleteRange delete = StoreFixtures.delete("k" + live[moved]);
            live[moved] = (live[moved] + live.length) % (3 * live.length);
            store.apply(
                    StoreFixtures.txn(delete, StoreFixtures.put("k" + live[moved], "v")), QUOTA);
            if (step % 10 == 0) {
                store.apply(new Compact(store.revision()), QUOTA);
                store.commitBuffered(new WriteBatch());
                store.collectGarbage(60);
            }
        }
    }

    private static void run(int from, int to) {
        for (int seed = from; seed < to; seed++) {
            try {
                new Scenario(seed).run();
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        }
    }

    private static final class Scenario {
        private static final int KEYS = 300;

        /** For each revision, the revision of each live key. */
        private final TreeMap<Long, TreeMap<Key, Long>> model = new TreeMap<>();

        private final Random random;
        private final long cacheBytes;
        private ObservedEngine engine = new ObservedEngine();
        private Store store;

        Scenario(int seed) {
            random = new Random(seed);
            cacheBytes = CACHE_BYTES[seed % CACHE_BYTES.length];
            store = Store.open(engine, cacheBytes);
            model.put(1L, new TreeMap<>());
        }

        void run() {
            for (int step = 0; step < 250; step++) {
                engine.afterScan = this::readDuringWrite;
                write();
                engine.afterScan = () -> {};
                maintain();
                engine.afterScan = this::writeDuringRead;
                listPages();
                engine.afterScan = () -> {};
                engine.calls.clear();
            }
        }

        private void writeDuringRead() {
            if (random.nextInt(25) == 0) {
                engine.afterScan = () -> {};
                write();
                listPages();
                store.commitBuffered(new WriteBatch());
                store.collectGarbage(random.nextInt(60));
            }
        }

        private void readDuringWrite() {
            if (random.nextInt(25) == 0) {
                engine.afterScan = () -> {};
                listPages();
            }
        }

        private static Key key(int number) {
            return Key.of("k" + (1000 + number) + "-".repeat(number % 3));
        }

        private KeyRange keyRange(int widthMax) {
            int start = random.nextInt(KEYS);
            return KeyRange.of(key(start), key(start + 1 + random.nextInt(widthMax)));
        }

        private Range range() {
            Range range =
                    Range.of(random.nextInt(3) == 0 ? KeyRange.ALL : keyRange(KEYS))
                            .limit(1 + random.nextInt(30));
            return switch (random.nextInt(5)) {
                case 0 -> range.withCountOnly();
                case 1 -> range.sort(new Range.Sort(Range.Order.DESCENDING, Range.Target.KEY));
                case 2 -> range.filter(new Range.Filter(readableRevision(), 0, 0, 0));
                default -> range;
            };
        }

        private long readableRevision() {
            long age = random.nextInt(random.nextBoolean() ? 3 : 60);
            return Math.max(Math.max(1, store.compactRevision()), store.revision() - age);
        }

        /** Applies a transaction that reads between its writes. */
        private void write() {
            TreeMap<Key, Long> keys = new TreeMap<>(model.get(store.revision()));
            List<Operation> operations = new ArrayList<>();
            List<Range> nextPages = new ArrayList<>();
            TreeMap<Integer, TreeMap<Key, Long>> readAt = new TreeMap<>();
            for (int i = 0, count = random.nextInt(14); i < count; i++) {
                switch (random.nextInt(14)) {
                    case 0 -> {
                        KeyRange keyRange = keyRange(random.nextInt(10) == 0 ? KEYS : 8);
                        keys.keySet().removeIf(keyRange::contains);
                        operations.add(DeleteRange.of(keyRange));
                    }
                    case 1, 2 -> {
                        long revision = random.nextInt(4) == 0 ? readableRevision() : 0;
                        readAt.put(i, revision == 0 ? new TreeMap<>(keys) : model.get(revision));
                        Range range = range().at(revision);
                        operations.add(range);
                        if (revision == 0) {
                            keys.keySet().stream()
                                    .filter(range.keyRange()::contains)
                                    .skip(range.limit() - 1)
                                    .findFirst()
                                    .ifPresent(last ->
                                            nextPages.add(
                                                    Range.of(
                                                                    KeyRange.of(
                                                                            last.successor(),
                                                                            range.keyRange().end()))
                                                            .limit(1)));
                        }
                    }
                    default -> {
                        Key key = key(random.nextInt(KEYS));
                        keys.put(key, store.revision() + 1);
                        operations.add(Put.of(key, Value.of("v")));
                    }
                }
            }
            var result =
                    (Result.TxnResult)
                            store.apply(new Txn(List.of(), operations, List.of()), QUOTA);
            model.put(store.revision(), keys);
            readAt.forEach((i, expected) ->
                    check((Range) operations.get(i), result.results().get(i), expected));
            engine.afterScan = () -> {};
            nextPages.forEach(page -> check(page, store.range(page), keys));
        }

        private void maintain() {
            switch (random.nextInt(80)) {
                case 0 -> {
                    engine.restart();
                    store = Store.open(engine, cacheBytes);
                }
                case 1 -> {
                    SnapshotContents contents = SnapshotContents.of(store);
                    engine = new ObservedEngine();
                    store = contents.restore(engine, cacheBytes);
                }
                case 2, 3, 4, 5 -> store.apply(new Compact(readableRevision()), QUOTA);
                default -> {
                    store.commitBuffered(new WriteBatch());
                    store.collectGarbage(random.nextInt(60));
                }
            }
        }

        private void listPages() {
            Range range = range().at(readableRevision());
            for (int page = 0; page < 4; page++) {
                Result.RangeResult result = StoreFixtures.read(store, range);
                check(range, result, Objects.requireNonNull(model.get(range.revision())));
                if (result.more() && range.sort().isByKey()) {
                    KeyRange rest =
                            KeyRange.of(
                                    result.kvs().getLast().key().successor(),
                                    range.keyRange().end());
                    range =
                            Range.of(rest)
                                    .limit(range.limit())
                                    .at(
                                            random.nextInt(4) == 0
                                                    ? readableRevision()
                                                    : range.revision());
                } else {
                    range = range().at(range.revision());
                }
            }
        }

        private static void check(Range range, Result result, NavigableMap<Key, Long> keys) {
            var ordered = range.sort().isByKey() ? keys : keys.descendingMap();
            var inRange =
                    ordered.entrySet().stream()
                            .filter(each -> range.keyRange().contains(each.getKey()))
                            .toList();
            var matches =
                    inRange.stream()
                            .filter(each ->
                                    !range.countOnly()
                                            && each.getValue() >= range.filter().minModRevision())
                            .toList();
            var actual = (Result.RangeResult) result;
            assertThat(actual.count()).as("%s", range).isEqualTo(inRange.size());
            assertThat(actual.more()).isEqualTo(matches.size() > range.limit());
            assertThat(
                            actual.kvs().stream()
                                    .map(pair -> pair.key() + "=" + pair.modRevision())
                                    .toList())
                    .isEqualTo(
                            matches.stream().limit(range.limit()).map(Object::toString).toList());
        }
    }
}

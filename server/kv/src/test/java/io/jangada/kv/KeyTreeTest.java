package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.KeyTree;
import io.jangada.kv.store.KeyTreePage;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

final class KeyTreeTest {
    private final ObservedEngine engine = new ObservedEngine();
    private Store store = Store.open(engine, 16 << 20);

    private KeyTree tree(KeyRange... visible) {
        return new KeyTree(store, Key.EMPTY, Key.of("/"), List.of(visible));
    }

    private void put(String key) {
        StoreFixtures.puts(store, key, "v");
    }

    private static List<KeyTreePage> steps(KeyTree tree, long revision) {
        List<KeyTreePage> steps = new ArrayList<>();
        long from = 0;
        for (Key next = Key.EMPTY; next != null; next = steps.getLast().next()) {
            steps.add(requireNonNull(tree.usage(KeyRange.from(next), revision, from)));
            from = steps.getLast().nextRevision();
            assertThat(steps).hasSizeLessThan(100);
        }
        return steps;
    }

    private static List<KeyTreePage.Entry> measure(KeyTree tree, long revision) {
        return steps(tree, revision).stream().flatMap(step -> step.entries().stream()).toList();
    }

    private static long bytes(List<KeyTreePage.Entry> entries) {
        return entries.stream().mapToLong(entry -> entry.liveBytes() + entry.historyBytes()).sum();
    }

    @Test
    void agreesWithRangesAndTheQuotaAtAnOlderRevision() {
        Random random = new Random(1);
        for (int round = 0; round < 10; round++) {
            long revision = store.revision();
            long bytes = store.bytes();
            for (int i = 0; i < 600; i++) {
                StringBuilder key = new StringBuilder();
                random.ints(1 + random.nextInt(4), 0, 4)
                        .forEach(at -> key.append("/0ab".charAt(at)));
                StoreFixtures.apply(
                        store,
                        i % 3 == 0
                                ? StoreFixtures.delete(key.toString())
                                : StoreFixtures.put(key.toString(), "v".repeat(i % 99)));
            }
            assertThat(bytes(measure(tree(KeyRange.ALL), revision))).isEqualTo(bytes);
            assertCounts(revision, KeyRange.ALL);
            assertCounts(
                    revision,
                    StoreFixtures.keyRange("/a", "a/0"),
                    StoreFixtures.singleKey("a/a"),
                    KeyRange.from(Key.of("a/b")));
            StoreFixtures.apply(store, new Compact(revision + 100));
            assertThat(tree(KeyRange.ALL).usage(KeyRange.ALL, revision, 0)).isNull();
            store.commit(new WriteBatch());
            store.collectGarbage(300);
        }
    }

    @Test
    void doesNotMeasureALostRevision() {
        put("a");
        StoreFixtures.apply(store, new Fork(1, 1, History.Cause.RESTORED, 0, Fork.Jump.SHORT, 0));

        assertThat(tree(KeyRange.ALL).usage(KeyRange.ALL, 2, 0)).isNotNull();
        assertThat(tree(KeyRange.ALL).usage(KeyRange.ALL, 3, 0)).isNull();
    }

    private void assertCounts(long revision, KeyRange... visible) {
        Map<String, Long> expected = new TreeMap<>();
        for (KeyRange keyRange : visible) {
            for (KeyValue pair : StoreFixtures.read(store, Range.of(keyRange).at(revision)).kvs()) {
                expected.merge(pair.key().toString().replaceFirst("/.*", "/"), 1L, Long::sum);
            }
        }
        Map<String, Long> listed = new TreeMap<>();
        for (Key next = Key.EMPTY; next != null; ) {
            KeyTreePage page =
                    requireNonNull(
                            tree(visible).list(KeyRange.from(next), revision, 3, () -> false));
            page.entries()
                    .forEach(entry ->
                            assertThat(listed.put(entry.name().toString(), entry.keys())).isNull());
            next = page.next();
        }
        Map<String, Long> measured = new TreeMap<>();
        measure(tree(visible), revision).stream()
                .filter(entry -> entry.keys() > 0)
                .forEach(entry -> measured.merge(entry.name().toString(), entry.keys(), Long::sum));
        assertThat(listed).isEqualTo(expected).isEqualTo(measured);
    }

    @Test
    void measuresOneLongHistoryInSteps() {
        for (int i = 0; i < 3000; i++) {
            put("hot");
            StoreFixtures.apply(store, StoreFixtures.delete("hot"));
            put("hot");
        }
        List<KeyTreePage.Entry> parts = measure(tree(KeyRange.ALL), 0);
        assertThat(parts).extracting(KeyTreePage.Entry::liveBytes).containsExactly(0L, 0L, 260L);
        assertThat(bytes(parts)).isEqualTo(store.bytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 20_000})
    void listCostsItsEntries(int keys) {
        for (int i = 0; i < keys; i++) {
            put(i % 4 + "/" + i);
        }
        store.commit(new WriteBatch());
        tree(KeyRange.ALL).list(KeyRange.ALL, 0, 0, () -> false);
        engine.recordsRead = 0;
        assertThat(
                        requireNonNull(tree(KeyRange.ALL).list(KeyRange.ALL, 0, 0, () -> false))
                                .entries())
                .hasSize(4)
                .allMatch(entry -> entry.keys() == keys / 4);
        assertThat(engine.recordsRead).isLessThan(4 * 256);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 1024})
    void endsAPageAtItsLimitsOrWhenCancelled(int keyBytes) {
        for (int i = 1000; i <= 2000; i++) {
            put(i + "x".repeat(keyBytes - 4));
        }
        KeyTree tree = tree(KeyRange.ALL);
        assertThat(
                        requireNonNull(tree.list(KeyRange.ALL, 0, Long.MAX_VALUE, () -> false))
                                .entries())
                .hasSize(keyBytes == 4 ? 1000 : 64)
                .hasSameSizeAs(steps(tree, 0).getFirst().entries());
        assertThat(requireNonNull(tree.list(KeyRange.ALL, 0, 0, () -> true)).entries()).isEmpty();
    }

    @Test
    void boundsAStepOverUncollectedKeys() {
        for (int i = 0; i < 5000; i++) {
            put("a/" + i);
        }
        StoreFixtures.apply(store, DeleteRange.of(KeyRange.ALL));
        put("b");
        StoreFixtures.apply(store, new Compact(store.revision()));
        assertThat(steps(tree(KeyRange.ALL), 0))
                .extracting(step -> step.entries().size())
                .containsExactly(0, 1);
    }
}

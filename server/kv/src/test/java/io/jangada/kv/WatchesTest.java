package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.collectAllGarbage;
import static io.jangada.kv.StoreFixtures.delete;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.singleKey;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshot;
import io.jangada.kv.watch.Watcher;
import io.jangada.kv.watch.Watches;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Tests that every watcher receives each of its events exactly once, in order. */
final class WatchesTest {
    private Store store = Store.inMemory();
    private final Watches watches = new Watches(() -> store);

    /** A store collects only what a committed compaction has discarded. */
    private Result apply(Store target, Command command) {
        Result result = StoreFixtures.apply(target, command);
        if (command instanceof Compact) {
            target.commit(new WriteBatch());
        }
        return result;
    }

    /** Records the events it receives, like {@code 3:a=1} or {@code 4:a-(1)}. */
    private final class RecordingListener implements Watcher.Listener {
        final Watcher watcher;
        final List<String> received = new ArrayList<>();
        final List<Integer> batches = new ArrayList<>();
        List<Event> last = List.of();
        boolean full;
        long compacted = -2;

        RecordingListener(KeyRange keyRange, long from) {
            this(keyRange, from, true);
        }

        RecordingListener(KeyRange keyRange, long from, boolean dispatchNow) {
            watcher = new Watcher(keyRange, from, this);
            watches.add(watcher);
            if (dispatchNow) {
                dispatchAll();
            }
        }

        @Override
        public boolean events(List<Event> events, long revision) {
            if (full) {
                return false;
            }
            assertThat(events).allMatch(each -> each.kv().modRevision() <= revision);
            events.forEach(each -> received.add(text(each.kv(), each.prev())));
            batches.add(events.size());
            last = events;
            return true;
        }

        @Override
        public void compacted(long compactRevision) {
            compacted = compactRevision;
        }
    }

    private static String text(KeyValue kv, @Nullable KeyValue prev) {
        String was = prev == null ? "" : "(" + prev.value() + ")";
        return kv.modRevision()
                + ":"
                + kv.key()
                + (kv.isTombstone() ? "-" : "=" + kv.value())
                + was;
    }

    private void dispatchAll() {
        while (watches.doWork()) {}
    }

    @Test
    void deliversEventsWithPreviousValues() {
        puts(store, "a", "0");
        RecordingListener listener = new RecordingListener(singleKey("a"), 3);
        puts(store, "a", "1");
        puts(store, "b", "1");
        dispatchAll();
        apply(store, delete("a"));
        puts(store, "a", "2");
        dispatchAll();
        assertThat(listener.received).containsExactly("3:a=1(0)", "5:a-(1)", "6:a=2");
        assertThat(listener.batches).containsExactly(1, 2);
    }

    @Test
    void watchFromCompactRevisionSeesNoCompactedPreviousValue() {
        puts(store, "k", "secret", "new", "newer");
        apply(store, new Compact(3));
        dispatchAll();
        assertThat(new RecordingListener(singleKey("k"), 3).received)
                .containsExactly("3:k=new", "4:k=newer(new)");
    }

    @Test
    void hidesCompactedVersionsWhileSyncedPassStillPinsThem() {
        // Without a synced watcher the pass would skip ahead.
        assertThat(new RecordingListener(singleKey("idle"), 2).received).isEmpty();
        for (int i = 0; i < 10_000; i++) {
            puts(store, "other", "");
        }
        puts(store, "k", "secret", "new");
        apply(store, new Compact(10_003));
        RecordingListener tooEarly = new RecordingListener(singleKey("k"), 10_002, false);
        assertThat(new RecordingListener(singleKey("k"), 10_003).received)
                .containsExactly("10003:k=new");
        assertThat(tooEarly.received).isEmpty();
        assertThat(tooEarly.compacted).isEqualTo(10_003);
    }

    @Test
    void deliversTransactionInOneBatchToMatchingWatchers() {
        RecordingListener all = new RecordingListener(KeyRange.ALL, 2);
        RecordingListener prefix = new RecordingListener(KeyRange.prefix(Key.of("a")), 2);
        RecordingListener range = new RecordingListener(KeyRange.of(Key.of("ab"), Key.of("c")), 2);
        apply(store, txn(put("b", "1"), put("a", "2"), put("abc", "3"), put("c", "4")));
        dispatchAll();
        assertThat(all.received).containsExactly("2:b=1", "2:a=2", "2:abc=3", "2:c=4");
        assertThat(prefix.received).containsExactly("2:a=2", "2:abc=3");
        assertThat(range.received).containsExactly("2:b=1", "2:abc=3");
        assertThat(all.batches).containsExactly(4);
    }

    @Test
    void watchFromPastReceivesHistoryFirst() {
        puts(store, "a", "1", "2", "3");
        RecordingListener listener = new RecordingListener(singleKey("a"), 3);
        puts(store, "a", "4");
        dispatchAll();
        assertThat(listener.received).containsExactly("3:a=2(1)", "4:a=3(2)", "5:a=4(3)");
    }

    @Test
    void watchFromFutureWaitsForItsRevision() {
        RecordingListener listener = new RecordingListener(singleKey("a"), 4);
        puts(store, "a", "1", "2", "3", "4");
        dispatchAll();
        assertThat(listener.received).containsExactly("4:a=3(2)", "5:a=4(3)");
    }

    @Test
    void deliversLongHistoryInBatches() {
        for (int i = 0; i < 5000; i++) {
            puts(store, i % 2 == 0 ? "a" : "b", "" + i);
        }
        RecordingListener listener = new RecordingListener(singleKey("a"), 2);
        assertThat(listener.received).hasSize(2500).startsWith("2:a=0", "4:a=2(0)");
        assertThat(listener.batches).hasSizeGreaterThan(4);
    }

    @Test
    void neverSplitsRevision() {
        RecordingListener live = new RecordingListener(KeyRange.ALL, 5002);
        for (int i = 0; i < 5000; i++) {
            puts(store, "k" + i, "");
        }
        dispatchAll();
        apply(store, DeleteRange.of(KeyRange.prefix(Key.of("k"))));
        dispatchAll();
        RecordingListener late = new RecordingListener(KeyRange.ALL, 5002);
        assertThat(live.batches).containsExactly(5000);
        assertThat(late.batches).containsExactly(5000);
    }

    /** A message that is too large for a client would end its watch. */
    @Test
    void limitsBatchesByBytes() {
        RecordingListener live = new RecordingListener(KeyRange.ALL, 2);
        for (int i = 0; i < 10; i++) {
            puts(store, "k" + i, "v".repeat(300_000));
        }
        dispatchAll();
        RecordingListener late = new RecordingListener(KeyRange.ALL, 2);
        assertThat(live.batches).containsExactly(4, 4, 2);
        assertThat(late.batches).containsExactly(4, 4, 2);
    }

    @Test
    void deliversCompactRevisionAndCancelsEarlierWatches() {
        puts(store, "a", "1", "2", "3");
        apply(store, delete("a"));
        apply(store, new Compact(5));
        collectAllGarbage(store);
        RecordingListener at = new RecordingListener(singleKey("a"), 5);
        RecordingListener before = new RecordingListener(singleKey("a"), 4);
        assertThat(at.received).singleElement().asString().startsWith("5:a-");
        assertThat(before.received).isEmpty();
        assertThat(before.compacted).isEqualTo(5);
        puts(store, "a", "4");
        dispatchAll();
        assertThat(at.received).hasSize(2);
        assertThat(before.received).isEmpty();
    }

    @Test
    void compactionDoesNotAffectSyncedWatcher() {
        RecordingListener listener = new RecordingListener(singleKey("a"), 2);
        puts(store, "a", "1", "2", "3");
        apply(store, new Compact(4));
        collectAllGarbage(store);
        dispatchAll();
        assertThat(listener.received).containsExactly("2:a=1", "3:a=2(1)", "4:a=3(2)");
    }

    @Test
    void pausedWatcherCatchesUpWithoutDelayingOthers() {
        RecordingListener slow = new RecordingListener(singleKey("a"), 2);
        RecordingListener quick = new RecordingListener(singleKey("a"), 2);
        slow.full = true;
        puts(store, "a", "1", "2");
        dispatchAll();
        puts(store, "a", "3");
        dispatchAll();
        assertThat(quick.received).hasSize(3);
        assertThat(slow.received).isEmpty();
        assertThat(watches.count()).isEqualTo(new Watches.Count(2, 1));
        slow.full = false;
        watches.resume(slow.watcher);
        watches.resume(slow.watcher);
        dispatchAll();
        puts(store, "a", "4");
        dispatchAll();
        assertThat(slow.received).isEqualTo(quick.received);
    }

    @Test
    void reportsProgressOnlyIfAllWatchersAreSynced() {
        RecordingListener first = new RecordingListener(singleKey("a"), 2);
        RecordingListener second = new RecordingListener(singleKey("b"), 2);
        List<Long> reported = new ArrayList<>();
        List<Watcher> both = List.of(first.watcher, second.watcher);
        puts(store, "b", "1");
        watches.progress(both, reported::add);
        dispatchAll();
        assertThat(reported).containsExactly(2L);
        second.full = true;
        puts(store, "b", "2");
        watches.progress(both, reported::add);
        dispatchAll();
        assertThat(reported).containsExactly(2L);
    }

    /** The client may have seen later revisions on another member. */
    @Test
    void reportsNoProgressBelowFutureStartRevision() {
        RecordingListener listener = new RecordingListener(singleKey("a"), 4);
        List<Long> reported = new ArrayList<>();
        puts(store, "b", "1");
        watches.progress(List.of(listener.watcher), reported::add);
        dispatchAll();
        assertThat(reported).isEmpty();
        puts(store, "b", "2");
        watches.progress(List.of(listener.watcher), reported::add);
        dispatchAll();
        assertThat(reported).containsExactly(3L);
    }

    /** Such a write wakes no dispatcher, because no watcher was synced when it was made. */
    @Test
    void firstWatcherReceivesWriteMadeDuringCatchUp() {
        puts(store, "a", "1");
        List<String> received = new ArrayList<>();
        Watcher.Listener writing =
                new Watcher.Listener() {
                    @Override
                    public boolean events(List<Event> events, long revision) {
                        if (received.isEmpty()) {
                            puts(store, "a", "2");
                        }
                        events.forEach(event -> received.add(event.kv().value().toString()));
                        return true;
                    }

                    @Override
                    public void compacted(long compactRevision) {}
                };
        watches.add(new Watcher(singleKey("a"), 2, writing));
        dispatchAll();
        assertThat(received).hasSize(2);
    }

    @Test
    void removedWatcherReceivesNothing() {
        RecordingListener listener = new RecordingListener(singleKey("a"), 2);
        assertThat(watches.isWatched()).isTrue();
        watches.remove(listener.watcher);
        watches.remove(listener.watcher);
        dispatchAll();
        assertThat(watches.count()).isEqualTo(new Watches.Count(0, 0));
        puts(store, "a", "1");
        dispatchAll();
        watches.resume(listener.watcher);
        dispatchAll();
        assertThat(listener.received).isEmpty();
        assertThat(watches.isWatched()).isFalse();
    }

    @Test
    void continuesOnRestoredStore() {
        RecordingListener listener = new RecordingListener(singleKey("a"), 2);
        puts(store, "a", "1", "2");
        dispatchAll();
        puts(store, "a", "3");
        store = restoredCopy(store);
        puts(store, "a", "4");
        dispatchAll();
        assertThat(listener.received).containsExactly("2:a=1", "3:a=2(1)", "4:a=3(2)", "5:a=4(3)");
        puts(store, "a", "5");
        apply(store, new Compact(6));
        collectAllGarbage(store);
        store = restoredCopy(store);
        dispatchAll();
        assertThat(listener.received).hasSize(5);
    }

    private Store restoredCopy(Store from) {
        try (StoreSnapshot snapshot = from.snapshot()) {
            StoreBuilder builder = StoreFixtures.builderOf(snapshot);
            for (KeyValue kv = snapshot.next(); kv != null; kv = snapshot.next()) {
                builder.add(kv);
            }
            return builder.end();
        }
    }

    @Test
    void deliversAllEventsWithConcurrentWriter() throws Exception {
        int puts = 10_000;
        RecordingListener listener = new RecordingListener(KeyRange.prefix(Key.of("k")), 2);
        Thread writer =
                Thread.ofPlatform()
                        .start(() -> {
                            for (int i = 0; i < puts; i++) {
                                apply(store, put("k" + i % 7, "" + i));
                                if (i % 100 == 99) {
                                    apply(store, new Compact(store.revision()));
                                }
                                store.collectGarbage(8);
                            }
                        });
        while (writer.isAlive()) {
            watches.doWork();
        }
        writer.join();
        dispatchAll();
        assertThat(listener.received).hasSize(puts);
        for (int i = 0; i < puts; i++) {
            assertThat(listener.received.get(i))
                    .isEqualTo(
                            (i + 2) + ":k" + i % 7 + "=" + i + (i < 7 ? "" : "(" + (i - 7) + ")"));
        }
    }

    /** Compares each watcher with one that stays synced on all keys. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void randomScheduleLosesAndDuplicatesNoEvent(long seed) {
        Random random = new Random(seed);
        List<RecordingListener> listeners = new ArrayList<>();
        List<Long> begins = new ArrayList<>();
        RecordingListener witness = new RecordingListener(KeyRange.ALL, 2);
        for (int step = 0; step < 1000; step++) {
            switch (random.nextInt(12)) {
                case 0 -> {
                    long from = Math.max(1, store.revision() + 1 - random.nextInt(50));
                    KeyRange keyRange = keyRange(random);
                    begins.add(from);
                    listeners.add(new RecordingListener(keyRange, from));
                }
                case 1 -> apply(store, new Compact(store.revision() - random.nextInt(20)));
                case 2 -> apply(store, DeleteRange.of(keyRange(random)));
                case 3 -> dispatchAll();
                case 4 ->
                        listeners.forEach(listener -> {
                            listener.full = random.nextInt(4) == 0;
                            watches.resume(listener.watcher);
                        });
                default -> puts(store, key(random), "" + step);
            }
            store.collectGarbage(random.nextInt(8));
            boolean _ = random.nextBoolean() && watches.doWork();
        }
        listeners.forEach(listener -> {
            listener.full = false;
            watches.resume(listener.watcher);
        });
        dispatchAll();
        for (int i = 0; i < listeners.size(); i++) {
            RecordingListener listener = listeners.get(i);
            long from = begins.get(i);
            List<String> expected =
                    witness.received.stream()
                            .filter(text -> isOf(text, listener.watcher.keyRange(), from))
                            .toList();
            List<String> received = keysOf(listener.received);
            if (listener.compacted == -2) {
                assertThat(received).isEqualTo(keysOf(expected));
            } else {
                assertThat(keysOf(expected).subList(0, received.size())).isEqualTo(received);
            }
        }
    }

    private static boolean isOf(String text, KeyRange keyRange, long from) {
        int end = Math.max(text.indexOf('='), text.indexOf('-'));
        String key = text.substring(text.indexOf(':') + 1, end);
        long revision = Long.parseLong(text.substring(0, text.indexOf(':')));
        return revision >= from && keyRange.contains(Key.of(key));
    }

    /** Drops the previous values, which may have been compacted for an unsynced watcher. */
    private static List<String> keysOf(List<String> received) {
        return received.stream()
                .map(text -> text.endsWith(")") ? text.substring(0, text.indexOf('(')) : text)
                .toList();
    }

    private static String key(Random random) {
        return "abc".substring(random.nextInt(3)) + random.nextInt(4);
    }

    private static KeyRange keyRange(Random random) {
        return switch (random.nextInt(4)) {
            case 0 -> singleKey(key(random));
            case 1 -> KeyRange.prefix(Key.of("abc".substring(random.nextInt(3))));
            case 2 -> KeyRange.of(Key.of("abc1"), Key.of("bc3"));
            default -> KeyRange.from(Key.of(key(random)));
        };
    }

    @Test
    void unsyncedWatchersConvergeOnSharedBatches() {
        for (int i = 0; i < 1000; i++) {
            puts(store, "a", "" + i);
        }
        List<RecordingListener> listeners = new ArrayList<>();
        for (int from : new int[] {2, 2, 100, 130, 250}) {
            listeners.add(new RecordingListener(singleKey("a"), from, false));
        }
        dispatchAll();
        RecordingListener first = listeners.getFirst();
        assertThat(first.received).hasSize(1000);
        for (RecordingListener listener : listeners) {
            assertThat(listener.last).isSameAs(first.last);
            int missed = first.received.size() - listener.received.size();
            assertThat(listener.received)
                    .isEqualTo(first.received.subList(missed, first.received.size()));
        }
    }
}

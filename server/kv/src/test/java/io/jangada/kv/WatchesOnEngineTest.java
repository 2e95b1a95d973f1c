package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;
import static io.jangada.kv.StoreFixtures.keyRange;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.puts;
import static io.jangada.kv.StoreFixtures.singleKey;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Authorizer;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.EngineReader;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Store;
import io.jangada.kv.watch.EventCollector;
import io.jangada.kv.watch.StoredEvents;
import io.jangada.kv.watch.Watcher;
import io.jangada.kv.watch.Watches;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

/** What watches read from a store on disk, and how they deliver a revision of any size. */
@Tag("long")
final class WatchesOnEngineTest {
    private static final KeyRange KEYS = KeyRange.prefix(Key.of("k"));
    private static final String VALUE = "v".repeat(100);

    /** Sixty of these exceed what a batch loads. */
    private static final String LARGE_VALUE = "v".repeat(100_000);

    /** The records that were read from each table. */
    private final Map<Table, Integer> reads = new EnumMap<>(Table.class);

    /** The engine fails once after this many more reads; negative for never. */
    private int readsBeforeFailure = -1;

    private Store store = Store.open(newEngine(), 0);
    private final Watches watches = new Watches(() -> store);

    private StorageEngine newEngine() {
        StorageEngine engine = new MemoryEngineDirectory().create();
        InvocationHandler counting =
                (_, method, arguments) -> {
                    if (method.getName().equals("get")) {
                        countRead((Table) arguments[0]);
                    } else if (method.getName().equals("scan")) {
                        EngineReader.Visitor visitor = (EngineReader.Visitor) arguments[3];
                        engine.scan(
                                (Table) arguments[0],
                                (byte[]) arguments[1],
                                (byte[]) arguments[2],
                                (key, value) -> {
                                    countRead((Table) arguments[0]);
                                    return visitor.visit(key, value);
                                });
                        return null;
                    }
                    return method.invoke(engine, arguments);
                };
        return (StorageEngine)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {StorageEngine.class},
                        counting);
    }

    private void countRead(Table table) {
        reads.merge(table, 1, Integer::sum);
        if (readsBeforeFailure >= 0 && readsBeforeFailure-- == 0) {
            throw EngineException.failure("the disk has failed", null);
        }
    }

    /** Keeps large events open, and records all others. */
    private static final class Recorder implements Watcher.Listener {
        final Watcher watcher;
        final List<Event> events = new ArrayList<>();
        final List<StoredEvents> large = new ArrayList<>();
        boolean loadsLarge;
        boolean full;
        boolean compacted;

        Recorder(Watches watches, KeyRange keyRange, long from, UnaryOperator<Watcher> options) {
            watcher = options.apply(new Watcher(keyRange, from, this));
            watches.add(watcher);
        }

        @Override
        public boolean events(List<Event> batch, long revision) {
            return !full && events.addAll(batch);
        }

        @Override
        public boolean largeEvents(StoredEvents stored, long revision) {
            return loadsLarge
                    ? Watcher.Listener.super.largeEvents(stored, revision)
                    : !full && large.add(stored);
        }

        @Override
        public void compacted(long compactRevision) {
            compacted = true;
        }
    }

    private Recorder watch(KeyRange keyRange) {
        return watch(keyRange, store.revision() + 1, UnaryOperator.identity());
    }

    private Recorder watch(KeyRange keyRange, long from, UnaryOperator<Watcher> options) {
        Recorder recorder = new Recorder(watches, keyRange, from, options);
        dispatchAll();
        return recorder;
    }

    /** Returns the number of steps. */
    private int dispatchAll() {
        int steps = 1;
        while (watches.doWork()) {
            steps++;
        }
        return steps;
    }

    private Map<Table, Integer> readsOfDispatch() {
        reads.clear();
        dispatchAll();
        return reads;
    }

    private static String key(int number) {
        return "k" + (100_000 + number);
    }

    private void fill(int keys, String value) {
        for (int i = 0; i < keys; i++) {
            puts(store, key(i), value);
        }
    }

    @Test
    void readsNothingWithoutAWatcher() {
        fill(100, VALUE);
        assertThat(readsOfDispatch()).isEmpty();
    }

    @Test
    void readsNoValueOfAChangeThatNoWatcherReceives() {
        Recorder other = watch(singleKey("other"));
        Recorder deletes = watch(KEYS, 2, Watcher::withoutPuts);
        fill(100, VALUE);
        fill(100, VALUE);
        assertThat(readsOfDispatch()).containsOnlyKeys(Table.CHANGES);
        assertThat(other.events).isEmpty();
        assertThat(deletes.events).isEmpty();
    }

    @Test
    void readsPreviousVersionsOnlyForWatchersThatAskAndOnceForAll() {
        fill(10, VALUE);
        Recorder plain = watch(KEYS, store.revision() + 1, Watcher::withoutPrevious);
        fill(10, VALUE);
        assertThat(readsOfDispatch()).containsEntry(Table.VALUES, 10).doesNotContainKey(Table.KEYS);

        Recorder prefix = watch(KEYS);
        Recorder all = watch(KeyRange.ALL);
        fill(10, VALUE);
        assertThat(readsOfDispatch()).containsEntry(Table.VALUES, 20);
        assertThat(plain.events).hasSize(20).allMatch(event -> event.prev() == null);
        assertThat(prefix.events).hasSize(10).allMatch(event -> event.prev() != null);
        assertThat(all.events).isEqualTo(prefix.events);
    }

    @Test
    void manyWatchersThatCatchUpShareTheirReads() {
        fill(1000, "");
        dispatchAll();
        List<Recorder> recorders = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            recorders.add(
                    new Recorder(watches, singleKey(key(2 * i)), 2 + i, UnaryOperator.identity()));
        }
        // One pass for each watcher would read 375,000 changes, and as many summaries.
        assertThat(readsOfDispatch().get(Table.CHANGES)).isLessThan(100_000);
        assertThat(recorders).allMatch(each -> each.events.size() == 1);
    }

    @Test
    void largeRevisionIsReadOnDemandAndOutlivesItsCompaction() {
        fill(60, LARGE_VALUE);
        Recorder all = watch(KEYS);
        Recorder few = watch(keyRange(key(10), key(13)));
        apply(store, DeleteRange.of(KEYS));
        puts(store, key(10), "again");
        dispatchAll();
        apply(store, new Compact(store.revision()));
        store.commit(new WriteBatch());
        collectAllGarbage(store);

        assertThat(few.large).isEmpty();
        assertThat(few.events).hasSize(4);
        assertThat(all.events).containsExactly(few.events.getLast());
        StoredEvents events = all.large.getFirst();
        assertThat(events.size()).isEqualTo(60);
        reads.clear();
        StoredEvents.Cursor cursor = events.cursor();
        for (int i = 0; cursor.next(); i++) {
            assertThat(cursor.outline().kv()).isEqualTo(KeyValue.tombstone(Key.of(key(i)), 62));
            assertThat(cursor.previousValueSize()).isEqualTo(LARGE_VALUE.length());
        }
        assertThat(reads).doesNotContainKey(Table.VALUES);
        assertThat(events.load().subList(10, 13)).isEqualTo(few.events.subList(0, 3));

        events.close();
        assertThatIllegalStateException().isThrownBy(() -> events.cursor().next());
    }

    @Test
    void revisionOfManyKeysIsScannedInStepsAndOnlyOnce() {
        int keys = EventCollector.REVISION_CHANGES_MAX + 2000;
        fill(keys, "");
        Recorder paused = watch(singleKey(key(keys - 1)));
        paused.full = true;
        Recorder unaffected = watch(singleKey("other"));
        apply(store, DeleteRange.of(KEYS));
        puts(store, "other", "1");

        assertThat(watches.doWork()).isTrue();
        assertThat(watches.doWork()).isTrue();
        // This one starts at that revision, but the scan has passed its key.
        Recorder late =
                new Recorder(
                        watches, singleKey(key(0)), store.revision() - 1, UnaryOperator.identity());
        assertThat(dispatchAll()).isGreaterThan(keys / EventCollector.CHANGES_PER_STEP);
        assertThat(late.events).hasSize(1);
        assertThat(unaffected.events).hasSize(1);

        paused.full = false;
        watches.resume(paused.watcher);
        assertThat(readsOfDispatch().get(Table.CHANGES)).isLessThan(100);
        assertThat(paused.events).hasSize(1);
    }

    @Test
    void releasesAReplacedStoreWhenItsLastEventsAreClosed() {
        fill(60, LARGE_VALUE);
        Recorder reading = watch(KEYS);
        Recorder paused = watch(KEYS);
        paused.full = true;
        apply(store, DeleteRange.of(KEYS));
        dispatchAll();
        Recorder scanning = new Recorder(watches, KEYS, store.revision(), UnaryOperator.identity());
        assertThat(watches.doWork()).isTrue();
        assertThat(watches.doWork()).isTrue();
        assertThat(scanning.large).isEmpty();

        AtomicBoolean unused = new AtomicBoolean();
        Store old = store;
        store = copyToEngine(old);
        old.retire(() -> unused.set(true));
        paused.full = false;
        watches.resume(paused.watcher);
        dispatchAll();
        assertThat(unused).isFalse();
        List<Event> expected = reading.large.getFirst().load();
        reading.large.getFirst().close();
        assertThat(unused).isTrue();
        assertThat(paused.large).singleElement().matches(each -> each.load().equals(expected));
        assertThat(scanning.large).singleElement().matches(each -> each.load().equals(expected));
    }

    private Store copyToEngine(Store from) {
        return SnapshotContents.of(from).restore(newEngine(), 0);
    }

    /**
     * A reference watcher on a store of its own always keeps up. The others are on a store that
     * moves to another engine and is restored, whose reads fail now and then.
     */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void givesTheEventsOfTheReferenceThroughPausesSwapsAndFailures(long seed) {
        Random random = new Random(seed);
        Store reference = Store.inMemory();
        Watches referenceWatches = new Watches(() -> reference);
        store = Store.inMemory();
        List<Recorder> expected = new ArrayList<>();
        List<Recorder> actual = new ArrayList<>();
        for (int step = 0; step < 120; step++) {
            if (step % 40 == 10) {
                store = copyToEngine(store);
            }
            if (random.nextInt(8) == 0) {
                KeyRange keyRange = randomSpan(random);
                long from = Math.max(1, store.revision() + 1 - random.nextInt(30));
                UnaryOperator<Watcher> options = randomOptions(random);
                expected.add(new Recorder(referenceWatches, keyRange, from, options));
                actual.add(new Recorder(watches, keyRange, from, options));
                expected.getLast().loadsLarge = true;
            } else {
                Command command = randomCommand(random);
                assertThat(apply(store, command)).isEqualTo(apply(reference, command));
            }
            while (referenceWatches.doWork()) {}
            for (Recorder each : actual) {
                each.full = random.nextInt(4) == 0;
                watches.resume(each.watcher);
            }
            for (int work = random.nextInt(4); work > 0; work--) {
                readsBeforeFailure = random.nextInt(4) == 0 ? random.nextInt(50) : -1;
                try {
                    watches.doWork();
                } catch (EngineException _) {
                    assertThat(readsBeforeFailure).isNegative();
                }
                readsBeforeFailure = -1;
                actual.forEach(WatchesOnEngineTest::loadLarge);
            }
        }
        for (Recorder each : actual) {
            each.full = false;
            each.loadsLarge = true;
            watches.resume(each.watcher);
        }
        dispatchAll();
        for (int i = 0; i < actual.size(); i++) {
            assertThat(actual.get(i).compacted).isFalse();
            assertThat(actual.get(i).events.equals(expected.get(i).events))
                    .as("the events of watcher %d", i)
                    .isTrue();
        }
    }

    private static void loadLarge(Recorder recorder) {
        for (StoredEvents events : recorder.large) {
            try (events) {
                recorder.events.addAll(events.load());
            }
        }
        recorder.large.clear();
    }

    private static KeyRange randomSpan(Random random) {
        int first = random.nextInt(40);
        return switch (random.nextInt(4)) {
            case 0 -> singleKey(key(first));
            case 1 -> keyRange(key(first), key(first + 1 + random.nextInt(40)));
            default -> KEYS;
        };
    }

    private static UnaryOperator<Watcher> randomOptions(Random random) {
        return switch (random.nextInt(6)) {
            case 0 -> Watcher::withoutPrevious;
            case 1 -> Watcher::withoutPuts;
            case 2 -> Watcher::withoutDeletes;
            default -> UnaryOperator.identity();
        };
    }

    /** A transaction writes all keys out of order, so that a range has others in between. */
    private static Command randomCommand(Random random) {
        return switch (random.nextInt(30)) {
            case 0 -> {
                Operation[] puts = new Operation[47];
                for (int i = 0; i < puts.length; i++) {
                    puts[i] = put(key(i * 13 % puts.length), LARGE_VALUE);
                }
                yield txn(puts);
            }
            case 1, 2 -> DeleteRange.of(randomSpan(random));
            default -> put(key(random.nextInt(47)), VALUE + random.nextInt());
        };
    }

    @Test
    void removesWatchersAlthoughEveryReadFails() {
        Recorder recorder = watch(KEYS);
        fill(1, VALUE);
        watches.remove(recorder.watcher);
        readsBeforeFailure = 0;
        assertThatThrownBy(watches::doWork).isInstanceOf(EngineException.class);
        assertThat(readsOfDispatch()).isEmpty();
        assertThat(watches.count()).isEqualTo(new Watches.Count(0, 0));
    }

    @Test
    void largeEventsKeepTheirOrderWhenPastRevisionsAreSorted() {
        Recorder recorder = watch(keyRange(key(0), key(50)));
        Operation[] puts = new Operation[60];
        for (int i = 0; i < puts.length; i++) {
            puts[i] = put(key(puts.length - 1 - i), LARGE_VALUE);
        }
        apply(store, txn(puts));
        dispatchAll();
        StoreFixtures.sortPastEventsByKey(store);

        List<Event> written = recorder.large.getFirst().load();
        List<Event> sorted =
                watch(keyRange(key(10), key(60)), 2, UnaryOperator.identity())
                        .large
                        .getFirst()
                        .load();
        assertThat(written).hasSize(50);
        assertThat(written.getFirst().kv().key()).isEqualTo(Key.of(key(49)));
        assertThat(sorted).hasSize(50).extracting(event -> event.kv().key()).isSorted();
        assertThat(sorted.getFirst().kv().key()).isEqualTo(Key.of(key(10)));
    }

    @Test
    void readsTheKeysOfALeaseInPages() {
        apply(store, new LeaseGrant(7, 60));
        Put leased = new Put(Key.of("new"), Value.EMPTY, 7, false, false, false);
        for (int i = 0; i < 100; i++) {
            apply(store, new Put(Key.of(key(i)), Value.EMPTY, 7, false, false, false));
        }
        reads.clear();
        assertThat(store.leasedKeys(7, Key.of(key(40)), 1000))
                .extracting(Key::toString)
                .containsExactly(key(40), key(41), key(42), key(43));
        assertThat(reads.get(Table.KEYS)).isLessThan(10);
        assertThat(store.leaseCount()).isOne();

        reads.clear();
        Authorizer authorizer = new Authorizer(() -> new AuthStore(AuthStore.State.INITIAL));
        assertThat(authorizer.checkOperation(Caller.ANONYMOUS, leased, store)).isNull();
        assertThat(reads).as("a user with full write access needs no key").isEmpty();
    }
}

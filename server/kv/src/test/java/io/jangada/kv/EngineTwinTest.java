package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.QUOTA;
import static io.jangada.kv.StoreFixtures.collectAllGarbage;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.internal.record.Records;
import io.jangada.kv.internal.record.ValueRecords;
import io.jangada.kv.internal.view.EventCursor;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreSnapshot;
import io.jangada.testing.Sampling;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Holds a store against a twin that never crashes and has the default caches, operation for
 * operation, through commits, garbage collection, the migration, crashes and restores.
 */
final class EngineTwinTest {

    private static final byte[] APPLIED_KEY = {'a'};

    /** From a write after each version and no cache, up to no write before the commit. */
    private static final long[] CACHE_BYTES = {0, 4_000, 20_000, 1 << 20};

    @Test
    void engineMatchesItsTwin() {
        run(0, 24);
    }

    @Test
    @Tag("long")
    void engineMatchesItsTwinOnManySeeds() {
        run(24, Integer.getInteger("jangada.twinSeeds", Sampling.count(60, 400)));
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

        /** Something open in both stores, which must read alike until it is closed. */
        private record Held(Runnable compare, Runnable close) {}

        private final Random random;
        private final RandomRequests requests;
        private final long cacheBytes;
        private final MemoryEngineDirectory directory = new MemoryEngineDirectory();

        /** What both stores did since {@link #base}; a commit records the length of this log. */
        private final List<Consumer<Store>> log = new ArrayList<>();

        private final List<Held> held = new ArrayList<>();
        private SnapshotContents base = SnapshotContents.of(Store.inMemory());
        private Store twin = Store.inMemory();
        private StorageEngine engine = directory.create();
        private Store disk;

        Scenario(int seed) {
            random = new Random(seed);
            int limit =
                    seed % 3 == 0 ? Records.INLINE_VALUE_BYTES_MAX : ValueRecords.ORDERED_BYTES_MIN;
            requests = new RandomRequests(random, "-".repeat(limit - 2));
            cacheBytes = CACHE_BYTES[seed % CACHE_BYTES.length];
            directory.activate(engine);
            disk = Store.open(engine, cacheBytes);
        }

        void run() {
            for (int step = 0; step < 150; step++) {
                command();
                maintain();
                compareState();
                compareReads(false);
                hold();
            }
            closeHeld();
            commit();
            while (disk.migrate(1_000)) {}
            collectAllGarbage(twin);
            collectAllGarbage(disk);
            for (int i = 0; i < 10; i++) {
                compareReads(true);
            }
            same(SnapshotContents.of(disk), SnapshotContents.of(twin), "last snapshot");
            closeHeld();
            checkNothingLeaks();
        }

        private void command() {
            Command command =
                    switch (random.nextInt(8)) {
                        case 0 -> requests.unchecked();
                        case 1 -> new Txn(List.of(), manyWrites(), List.of());
                        default -> requests.command();
                    };
            long quota = random.nextInt(12) > 0 ? QUOTA : 4_000 + random.nextInt(20_000);
            compareResults(command, true, (store, budget) -> store.apply(command, quota, budget));
            log.add(store -> store.apply(command, quota));
            requests.around(twin.revision());
        }

        /** Operations that often write a key twice, and read it in between. */
        private List<Operation> manyWrites() {
            List<Operation> operations = new ArrayList<>();
            for (int left = random.nextInt(10); left > 0; left--) {
                Put put = requests.put();
                operations.add(
                        switch (random.nextInt(5)) {
                            case 0 -> requests.delete();
                            case 1 ->
                                    (random.nextBoolean()
                                                    ? requests.range()
                                                    : requests.sortedRange())
                                            .at(0);
                            default ->
                                    new Put(put.key(), put.value(), 0, put.prevKv(), false, false);
                        });
            }
            return operations;
        }

        private void maintain() {
            if (random.nextInt(3) == 0) {
                commit();
            }
            twin.commit(new WriteBatch());
            twin.collectGarbage(random.nextInt(4));
            disk.collectGarbage(random.nextInt(8));
            disk.migrate(random.nextInt(600));
            switch (random.nextInt(60)) {
                case 0, 1, 2, 3 -> {
                    var _ = engine.flush();
                }
                case 4, 5, 6 -> crash();
                case 7 -> restore();
                case 8 -> {
                    StoreFixtures.sortPastEventsByKey(twin);
                    StoreFixtures.sortPastEventsByKey(disk);
                    log.add(StoreFixtures::sortPastEventsByKey);
                }
                case 9, 10, 11, 12 ->
                        same(SnapshotContents.of(disk), SnapshotContents.of(twin), "snapshot");
                case 13, 14, 15, 16, 17, 18 -> compareEvents();
                default -> {}
            }
        }

        private void commit() {
            WriteBatch applied = new WriteBatch();
            applied.put(
                    Table.METADATA, APPLIED_KEY, ByteBuffer.allocate(4).putInt(log.size()).array());
            disk.commit(applied);
        }

        /** Crashes, perhaps again during the undo, and takes the twin back to the same commit. */
        private void crash() {
            closeHeld();
            do {
                int unflushed = directory.unflushedBatches();
                directory.crash(random.nextBoolean() ? unflushed : random.nextInt(unflushed + 1));
                engine = requireNonNull(directory.open());
                if (random.nextInt(4) == 0) {
                    Format1.convert(engine);
                }
                SnapshotContents readOnly = SnapshotContents.of(Store.openReadOnly(engine, 0));
                same(directory.unflushedBatches(), 0, "writes of a read-only store");
                disk = Store.open(engine, random.nextBoolean() ? 0 : cacheBytes);
                same(readOnly, SnapshotContents.of(disk), "read-only snapshot");
            } while (random.nextInt(3) == 0);
            byte[] applied = engine.get(Table.METADATA, APPLIED_KEY);
            log.subList(applied == null ? 0 : ByteBuffer.wrap(applied).getInt(), log.size())
                    .clear();
            twin = base.restoreInMemory();
            log.forEach(step -> step.accept(twin));
            same(SnapshotContents.of(disk), SnapshotContents.of(twin), "snapshot after a crash");
        }

        /** Restores each store from a snapshot of the other. */
        private void restore() {
            closeHeld();
            SnapshotContents ofTwin = SnapshotContents.of(twin);
            base = SnapshotContents.of(disk);
            log.clear();
            twin = base.restoreInMemory();
            engine = directory.create();
            disk = ofTwin.restore(engine, cacheBytes);
            directory.activate(engine);
            same(SnapshotContents.of(disk), base, "snapshot after a restore");
        }

        private void compareState() {
            same(disk.revision(), twin.revision(), "revision");
            same(disk.compactRevision(), twin.compactRevision(), "compact revision");
            same(disk.bytes(), twin.bytes(), "bytes");
            same(disk.keys(), twin.keys(), "keys");
            same(disk.isFull(), twin.isFull(), "alarm");
            same(disk.leases(), twin.leases(), "leases");
            same(disk.leaseGrants(), twin.leaseGrants(), "grants");
            for (Lease lease : twin.leases()) {
                long id = lease.id();
                Key from = requests.put().key();
                same(disk.leasedKeys(id), twin.leasedKeys(id), lease);
                same(disk.nextLeasedKey(id, from), twin.nextLeasedKey(id, from), lease);
            }
            same(disk.failure(), null, "failure");
        }

        /** A reader's count of scanned keys includes garbage, so it is equal only without any. */
        private void compareReads(boolean withoutGarbage) {
            Range range = random.nextInt(4) == 0 ? requests.sortedRange() : requests.range();
            Txn txn = requests.readOnlyTxn();
            directory.missCache(random.nextBoolean());
            for (Operation read : List.of(range, txn)) {
                compareResults(
                        read,
                        withoutGarbage,
                        (store, budget) -> {
                            boolean isCached =
                                    store.read(read, ResultBudget.unlimited(), false) != null;
                            return store.read(read, budget, !isCached);
                        });
            }
        }

        private void compareResults(
                Object request, boolean limitScans, BiFunction<Store, ResultBudget, Result> run) {
            long bytesMax = limit(2_000);
            long scannedMax = limitScans ? limit(10) : Long.MAX_VALUE;
            long payloadMax = limit(200);
            ResultBudget ofTwin = new ResultBudget(bytesMax, scannedMax).limitPayload(payloadMax);
            ResultBudget ofDisk = new ResultBudget(bytesMax, scannedMax).limitPayload(payloadMax);
            switch (random.nextInt(4)) {
                case 0 -> ofDisk.streamAbove(random.nextInt(1_000));
                case 1 -> ofDisk.streamAbove(random.nextInt(1_000)).rescanAbove(random.nextInt(4));
                case 2 -> ofDisk.streamAbove(0).rescanAbove(0);
                default -> {}
            }
            if (random.nextBoolean()) {
                boolean granted = random.nextBoolean();
                ofDisk.keepKeysWhile(_ -> granted);
            }
            if (random.nextBoolean()) {
                // Pages have one or two pairs, and 64 of them hold every sorted range.
                ofDisk.limitSortedKeys(random.nextBoolean() ? 0 : random.nextInt(12))
                        .sortInPasses();
            }
            Result expected = run.apply(twin, ofTwin);
            Result actual = run.apply(disk, ofDisk);
            if (request instanceof Command && ofDisk.isSortLimitExceeded()) {
                StoredPairs.release(actual); // A command makes no passes to apply a limit.
                return;
            }
            same(ofDisk.isExceeded(), ofTwin.isExceeded(), request);
            same(StoredPairs.bytesOf(actual), StoredPairs.bytesOf(expected), request);
            Held result =
                    new Held(
                            () -> same(actual, expected, request),
                            () -> StoredPairs.release(actual));
            result.compare.run();
            if (random.nextInt(request instanceof Command ? 4 : 20) == 0) {
                held.add(result);
            } else {
                result.close.run();
            }
        }

        private long limit(int below) {
            return random.nextInt(6) == 0 ? random.nextInt(below) : Long.MAX_VALUE;
        }

        private void compareEvents() {
            long from =
                    Math.max(
                            1,
                            Math.max(twin.compactRevision(), twin.revision() - random.nextInt(20)));
            same(events(disk, from), events(twin, from), "events from " + from);
        }

        private static List<Event> events(Store store, long from) {
            List<Event> events = new ArrayList<>();
            EventCursor cursor = store.history().changes(from);
            for (KeyVersion change = cursor.peekVersion();
                    change != null;
                    change = cursor.peekVersion()) {
                KeyValue prev =
                        change.modRevision() > from
                                ? store.history().previousVersion(change)
                                : null;
                events.add(new Event(store.history().load(change), prev));
                cursor.advance();
            }
            return events;
        }

        private void hold() {
            if (random.nextInt(15) == 0) {
                Pin ofDisk = disk.pin();
                Pin ofTwin = twin.pin();
                Runnable compare =
                        () -> {
                            Range range = requests.range();
                            same(ofDisk.range(range), ofTwin.range(range), range);
                            same(
                                    ofDisk.page(range.keyRange(), 3, 600, range.keysOnly()),
                                    ofTwin.page(range.keyRange(), 3, 600, range.keysOnly()),
                                    range);
                        };
                held.add(new Held(compare, () -> List.of(ofDisk, ofTwin).forEach(Pin::close)));
            }
            if (random.nextInt(30) == 0) {
                StoreSnapshot snapshot = disk.snapshot();
                SnapshotContents expected = SnapshotContents.of(twin);
                held.add(
                        new Held(
                                () -> same(SnapshotContents.of(snapshot), expected, "old snapshot"),
                                snapshot::close));
            }
            if (!held.isEmpty() && random.nextInt(3) == 0) {
                Held old = held.remove(random.nextInt(held.size()));
                old.compare.run();
                old.close.run();
            }
        }

        private void closeHeld() {
            held.forEach(each -> each.compare.run());
            held.forEach(each -> each.close.run());
            held.clear();
        }

        /** Once all but one version is deleted and compacted, only its records remain. */
        private void checkNothingLeaks() {
            commit();
            disk.apply(new Disarm(), QUOTA);
            disk.apply(DeleteRange.of(KeyRange.ALL), QUOTA);
            disk.apply(StoreFixtures.put("last", "v"), QUOTA);
            disk.apply(new Compact(disk.revision()), QUOTA);
            commit();
            collectAllGarbage(disk);
            same(count(Table.KEYS), 1, "the head");
            same(count(Table.CHANGES), 1, "the change and its summary");
            same(count(Table.VALUES) + count(Table.ORDERED_VALUES), 0, "values");
            same(count(Table.METADATA), 3 + disk.leases().size(), "metadata");
            List<String> unused = new ArrayList<>();
            disk.retire(() -> unused.add("no pin is left"));
            assertThat(unused).hasSize(1);
        }

        private int count(Table table) {
            List<byte[]> keys = new ArrayList<>();
            engine.scan(table, new byte[0], null, (key, _) -> keys.add(key));
            return keys.size();
        }

        private static void same(@Nullable Object actual, @Nullable Object expected, Object what) {
            if (!Objects.equals(actual, expected)) {
                assertThat(actual).as("%s", what).isEqualTo(expected);
            }
        }
    }
}

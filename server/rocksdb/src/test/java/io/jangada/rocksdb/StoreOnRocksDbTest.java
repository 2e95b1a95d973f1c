package io.jangada.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.jangada.kv.Command;
import io.jangada.kv.Compact;
import io.jangada.kv.Compare;
import io.jangada.kv.DeleteRange;
import io.jangada.kv.EventOrder;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.LeaseGrant;
import io.jangada.kv.LeaseRevoke;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.internal.disk.StoredPairs;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.ResultBudget;
import io.jangada.kv.store.Store;
import io.jangada.kv.store.StoreBuilder;
import io.jangada.kv.store.StoreSnapshot;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Holds a store on RocksDB against one on an engine in memory, with keys and values of any bytes.
 */
@Tag("long")
@Timeout(120)
final class StoreOnRocksDbTest {

    private static final long QUOTA = Long.MAX_VALUE;
    private static final byte[] APPLIED_KEY = {'a'};
    private static final byte[] KEY_BYTES = {0, 1, 'k', (byte) 0x80, (byte) 0xff};

    @TempDir Path root = Path.of("");
    private RocksDbDirectory directory;
    private StorageEngine engine;
    private final Random random = new Random();

    @BeforeEach
    void activateEmptyEngine() {
        directory = RocksDbDirectory.of(root, RocksDbDirectory.MEMORY_BYTES_MIN);
        assertThat(directory.open()).isNull();
        engine = directory.create();
        directory.activate(engine);
    }

    @AfterEach
    void close() {
        directory.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 20000", "3, 4000000"})
    void matchesMemoryThroughCrashesAndARestore(int seed, long cacheBytes) {
        random.setSeed(seed);
        List<Command> log = new ArrayList<>();
        Store heap = Store.inMemory();
        Store disk = Store.open(engine, cacheBytes);
        for (int round = 0; round < 4; round++) {
            compareCommands(heap, disk, log);
            directory.close(); // loses what was not flushed
            engine = requireNonNull(directory.open());
            disk = Store.open(engine, cacheBytes);
            byte[] applied = engine.get(Table.METADATA, APPLIED_KEY);
            log.subList(applied == null ? 0 : ByteBuffer.wrap(applied).getInt(), log.size())
                    .clear();
            heap = Store.inMemory();
            for (Command command : log) {
                heap.apply(command, QUOTA);
            }
            assertThat(contents(disk)).isEqualTo(contents(heap));
        }
        assertThat(log).isNotEmpty();
        engine = directory.create();
        Store restored = restore(heap, cacheBytes);
        compareCommands(heap, restored, log);
        assertThat(contents(restored)).isEqualTo(contents(heap));
    }

    private void compareCommands(Store heap, Store disk, List<Command> log) {
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> readWhile(writing, disk));
        try {
            for (int step = 0; step < 300; step++) {
                Command command = command(heap.revision());
                log.add(command);
                assertSame(disk.apply(command, QUOTA, streaming()), heap.apply(command, QUOTA));
                assertThat(disk.bytes()).isEqualTo(heap.bytes());
                Range range = range(heap.revision());
                Result cached = disk.read(range, streaming(), false);
                assertSame(cached == null ? disk.range(range) : cached, heap.range(range));
                if (random.nextInt(5) == 0) {
                    WriteBatch applied = new WriteBatch();
                    applied.put(
                            Table.METADATA,
                            APPLIED_KEY,
                            ByteBuffer.allocate(4).putInt(log.size()).array());
                    disk.commit(applied);
                }
                disk.collectGarbage(random.nextInt(8));
                if (random.nextInt(100) == 0) {
                    engine.flush().join();
                }
            }
        } finally {
            writing.set(false);
            reader.join();
        }
    }

    /** A pinned revision must read the same in a range and key by key, whatever is written. */
    private static void readWhile(AtomicBoolean writing, Store store) {
        while (writing.get()) {
            try (Pin pin = store.pin()) {
                for (KeyValue pair : pin.range(Range.of(KeyRange.ALL)).kvs()) {
                    assertThat(pin.range(Range.of(KeyRange.of(pair.key()))).kvs())
                            .isEqualTo(List.of(pair));
                }
            }
        }
    }

    private static ResultBudget streaming() {
        return ResultBudget.unlimited().streamAbove(1_000).rescanAbove(20);
    }

    private static void assertSame(Result actual, Result expected) {
        assertThat(actual).isEqualTo(expected);
        StoredPairs.release(actual);
    }

    private static List<Object> contents(Store store) {
        List<Object> all = new ArrayList<>(List.of(store.revision(), store.bytes(), store.keys()));
        try (StoreSnapshot snapshot = store.snapshot()) {
            snapshot.leases()
                    .forEach(lease -> all.add(List.of(lease, store.leasedKeys(lease.id()))));
            for (KeyValue version = snapshot.next(); version != null; version = snapshot.next()) {
                all.add(version);
            }
            for (KeyValue event; (event = snapshot.nextByRevision()) != null; ) {
                all.add(event);
            }
        }
        return all;
    }

    private Store restore(Store source, long cacheBytes) {
        try (StoreSnapshot snapshot = source.snapshot()) {
            StoreBuilder builder = new StoreBuilder(engine, cacheBytes).start(snapshot.header());
            for (EventOrder order = snapshot.nextEventOrder();
                    order != null;
                    order = snapshot.nextEventOrder()) {
                builder.add(order);
            }
            for (Lease lease : snapshot.leases()) {
                builder.add(lease);
            }
            for (KeyValue version = snapshot.next(); version != null; version = snapshot.next()) {
                builder.add(version);
            }
            return builder.end();
        }
    }

    private Command command(long revision) {
        return switch (random.nextInt(24)) {
            case 0 -> new Compact(revision - random.nextInt(30));
            case 1, 2 -> new LeaseGrant(lease(), 10);
            case 3 -> new LeaseRevoke(lease(), 0);
            case 4, 5 -> delete();
            case 6, 7, 8, 9 -> {
                Compare compare = Compare.of(keyRange(), Compare.Relation.NOT_EQUAL, value());
                Supplier<Operation> operation =
                        () ->
                                switch (random.nextInt(8)) {
                                    case 0 -> delete();
                                    case 1, 2 -> range(revision);
                                    default -> put();
                                };
                yield new Txn(
                        List.of(compare),
                        Stream.generate(operation).limit(6).toList(),
                        Stream.generate(operation).limit(2).toList());
            }
            default -> put();
        };
    }

    /** An engine orders ids as unsigned bytes, so -1 is the last, with no id after it. */
    private long lease() {
        return new long[] {-1, 1, Long.MIN_VALUE}[random.nextInt(3)];
    }

    private Put put() {
        return new Put(key(), value(), random.nextInt(5) == 0 ? lease() : 0, true, false, false);
    }

    private DeleteRange delete() {
        return new DeleteRange(keyRange(), random.nextBoolean());
    }

    private Range range(long revision) {
        return Range.of(keyRange())
                .at(random.nextBoolean() ? 0 : revision - random.nextInt(30))
                .limit(random.nextInt(20))
                .sort(requireNonNull(Range.Sort.of(random.nextInt(3), random.nextInt(5))));
    }

    private KeyRange keyRange() {
        return switch (random.nextInt(5)) {
            case 0 -> KeyRange.of(key(), key());
            case 1, 2 -> KeyRange.prefix(key());
            default -> KeyRange.of(key());
        };
    }

    /** Keys are often prefixes of each other. */
    private Key key() {
        byte[] key = new byte[1 + random.nextInt(3)];
        for (int i = 0; i < key.length; i++) {
            key[i] = KEY_BYTES[random.nextInt(KEY_BYTES.length)];
        }
        return Key.copyOf(ByteBuffer.wrap(key));
    }

    private Value value() {
        return value(random.nextInt(10) == 0 ? 5_000 : random.nextInt(130));
    }

    private Value value(int size) {
        byte[] value = new byte[size];
        random.nextBytes(value);
        return Value.copyOf(ByteBuffer.wrap(value));
    }

    @Test
    void deletingAndCompactingShrinksTheDirectory() throws IOException {
        random.setSeed(1);
        List<CompletableFuture<?>> reclaims = new ArrayList<>();
        Store store = Store.open(recordingReclaims(reclaims), 1 << 20);
        for (int i = 1_000; i < 2_000; i++) {
            store.apply(Put.of(Key.of("k" + i), value(16 << 10)), QUOTA);
        }
        store.commit(new WriteBatch());
        engine.flush().join();
        assertThat(directoryBytes()).isGreaterThan(16_000_000);

        store.apply(DeleteRange.of(KeyRange.from(Key.of("k1100"))), QUOTA);
        store.apply(new Compact(store.revision()), QUOTA);
        store.commit(new WriteBatch());
        while (store.collectGarbage(100)) {}

        assertThat(reclaims).hasSize(1).allSatisfy(CompletableFuture::join);
        assertThat(((Result.RangeResult) store.range(Range.of(KeyRange.ALL))).kvs()).hasSize(100);
        directory.close(); // waits until RocksDB has deleted the replaced files
        assertThat(directoryBytes()).isLessThan(3_000_000);
    }

    private StorageEngine recordingReclaims(List<CompletableFuture<?>> reclaims) {
        InvocationHandler forward =
                (_, method, arguments) -> {
                    Object result = method.invoke(engine, arguments);
                    if (method.getName().equals("reclaimSpace")) {
                        reclaims.add((CompletableFuture<?>) result);
                    }
                    return result;
                };
        Class<?>[] port = {StorageEngine.class};
        return (StorageEngine) Proxy.newProxyInstance(getClass().getClassLoader(), port, forward);
    }

    private long directoryBytes() throws IOException {
        try (Stream<Path> files = Files.list(root.resolve("engine-1"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }
}

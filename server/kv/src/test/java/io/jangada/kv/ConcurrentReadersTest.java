package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.QUOTA;
import static io.jangada.kv.StoreFixtures.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Result.RangeResult;
import io.jangada.kv.Result.TxnResult;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Pin;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Tests readers that run concurrently with the writer. The transaction of revision r puts key r mod
 * 8, deletes key r + 4 mod 8 and puts the key "every", so the contents of each revision can be
 * computed.
 */
class ConcurrentReadersTest {

    private static final int KEYS = 8;

    private Store store = Store.inMemory();
    private long revisions = 60_000;

    @Test
    void readersSeeWholeRevisionsDuringWritesAndCompaction() throws Exception {
        readWhileWriting();
    }

    /** The smaller cache evicts all the time, and its buffer is written within commands. */
    @ParameterizedTest
    @ValueSource(longs = {8_000, 1 << 20})
    @Tag("long")
    void readersOfAnEngineSeeWholeRevisions(long cacheBytes) throws Exception {
        store = Store.open(new MemoryEngineDirectory().create(), cacheBytes);
        revisions = 15_000;
        readWhileWriting();
        assertThat(store.failure()).isNull();
    }

    private void readWhileWriting() throws Exception {
        try (ExecutorService readers = Executors.newThreadPerTaskExecutor(Thread::new)) {
            List<Future<Long>> reads = new ArrayList<>();
            for (int reader = 0; reader < 3; reader++) {
                Random random = new Random(reader);
                reads.add(readers.submit(() -> readUntilTheEnd(random)));
            }
            write();
            for (Future<Long> read : reads) {
                assertThat(read.get()).isPositive();
            }
        }
    }

    private void write() {
        for (long revision = 2; revision <= revisions; revision++) {
            Value value = value(revision);
            Txn txn =
                    txn(
                            Put.of(key(revision), value),
                            DeleteRange.of(KeyRange.of(key(revision + 4))),
                            Put.of(Key.of("every"), value));
            assertThat(((TxnResult) store.apply(txn, QUOTA)).revision()).isEqualTo(revision);
            if (revision % 50 == 0) {
                store.apply(new Compact(revision - 20), QUOTA);
            }
            if (revision % 3 == 0) {
                store.commit(new WriteBatch());
            }
            store.collectGarbage(7);
        }
    }

    /** Every other value is too large for an engine to store it with its key. */
    private static Value value(long revision) {
        return Value.of(revision + "-".repeat(revision % 2 == 0 ? 0 : 100));
    }

    private static Key key(long revision) {
        return Key.of("k" + revision % KEYS);
    }

    private long readUntilTheEnd(Random random) {
        long reads = 0;
        long seen = 0;
        while (seen < revisions) {
            try (Pin pin = store.pin()) {
                assertThat(pin.revision()).isGreaterThanOrEqualTo(seen);
                seen = pin.revision();
                for (int i = random.nextInt(4); i >= 0; i--) {
                    assertState(pin.range(Range.of(KeyRange.ALL)).kvs(), pin.revision());
                }
                List<KeyValue> oneByOne =
                        new ArrayList<>(pin.range(StoreFixtures.read("every")).kvs());
                for (int key = 0; key < KEYS; key++) {
                    oneByOne.addAll(pin.range(Range.of(KeyRange.of(key(key)))).kvs());
                }
                assertState(oneByOne, pin.revision());
            }
            readOld(Math.max(1, seen - random.nextInt(40)));
            readTxn(Math.max(1, seen - random.nextInt(40)));
            reads++;
        }
        return reads;
    }

    private void readOld(long revision) {
        switch (store.range(Range.of(KeyRange.ALL).at(revision))) {
            case RangeResult result -> assertState(result.kvs(), revision);
            case Refusal refusal -> assertCompacted(refusal, revision);
            case Result.Answer other -> throw new AssertionError(other);
        }
    }

    private void readTxn(long revision) {
        Range all = Range.of(KeyRange.ALL);
        switch (store.txn(txn(all, all.at(revision)))) {
            case TxnResult result -> {
                RangeResult now = (RangeResult) result.results().get(0);
                RangeResult then = (RangeResult) result.results().get(1);
                assertState(now.kvs(), result.revision());
                assertState(then.kvs(), revision);
            }
            case Refusal refusal -> assertCompacted(refusal, revision);
            case Result.Answer other -> throw new AssertionError(other);
        }
    }

    private void assertCompacted(Refusal refusal, long revision) {
        assertThat(refusal).isEqualTo(Refusal.COMPACTED);
        assertThat(store.compactRevision()).isGreaterThan(revision);
    }

    private static void assertState(List<KeyValue> kvs, long revision) {
        long live = Math.min(4, revision - 1);
        List<KeyValue> expected = new ArrayList<>();
        for (long made = revision - live + 1; made <= revision; made++) {
            expected.add(new KeyValue(key(made), made, made, 1, value(made), 0));
        }
        if (revision > 1) {
            Value value = value(revision);
            expected.add(new KeyValue(Key.of("every"), 2, revision, revision - 1, value, 0));
        }
        assertThat(kvs).containsExactlyInAnyOrderElementsOf(expected);
    }
}

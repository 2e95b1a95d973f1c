package io.jangada.kv.internal.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Value;
import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.internal.index.CountedIndex;
import io.jangada.kv.internal.mvcc.KeyInterval;

import org.junit.jupiter.api.Test;

final class VersionStorageTest {
    private final VersionStorage storage =
            new VersionStorage(new MemoryEngineDirectory().create(), 1 << 20, true);

    /** The index's lock stops the writer, and lets this thread's scan report its count. */
    @Test
    void countsAKeyOnceIfAScanOvertakesItsWriter() throws InterruptedException {
        KeyValue pair = new KeyValue(Key.of("k"), 2, 2, 1, Value.of("v"), 0);
        Thread writer = new Thread(() -> storage.append(null, pair, 0));
        synchronized (storage.index()) {
            writer.start();
            while (!waitsForIndex(writer)) {
                assertThat(writer.isAlive()).isTrue();
                Thread.onSpinWait();
            }
            assertThat(countAt(1)).isZero();
        }
        writer.join();
        storage.endRevision(2, 0);

        assertThat(countAt(2)).isOne();
    }

    private static boolean waitsForIndex(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        return stack.length > 0 && stack[0].getClassName().equals(CountedIndex.class.getName());
    }

    private long countAt(long revision) {
        return new IndexedKeys(storage, storage.reader(), revision)
                .count(new KeyInterval(Key.EMPTY, null));
    }
}

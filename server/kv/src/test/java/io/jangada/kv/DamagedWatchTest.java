package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.MemoryEngineDirectory;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.engine.Table;
import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Store;
import io.jangada.kv.watch.Watcher;
import io.jangada.kv.watch.Watches;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** A corrupt value ends only the watchers that need it. */
final class DamagedWatchTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void otherWatchersGetTheirEvents(boolean synced) {
        MemoryEngineDirectory directory = new MemoryEngineDirectory();
        StorageEngine engine = directory.create();
        directory.activate(engine);
        Store store = Store.open(engine, 0);
        Watches watches = new Watches(() -> store);
        List<Key> served = new ArrayList<>();
        List<Key> failed = new ArrayList<>();
        List<Key> keys = IntStream.range(0, 50).mapToObj(i -> Key.of("k" + i)).toList();
        keys.forEach(key ->
                watches.add(new Watcher(KeyRange.of(key), 2, new Outcomes(key, served, failed))));
        boolean _ = synced && watches.doWork();
        for (Key key : keys) {
            Result _ = store.apply(Put.of(key, Value.of("v".repeat(100))), Long.MAX_VALUE);
        }
        store.commit(new WriteBatch());
        assertThat(directory.corruptRecord(Table.VALUES, 20)).isTrue();

        while (watches.doWork()) {}

        assertThat(failed).containsExactly(keys.get(20));
        assertThat(served).hasSize(49).doesNotHaveDuplicates();
        assertThat(watches.count().all()).isEqualTo(49);
    }

    private record Outcomes(Key key, List<Key> served, List<Key> failed)
            implements Watcher.Listener {
        @Override
        public boolean events(List<Event> events, long revision) {
            return served.add(key);
        }

        @Override
        public void compacted(long compactRevision) {
            throw new AssertionError("nothing was compacted");
        }

        @Override
        public boolean unreadable() {
            return failed.add(key);
        }
    }
}

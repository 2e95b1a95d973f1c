package io.jangada.kv.internal.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.Key;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.StoreFixtures;
import io.jangada.kv.Txn;
import io.jangada.kv.Value;
import io.jangada.kv.store.Store;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** The order of events for a reader that is mid-revision when past revisions are sorted by key. */
final class EventCursorTest {
    private final Store store = Store.inMemory();

    private void write(String... keys) {
        List<Operation> puts = new ArrayList<>();
        for (String key : keys) {
            puts.add(Put.of(Key.of(key), Value.of("v")));
        }
        var _ = store.apply(new Txn(List.of(), puts, List.of()), Long.MAX_VALUE);
    }

    @Test
    void finishesARevisionInTheOrderInWhichItBeganIt() {
        write("c", "b", "a");
        write("e", "d");
        EventCursor cursor = store.history().changes(2);

        List<String> keys = new ArrayList<>();
        for (KeyVersion event = cursor.peekVersion(); event != null; event = cursor.peekVersion()) {
            keys.add(event.key().toString());
            cursor.advance();
            StoreFixtures.sortPastEventsByKey(store);
        }

        assertThat(keys).containsExactly("c", "b", "a", "d", "e");
    }
}

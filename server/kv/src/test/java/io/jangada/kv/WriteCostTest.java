package io.jangada.kv;

import static io.jangada.kv.StoreFixtures.apply;
import static io.jangada.kv.StoreFixtures.applyTxn;
import static io.jangada.kv.StoreFixtures.number;
import static io.jangada.kv.StoreFixtures.put;
import static io.jangada.kv.StoreFixtures.singleKey;
import static io.jangada.kv.StoreFixtures.txn;
import static io.jangada.kv.StoreFixtures.when;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.WriteBatch;
import io.jangada.kv.store.Store;
import io.jangada.kv.watch.Watcher;
import io.jangada.kv.watch.Watches;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/** What a write and its event ask of the engine. */
final class WriteCostTest {

    private final ObservedEngine engine = new ObservedEngine();
    private final Store store = Store.open(engine, 16 << 20);
    private final Watches watches = new Watches(() -> store);
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void watchOneStoredKey() {
        watches.add(new Watcher(singleKey("a"), 2, new Recorder()));
        dispatch();
        apply(store, put("a", "1"));
        store.commit(new WriteBatch());
        dispatch();
        events.clear();
        engine.calls.clear();
    }

    private void dispatch() {
        while (watches.doWork()) {}
    }

    @Test
    void createLooksForItsKeyOnce() {
        Compare absent = number("b", Compare.Target.MOD, Compare.Relation.EQUAL, 0);
        Txn create = when(absent, List.of(put("b", "1")), List.of());

        assertThat(applyTxn(store, create).succeeded()).isTrue();
        assertThat(applyTxn(store, create).succeeded()).isFalse();
        assertThat(engine.calls).containsExactly("get KEYS");
    }

    @Test
    void missingKeyHasAHistoryOnceItIsWritten() {
        apply(store, put("b", "1"));
        apply(store, StoreFixtures.delete("b"));

        Range beforeDelete = StoreFixtures.read("b").at(store.revision() - 1);
        assertThat(StoreFixtures.read(store, beforeDelete).count()).isOne();
    }

    @Test
    void bufferedEventNeedsNoEngine() {
        apply(store, put("a", "2"));
        dispatch();

        assertThat(events).containsExactly("1>2");
        assertThat(engine.calls).isEmpty();
    }

    @Test
    void previousVersionOfAStoredEventIsOneGet() {
        apply(store, put("a", "2"));
        store.commit(new WriteBatch());
        apply(store, put("a", "3"));
        dispatch();

        assertThat(events).containsExactly("1>2", "2>3");
        assertThat(engine.calls).containsExactly("write", "scan CHANGES", "get KEYS");
    }

    @Test
    void previousVersionIsOfAnEarlierRevision() {
        apply(store, txn(put("a", "2"), put("a", "3")));
        dispatch();

        assertThat(events).containsExactly("1>2", "1>3");
    }

    private final class Recorder implements Watcher.Listener {
        @Override
        public boolean events(List<Event> batch, long revision) {
            for (Event event : batch) {
                KeyValue previous = event.prev();
                events.add((previous == null ? "" : previous.value()) + ">" + event.kv().value());
            }
            return true;
        }

        @Override
        public void compacted(long compactRevision) {
            throw new AssertionError("nothing was compacted");
        }
    }
}

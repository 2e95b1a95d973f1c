package io.jangada.simtools.standby;

import io.jangada.database.Database;
import io.jangada.kv.Histories;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.Store;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a store holds at one moment. The users have revision 0, because a standby counts its own.
 */
record Contents(
        long revision,
        Histories histories,
        List<KeyValue> keys,
        Map<Long, Long> leaseTtls,
        AuthStore.State auth) {
    static final Contents EMPTY =
            new Contents(1, Histories.NONE, List.of(), Map.of(), AuthStore.State.INITIAL);

    static Contents of(Database database) {
        Store store = database.store();
        return new Contents(
                store.revision(),
                store.histories(),
                keysOf(store),
                leaseTtlsOf(store),
                usersOf(database));
    }

    static List<KeyValue> keysOf(Store store) {
        return List.copyOf(((Result.RangeResult) store.range(Range.of(KeyRange.ALL))).kvs());
    }

    static @Nullable KeyValue get(Store store, Key key) {
        var found = (Result.RangeResult) store.range(Range.of(KeyRange.of(key)));
        return found.kvs().isEmpty() ? null : found.kvs().getFirst();
    }

    static Map<Long, Long> leaseTtlsOf(Store store) {
        Map<Long, Long> ttls = new TreeMap<>();
        store.leases().forEach(lease -> ttls.put(lease.id(), lease.ttl()));
        return ttls;
    }

    static AuthStore.State usersOf(Database database) {
        AuthStore.State auth = database.auth().state();
        return new AuthStore.State(auth.enabled(), 0, auth.users(), auth.permissions());
    }

    static List<KeyValue> eventsOf(Store store, long revision) {
        var history = store.history();
        var cursor = history.changes(revision);
        List<KeyValue> events = new ArrayList<>();
        for (var event = cursor.peekVersion();
                event != null && event.modRevision() == revision;
                event = cursor.peekVersion()) {
            events.add(history.load(event));
            cursor.advance();
        }
        return events;
    }

    /** Whether the store has passed through this revision, and not jumped over it. */
    boolean includes(long past) {
        return past <= revision && histories.gapAt(past) == null;
    }

    @Override
    public String toString() {
        return "revision %d with the keys %s, the leases %s and the users %s"
                .formatted(
                        revision,
                        keys.stream().map(kv -> kv.key() + "=" + kv.value()).toList(),
                        leaseTtls,
                        auth.users());
    }
}

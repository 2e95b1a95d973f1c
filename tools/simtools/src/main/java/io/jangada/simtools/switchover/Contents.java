package io.jangada.simtools.switchover;

import io.jangada.kv.Histories;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.store.Store;
import io.jangada.standby.state.StandbyMachine;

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

    static Contents of(StandbyMachine machine) {
        Store store = machine.store();
        Map<Long, Long> ttls = new TreeMap<>();
        store.leases().forEach(lease -> ttls.put(lease.id(), lease.ttl()));
        AuthStore.State auth = machine.auth();
        return new Contents(
                store.revision(),
                store.histories(),
                List.copyOf(((Result.RangeResult) store.range(Range.of(KeyRange.ALL))).kvs()),
                ttls,
                new AuthStore.State(auth.enabled(), 0, auth.users(), auth.permissions()));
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

package io.jangada.standby.follow;

import io.jangada.kv.KeyValue;
import io.jangada.standby.state.StandbyCommand.LeaseTtl;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Fetches what a watch does not carry, but the store needs before it shows the watch's events. */
final class WritePreconditions {
    private final SessionLink link;

    /** The leases that the store lacks, of the events of the next command. */
    private final SortedSet<Long> newLeases = new TreeSet<>();

    WritePreconditions(SessionLink link) {
        this.link = link;
    }

    /** Notes an event of the next command. */
    void add(KeyValue event) {
        if (event.lease() != 0 && link.store().lease(event.lease()) == null) {
            newLeases.add(event.lease());
        }
    }

    /** Completes when the events so far may be written, with the leases that their command sets. */
    CompletableFuture<List<LeaseTtl>> establish() {
        List<Long> ids = List.copyOf(newLeases);
        newLeases.clear();
        return LeaseLookup.ttlsOf(link, ids);
    }
}

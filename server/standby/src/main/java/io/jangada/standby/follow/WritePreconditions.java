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
    private final LeaseSync leases;
    private final AuthSync auth;

    /** The leases that the store lacks, of the events of the next command. */
    private final SortedSet<Long> newLeases = new TreeSet<>();

    private long lastRevision;

    WritePreconditions(SessionLink link, LeaseSync leases, AuthSync auth) {
        this.link = link;
        this.leases = leases;
        this.auth = auth;
    }

    /** Notes an event of the next command. */
    void add(KeyValue event) {
        lastRevision = event.modRevision();
        if (event.lease() != 0) {
            leases.onPut(event.lease());
            if (link.store().lease(event.lease()) == null) {
                newLeases.add(event.lease());
            }
        }
    }

    /** Completes when the events so far may be written, with the leases that their command sets. */
    CompletableFuture<List<LeaseTtl>> establish() {
        List<Long> ids = List.copyOf(newLeases);
        newLeases.clear();
        return auth.protect(lastRevision).thenCompose(_ -> LeaseLookup.ttlsOf(link, ids));
    }
}

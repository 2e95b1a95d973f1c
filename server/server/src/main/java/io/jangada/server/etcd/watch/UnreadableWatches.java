package io.jangada.server.etcd.watch;

import io.jangada.api.etcdserverpb.WatchCreateRequest;

import java.util.LinkedHashMap;
import java.util.Objects;

/**
 * Remembers the watches whose events this member could not read. Their streams end as unavailable,
 * so that the client moves to another member or outlasts the repair. A client that keeps coming
 * back is refused at the creation of the watch, where etcd's clients report the reason and keep
 * their other watchers. Thread-safe.
 */
final class UnreadableWatches {
    static final String REASON =
            "the store is corrupt: this member cannot read the events of this watch; watch at"
                    + " another member, or from a later revision";

    /** How long a watch must keep failing. A pause of this length starts the time again. */
    static final long PATIENCE_NANOS = 5_000_000_000L;

    /** Beyond this many, the watch that failed longest ago is evicted. */
    private static final int WATCHES_MAX = 4096;

    /** Identifies a watch across streams, in constant space. */
    record Id(long startRevision, int spanHash, boolean prevKv) {
        static Id of(WatchCreateRequest request, long startRevision) {
            return new Id(
                    startRevision,
                    Objects.hash(request.getKey(), request.getRangeEnd()),
                    request.getPrevKv());
        }
    }

    private record Failures(long firstNanos, long lastNanos) {}

    private final LinkedHashMap<Id, Failures> failures = new LinkedHashMap<>();

    synchronized void onFailure(Id watch, long now) {
        Failures before = failures.remove(watch);
        boolean continues = before != null && now - before.lastNanos < PATIENCE_NANOS;
        failures.put(
                watch, new Failures(before != null && continues ? before.firstNanos : now, now));
        if (failures.size() > WATCHES_MAX) {
            failures.pollFirstEntry();
        }
    }

    /** A refusal is no failure, so the member soon tries to read the events again. */
    synchronized boolean isRefused(Id watch, long now) {
        Failures known = failures.get(watch);
        return known != null
                && known.lastNanos - known.firstNanos >= PATIENCE_NANOS
                && now - known.lastNanos < PATIENCE_NANOS;
    }
}

package io.jangada.kv.internal.command;

import io.jangada.kv.History;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.kv.KeyVersion;
import io.jangada.kv.Lease;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.Value;
import io.jangada.kv.internal.disk.VersionStorage;
import io.jangada.kv.internal.view.StoreHistory;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Writes into a store what another store has decided, without permissions or a quota. Only the
 * writer may call it, between commands.
 */
public final class RevisionImporter {
    /** The TTL of a lease that has ended in the other store, whose keys are yet to be deleted. */
    public static final long ENDED_LEASE_TTL = 1;

    private final StoreHistory history;
    private final VersionStorage storage;
    private final LeaseTable leases;
    private final RevisionWriter writer;
    private final Consumer<History> beginHistory;
    private final Runnable publish;

    RevisionImporter(
            StoreHistory history,
            LeaseTable leases,
            RevisionWriter writer,
            Consumer<History> beginHistory,
            Runnable publish) {
        this.history = history;
        this.storage = history.storage();
        this.leases = leases;
        this.writer = writer;
        this.beginHistory = beginHistory;
        this.publish = publish;
    }

    /**
     * Returns the first of the events that cannot be a part of the next revision, or null. It reads
     * them twice, and remembers only the keys that they put, which one request has held.
     */
    public @Nullable KeyValue findMismatch(Iterable<KeyValue> events) {
        // A transaction may put and delete a key in any order, and more than once.
        Map<Key, @Nullable KeyVersion> putKeys = new TreeMap<>();
        for (KeyValue event : events) {
            if (!event.isTombstone()) {
                putKeys.put(event.key(), writer.liveVersion(event.key()));
            }
        }
        long revision = history.revision() + 1;
        for (KeyValue event : events) {
            Key key = event.key();
            boolean isPutKey = putKeys.containsKey(key);
            KeyVersion old = isPutKey ? putKeys.get(key) : writer.liveVersion(key);
            if (event.modRevision() != revision || !follows(old, event)) {
                return event;
            }
            if (isPutKey) {
                putKeys.put(key, KeyVersion.withValue(event, Value.EMPTY));
            }
        }
        return null;
    }

    private static boolean follows(@Nullable KeyVersion old, KeyValue event) {
        if (old == null || old.isTombstone()) {
            return event.version() == 1 && event.createRevision() == event.modRevision();
        }
        return event.isTombstone()
                || (event.version() == old.version() + 1
                        && event.createRevision() == old.createRevision());
    }

    /**
     * Writes events that have no {@linkplain #findMismatch mismatch} as the next revision. An
     * unknown lease is taken for one that has ended.
     */
    public void write(Iterator<KeyValue> events) {
        change(() -> events.forEachRemaining(this::write));
    }

    private void write(KeyValue event) {
        if (event.lease() != 0 && !leases.has(event.lease())) {
            leases.grant(event.lease(), ENDED_LEASE_TTL);
        }
        writer.copy(event);
    }

    /** Grants a lease, or changes its TTL. */
    public void setLease(long id, long ttl) {
        long bounded = Math.clamp(ttl, 1, RequestValidator.TTL_MAX);
        Lease old = leases.find(id);
        if (id != 0 && (old == null || old.ttl() != bounded)) {
            change(() -> leases.grant(id, bounded));
        }
    }

    /** Ends a lease, unless it still has keys. */
    public void removeLeaseIfUnused(long id) {
        if (!leases.keys(id, Key.EMPTY).iterator().hasNext()) {
            change(() -> writer.revoke(id));
        }
    }

    /** Gives each lease its whole TTL. */
    public void renewLeases() {
        change(() ->
                leases.all().stream()
                        .filter(lease -> lease.remaining() != lease.ttl())
                        .forEach(lease -> leases.setRemaining(lease.id(), lease.ttl())));
    }

    /**
     * Raises the revision of a store on an engine, and compacts it there. Every watcher that has
     * not reached {@code revision} is cancelled.
     */
    public void bump(long revision) {
        change(() -> {
            writer.skipTo(revision);
            writer.compact(revision);
            history.markJump(revision);
            history.compact(revision);
        });
    }

    /** Begins a history of the other store, unless it does not continue this store as it is now. */
    public boolean adopt(History child) {
        History parent = history.histories().current();
        // The first history changes no revision, so the store may be past its beginning.
        boolean isDue =
                child.forkRevision() == history.revision()
                        || (child.cause() == History.Cause.FOUNDED
                                && child.firstRevision() < history.revision());
        if (!isDue || (parent != null && parent.id() != child.parentId())) {
            return false;
        }
        change(() -> beginHistory.accept(child));
        return true;
    }

    private void change(Runnable action) {
        storage.startCommand();
        action.run();
        publish.run();
        storage.endCommand();
    }
}

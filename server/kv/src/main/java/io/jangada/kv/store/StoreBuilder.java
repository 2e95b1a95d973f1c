package io.jangada.kv.store;

import static io.jangada.kv.internal.mvcc.StoreState.FIRST_WRITE_REVISION;

import io.jangada.kv.EventOrder;
import io.jangada.kv.Histories;
import io.jangada.kv.History;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Lease;
import io.jangada.kv.RequestValidator;
import io.jangada.kv.engine.StorageEngine;
import io.jangada.kv.internal.disk.EngineStoreBuilder;
import io.jangada.kv.internal.lease.SortedLeases;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot restorer: builds a store from the contents of an {@link StoreSnapshot}. The new store
 * behaves like the original. Every method throws {@link IllegalArgumentException} for contents that
 * no store could have produced, so a snapshot of the new store has the same contents. Not
 * thread-safe.
 */
public final class StoreBuilder {

    private SortedLeases leases = SortedLeases.EMPTY;
    private StoreSnapshotHeader header =
            new StoreSnapshotHeader(1, -1, false, 0, 0, 0, Histories.NONE);
    private final EngineStoreBuilder target;
    private @Nullable KeyValue last;
    private long firstOrderRevision = Long.MAX_VALUE;
    private long lastOrderRevision = Long.MIN_VALUE;

    /** During {@link #end}, the next revision that must have a version. */
    private long nextRevision = FIRST_WRITE_REVISION;

    /**
     * Starts a restore that streams the versions into an engine. Its memory does not depend on
     * their number. {@link #end} returns the store committed, but not flushed. After a failure the
     * caller must discard the engine.
     *
     * @param cacheBytes as for {@link Store#open}
     * @throws IllegalArgumentException if the engine holds a store already
     */
    public StoreBuilder(StorageEngine empty, long cacheBytes) {
        this.target = new EngineStoreBuilder(empty, cacheBytes);
    }

    /** Sets the header, before all leases and versions. Returns this builder. */
    public StoreBuilder start(StoreSnapshotHeader of) {
        long revision = of.revision();
        long compactRevision = of.compactRevision();
        check(revision >= 1, "the revision must be at least 1, was " + revision);
        check(
                compactRevision >= -1 && compactRevision <= revision,
                "the compact revision must be from -1 to " + revision + ", was " + compactRevision);
        History current = of.histories().current();
        check(
                current == null || current.firstRevision() <= revision,
                "a history begins in the future");
        check(of.histories().gapAt(compactRevision) == null, "the compact revision is in a gap");
        check(
                of.leaseGrants() >= 0,
                "the number of lease grants must not be negative, was " + of.leaseGrants());
        header = of;
        checkFirstOrder();
        nextRevision =
                of.histories().firstChangeFrom(Math.max(FIRST_WRITE_REVISION, compactRevision + 1));
        target.start(of);
        return this;
    }

    /** Adds the next lease. Leases come in ascending order of id, before all versions. */
    public void add(Lease lease) {
        check(last == null, "a lease follows a key version");
        check(leases.isEmpty() || lease.id() > leases.getLast().id(), "leases are out of order");
        check(lease.id() != 0, "a lease has id 0");
        check(
                lease.number() >= 1 && lease.number() <= header.leaseGrants(),
                "a lease has a grant number that is out of range");
        check(
                lease.ttl() >= 1 && lease.ttl() <= RequestValidator.TTL_MAX,
                "a lease has a TTL that is out of range");
        check(
                lease.remaining() >= 0 && lease.remaining() <= lease.ttl(),
                "a lease has a remaining time that is out of range");
        leases = leases.with(lease);
    }

    /** Adds the next version. Versions come ordered by key, then by revision. */
    public void add(KeyValue version) {
        long modRevision = version.modRevision();
        check(
                modRevision >= FIRST_WRITE_REVISION && modRevision <= header.revision(),
                "a version has a revision that is out of range");
        check(
                header.histories().firstChangeFrom(modRevision) == modRevision,
                "a version is in a gap");
        KeyValue previous = last;
        if (previous != null && version.key().equals(previous.key())) {
            check(modRevision >= previous.modRevision(), "the versions of a key are out of order");
            check(
                    modRevision > header.compactRevision(),
                    "a key has a version that compaction would have removed");
            check(follows(previous, version), "a version does not follow from the previous one");
        } else {
            check(
                    previous == null || version.key().compareTo(previous.key()) > 0,
                    "keys are out of order");
            checkLease(previous);
            check(canBeOldest(version), "the first version of a key is missing");
        }
        last = version;
        target.add(version);
    }

    /**
     * Adds the order of the events in one revision, at any time before {@link #end}, also before
     * the header. Orders come in ascending order of revision. A revision without one has its events
     * in key order.
     */
    public void add(EventOrder order) {
        check(order.revision() > lastOrderRevision, "event orders are out of order");
        firstOrderRevision = Math.min(firstOrderRevision, order.revision());
        lastOrderRevision = order.revision();
        checkFirstOrder();
        target.add(order);
    }

    private void checkFirstOrder() {
        check(
                firstOrderRevision >= header.compactRevision(),
                "a compacted revision has an event order");
    }

    /** Checks that the lease of a live key exists. */
    private void checkLease(@Nullable KeyValue newest) {
        long lease = newest == null ? 0 : newest.lease();
        check(
                lease == 0 || leases.find(lease) != null,
                "a key is attached to a lease that does not exist");
    }

    private static boolean follows(KeyValue old, KeyValue version) {
        if (version.isTombstone()) {
            return !old.isTombstone() && isTombstone(version);
        }
        return old.isTombstone()
                ? isCreation(version)
                : version.version() == old.version() + 1
                        && version.createRevision() == old.createRevision();
    }

    /** Whether {@code version} can be the oldest remaining version of its key. */
    private boolean canBeOldest(KeyValue version) {
        if (version.modRevision() > header.compactRevision()) {
            return isCreation(version);
        }
        if (version.isTombstone()) {
            return version.modRevision() == header.compactRevision() && isTombstone(version);
        }
        // etcd's migration from its v2 store gives version 1 also to a key that was modified.
        return version.version() >= 1
                && version.createRevision() >= FIRST_WRITE_REVISION
                && version.createRevision() <= version.modRevision();
    }

    private static boolean isTombstone(KeyValue version) {
        return version.equals(KeyValue.tombstone(version.key(), version.modRevision()));
    }

    private static boolean isCreation(KeyValue version) {
        return version.version() == 1 && version.createRevision() == version.modRevision();
    }

    /**
     * Ends the input, and does a part of the work of {@link #end}, which reads every uncompacted
     * change. A caller that must not pause repeats this until it returns false.
     *
     * @param changesMax about how many changes to read; a revision is never split
     */
    public boolean prepareEnd(int changesMax) {
        return target.index(this::checkRevision, changesMax);
    }

    /** Ends the input and returns the store. This object must not be used afterwards. */
    public Store end() {
        checkLease(last);
        boolean _ = target.index(this::checkRevision, Long.MAX_VALUE);
        check(nextRevision == header.revision() + 1, "a revision has no version");
        return new Store(target.open(leases));
    }

    /**
     * Checks that every revision after the compact revision has a version, since each one changed
     * something. A jump has none, and is either the compact revision or named by a history.
     */
    private void checkRevision(long modRevision) {
        if (modRevision >= nextRevision) {
            check(modRevision == nextRevision, "a revision has no version");
            nextRevision = header.histories().firstChangeFrom(nextRevision + 1);
        }
    }

    private static void check(boolean condition, String what) {
        if (!condition) {
            throw new IllegalArgumentException("invalid store snapshot: " + what);
        }
    }
}

package io.jangada.node.internal.apply;

import io.jangada.node.Config;
import io.jangada.node.internal.budget.MemoryShare;
import io.jangada.node.internal.protocol.DamagedEntries;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.DriverInbox.FetchedToApply;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.check.Check;

import java.util.List;

/**
 * Passes committed entries to the applier, with at most {@link Config#applyBytesMax} outstanding.
 * Entries that are not in the WAL's cache, as after a restart, are read from disk. Owned by the
 * driver.
 */
public final class CommitDispatcher<R> {
    private static final int BATCH_ENTRIES_MAX = 1024;
    private static final long BATCH_BYTES_MAX = 1 << 20;

    private final WriteAheadLog wal;
    private final Applier<R> applier;
    private final DriverInbox inbox;
    private final Config config;
    private final MemoryShare account;
    private final Raft raft;
    private volatile long commitIndex;
    private long dispatchedIndex;

    /** The last snapshot that the applier was given. Its entries are no backlog. */
    private volatile long restoredIndex;

    private long unappliedBytes;
    private boolean fetching;

    private final DamagedEntries damaged;

    /** {@link DamagedEntries#reports} when the latest disk read began. */
    private long damageReportsAtFetch;

    /** Whether the state machine lacks the state that the next entry applies to. */
    private boolean paused;

    /** Whether the state machine has to stay behind a snapshot that will replace its state. */
    private boolean held;

    /**
     * The number of snapshots that have replaced log entries. It identifies outdated disk reads.
     */
    private volatile long restoreCount;

    /** Starts after {@code index}; the applier receives everything up to there as a snapshot. */
    public CommitDispatcher(
            WriteAheadLog wal,
            Applier<R> applier,
            DriverInbox inbox,
            Config config,
            MemoryShare account,
            Raft raft,
            DamagedEntries damaged,
            long index) {
        this.damaged = damaged;
        this.raft = raft;
        this.restoredIndex = index;
        this.commitIndex = index;
        this.dispatchedIndex = index;
        this.wal = wal;
        this.applier = applier;
        this.inbox = inbox;
        this.config = config;
        this.account = account;
    }

    public void commit(long index) {
        Check.that(index >= commitIndex, "the commit index decreased");
        commitIndex = index;
    }

    /** Called when a snapshot replaces all entries up to {@code index}. */
    public void onRestored(long index) {
        paused = false;
        restoredIndex = index;
        commitIndex = Math.max(commitIndex(), index);
        dispatchedIndex = index;
        restoreCount = restoreCount() + 1;
        fetching = false;
    }

    /**
     * Passes nothing on until a snapshot is restored. The entries up to {@code index} are
     * committed.
     */
    public void awaitRestore(long index) {
        pause();
        commitIndex = index;
        dispatchedIndex = index;
    }

    /** Passes nothing on until a snapshot is restored. */
    public void pause() {
        paused = true;
    }

    public void setHeld(boolean hold) {
        held = hold;
    }

    /** The last index that the applier was given, as an entry or in a snapshot. */
    public long dispatchedIndex() {
        return dispatchedIndex;
    }

    public long restoreCount() {
        return restoreCount;
    }

    public void onApplied(long bytes) {
        addUnapplied(-bytes);
    }

    /**
     * The command that exceeds the limit counts as the state machine's memory. A few stuck ones
     * would otherwise exhaust the pool.
     */
    private void addUnapplied(long bytes) {
        long charged = Math.min(unappliedBytes, config.applyBytesMax());
        unappliedBytes += bytes;
        account.charge(Math.min(unappliedBytes, config.applyBytesMax()) - charged);
    }

    /**
     * Passes on as many committed entries as the limit allows. Entries that are not durable yet are
     * always cached, and only durable ones may be read from disk: the files may still hold an older
     * entry at an index whose committed entry has not been written yet.
     */
    public void dispatch(long durableIndex) {
        while (!fetching
                && !paused
                && !held
                && dispatchedIndex < commitIndex
                && unappliedBytes < config.applyBytesMax()
                && account.roomBytes() > 0) {
            long first = dispatchedIndex + 1;
            long known = first <= durableIndex ? Math.min(commitIndex, durableIndex) : commitIndex;
            long last = Math.min(known, dispatchedIndex + BATCH_ENTRIES_MAX);
            List<Payload> cached = wal.cached(first, last);
            if (cached != null) {
                // The applier's queue keeps entries after the cache has evicted them.
                passToApplier(first, cached, batchBytesMax());
            } else if (first > durableIndex || damaged.get(first) != null || !fetch(first, last)) {
                break;
            }
        }
    }

    /** Releases the cached entries that the applier was given, up to {@code replicatedIndex}. */
    public void releaseCached(long replicatedIndex) {
        wal.releaseCached(Math.min(dispatchedIndex, replicatedIndex));
    }

    private long batchBytesMax() {
        // The limit of a member that shares its memory may be far below one batch.
        long room =
                account.isShared()
                        ? Math.min(account.roomBytes(), config.applyBytesMax() - unappliedBytes)
                        : BATCH_BYTES_MAX;
        return Math.clamp(room, 1, BATCH_BYTES_MAX);
    }

    public boolean holdsEntriesBack() {
        return dispatchedIndex < commitIndex;
    }

    /**
     * Starts a disk read. Returns false if too many reads are in progress; the next turn retries.
     */
    private boolean fetch(long first, long last) {
        long before = restoreCount;
        damageReportsAtFetch = damaged.reports();
        fetching =
                wal.fetch(
                        first,
                        last,
                        Math.min(batchBytesMax(), config.applyBytesMax()),
                        (read, found) ->
                                inbox.report(new FetchedToApply(before, first, read, found)));
        return fetching;
    }

    /**
     * Passes on entries that were read from disk, after checking their terms against the core's
     * log.
     */
    public void onFetched(FetchedToApply event) {
        if (event.restoreCount() != restoreCount) {
            return;
        }
        if (event.found().isEmpty() && damaged.reports() != damageReportsAtFetch) {
            fetching = false; // The entry is read again once it is repaired.
            return;
        }
        Entries read = event.read();
        Check.that(
                !event.found().isEmpty(),
                "the write-ahead log lacks the committed entry at index " + event.first());
        for (long index = read.first(); index <= read.last(); index++) {
            Check.that(
                    read.term(index) == raft.term(index),
                    "an entry read from disk has a different term than the committed entry");
        }
        fetching = false;
        passToApplier(read.first(), event.found(), Long.MAX_VALUE);
    }

    /** Passes on the first of {@code found}, until they have {@code bytesMax}. */
    private void passToApplier(long first, List<Payload> found, long bytesMax) {
        Check.that(
                first == dispatchedIndex + 1,
                "entries were passed to the applier out of order or twice");
        int count = 0;
        long bytes = 0;
        while (count < found.size() && bytes < bytesMax) {
            bytes += found.get(count++).size();
        }
        List<Payload> payloads =
                count == found.size() ? found : List.copyOf(found.subList(0, count));
        dispatchedIndex += payloads.size();
        addUnapplied(bytes);
        long term = raft.term(first);
        if (term == raft.term(dispatchedIndex)) {
            applier.apply(first, payloads, term);
        } else {
            passByTerm(first, payloads);
        }
    }

    private void passByTerm(long first, List<Payload> payloads) {
        for (int start = 0, end = 1; start < payloads.size(); end++) {
            long term = raft.term(first + start);
            if (end == payloads.size() || raft.term(first + end) != term) {
                applier.apply(first + start, payloads.subList(start, end), term);
                start = end;
            }
        }
    }

    /** The payload bytes that were passed to the applier and are not applied yet. */
    public long unappliedBytes() {
        return unappliedBytes;
    }

    /** The committed entries that have yet to be applied one by one. Any thread. */
    public long backlogEntries() {
        return commitIndex - Math.max(restoredIndex, applier.lastApplied());
    }

    public long commitIndex() {
        return commitIndex;
    }
}

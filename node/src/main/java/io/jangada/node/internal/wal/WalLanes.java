package io.jangada.node.internal.wal;

import io.jangada.node.storage.Lane;

import java.io.IOException;

/** The parts of a started journal, and the {@link Lane} on which each does its work. */
public final class WalLanes {
    private static final long POLL_NANOS = 500_000_000L;

    public final WalContext wal;
    public final VoteFile votes;
    public final WalSegmentPreallocator preallocator;
    public final WalCompactor compactor;
    public final WalAppender appender;
    public final WalFetcher fetcher;
    public final WalScrubber scrubber;

    public WalLanes(WalContext wal) {
        this.wal = wal;
        votes = new VoteFile(wal);
        preallocator = new WalSegmentPreallocator(wal);
        compactor = new WalCompactor(wal, votes);
        appender = new WalAppender(wal, preallocator, votes, compactor);
        fetcher = new WalFetcher(wal);
        scrubber = new WalScrubber(wal);
    }

    /** Does one bounded step, and returns whether there was work. */
    public boolean turn(Lane lane) {
        return switch (lane) {
            case APPEND -> appender.doWork();
            case VOTE -> votes.doWork(appender.durableOrdinal());
            case PREPARE ->
                    preallocator.doWork(appender.durableOrdinal()) || compact() || maintain();
            case FETCH -> fetcher.doWork();
        };
    }

    /** Returns how long the lane may sleep unless it is woken. */
    public long patience(Lane lane, long usualNanos) {
        boolean polls =
                switch (lane) {
                    case APPEND -> appender.hasUnfinishedWork();
                    case PREPARE -> true; // No event reports the free space or a lost lock.
                    case VOTE, FETCH -> false;
                };
        return polls ? Math.min(usualNanos, POLL_NANOS) : usualNanos;
    }

    private boolean compact() {
        boolean worked = compactor.doWork(appender.durableOrdinal(), appender.persistedWrite());
        if (worked) {
            preallocator.retryNow();
        }
        return worked;
    }

    /** Writes and deletes repaired copies, and scrubs the log when there is nothing else to do. */
    private boolean maintain() {
        if (wal.hasFailed()) {
            return false;
        }
        try {
            long firstIndex = wal.opened().entryIndex().firstIndex();
            return wal.opened().repairs().doWork(firstIndex, wal.now()) || scrubber.doWork();
        } catch (IOException failure) {
            wal.fail("writing or deleting repaired entries failed", failure);
            return false;
        }
    }
}

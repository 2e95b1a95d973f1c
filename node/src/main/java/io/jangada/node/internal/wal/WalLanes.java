package io.jangada.node.internal.wal;

import io.jangada.node.storage.Lane;

import java.io.IOException;

/** The parts of a started journal, and the {@link Lane} on which each does its work. */
public final class WalLanes {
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

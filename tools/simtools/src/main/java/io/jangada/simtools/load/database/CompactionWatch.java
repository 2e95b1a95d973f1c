package io.jangada.simtools.load.database;

import io.jangada.kv.KeyRange;
import io.jangada.kv.watch.Watches;
import io.jangada.simtools.load.ViolationReporter;

/**
 * Watches all keys from the revision of each compaction that a member applies. It reads before the
 * member's next sweep, so the compacted versions, which the watch must not show, are often still
 * stored.
 */
final class CompactionWatch {
    private final CheckedReplica replica;
    private final ViolationReporter reporter;
    private long watchedRevision;

    CompactionWatch(CheckedReplica replica, ViolationReporter reporter) {
        this.replica = replica;
        this.reporter = reporter;
    }

    void afterBatch() {
        long revision = replica.store().compactRevision();
        if (revision <= watchedRevision) {
            return;
        }
        watchedRevision = revision;
        CheckedWatch watch =
                new CheckedWatch(
                        () -> replica.model().store(),
                        reporter,
                        KeyRange.ALL,
                        revision,
                        () -> true);
        Watches watches = new Watches(replica::store);
        watches.add(watch.watcher());
        while (watches.doWork()) {}
        watch.checkCaughtUp();
        watches.remove(watch.watcher());
        while (watches.doWork()) {}
    }
}

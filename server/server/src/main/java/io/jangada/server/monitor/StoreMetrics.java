package io.jangada.server.monitor;

import io.jangada.database.DurableDatabase;
import io.jangada.kv.store.Store;
import io.jangada.server.datadir.StoreScrubber;
import io.jangada.server.metrics.PrometheusWriter;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** The metrics of the storage engine. */
public final class StoreMetrics {
    private final DurableDatabase database;
    private final StoreScrubber scrubber;

    /** RocksDB reports its size under the mutex that its own file operations may hold. */
    private final BlockingGauge diskBytes;

    private final BlockingGauge freeBytes;
    private final BlockingGauge totalBytes;

    public StoreMetrics(DurableDatabase database, StoreScrubber scrubber, Path dataDir) {
        this.freeBytes = new BlockingGauge(dataDir.toFile()::getUsableSpace);
        this.totalBytes = new BlockingGauge(dataDir.toFile()::getTotalSpace);
        this.database = database;
        this.scrubber = scrubber;
        this.diskBytes = new BlockingGauge(() -> database.store().engine().diskBytes());
    }

    /** Reads what may block, for the next {@link #write}. It completes within a second. */
    public CompletableFuture<?> refresh() {
        return CompletableFuture.allOf(
                diskBytes.refresh(), freeBytes.refresh(), totalBytes.refresh());
    }

    public void write(PrometheusWriter out) {

        out.gauge(
                "jangada_store_on_disk",
                "Whether this member has a store on disk (1), or is new or rebuilds its store (0).",
                database.hasStoredState() ? 1 : 0);
        out.gauge(
                "jangada_store_disk_size_in_bytes",
                "Size of the files of this member's storage engine, in bytes.",
                diskBytes.latest());
        out.gauge(
                "jangada_disk_free_bytes",
                "Bytes that this member can still write to the file system of its data directory.",
                freeBytes.latest());
        out.gauge(
                "jangada_disk_total_bytes",
                "Size of the file system of this member's data directory, in bytes.",
                totalBytes.latest());
        Store store = database.store();
        out.gauge(
                "jangada_store_retained_revisions",
                "Number of revisions since the last compaction, without those that a jump skipped.",
                store.histories()
                        .changesBetween(Math.max(1, store.compactRevision()), store.revision()));
        out.gauge(
                "jangada_store_durable_index",
                "Index of the last log entry that this member's storage engine is known to have"
                        + " flushed.",
                database.lastDurableIndex());
        out.counter(
                "jangada_store_scrub_passes_total",
                "Total number of complete passes of scrubbing over the store's files.",
                scrubber.passes());
        out.gauge(
                "jangada_store_damaged_files",
                "Number of the store's files that the latest pass of scrubbing found corrupt or"
                        + " unreadable, and that this member still uses.",
                scrubber.damagedFiles());
    }
}

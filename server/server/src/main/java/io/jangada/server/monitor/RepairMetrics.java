package io.jangada.server.monitor;

import io.jangada.node.NodeMetrics;
import io.jangada.server.metrics.PrometheusWriter;

/** The metrics of damage to the log, of its repair, and of scrubbing the log. */
final class RepairMetrics {
    private RepairMetrics() {}

    static void write(NodeMetrics node, PrometheusWriter out) {
        out.gauge(
                "jangada_log_damaged_entries",
                "Number of entries in this member's log that are damaged and not repaired yet.",
                node.damagedEntries());
        out.counter(
                "jangada_log_damaged_entries_found_total",
                "Total number of log entries that this member has found damaged.",
                node.damagedEntriesFound());
        out.counter(
                "jangada_log_repaired_entries_total",
                "Total number of damaged log entries of which this member has stored an intact"
                        + " copy.",
                node.entriesRepaired());
        out.gauge(
                "jangada_awaits_repair_snapshot",
                "Whether this member applies nothing until a peer's snapshot repairs its store.",
                node.awaitsRepairSnapshot() ? 1 : 0);
        out.counter(
                "jangada_log_scrubbed_bytes_total",
                "Total number of bytes of the log that scrubbing has read back.",
                node.scrubbedBytes());
        out.counter(
                "jangada_log_scrub_passes_total",
                "Total number of complete passes of scrubbing over the log.",
                node.scrubPasses());
        out.counter(
                "jangada_snapshot_failures_total",
                "Total number of snapshots that the store failed to provide.",
                node.snapshotFailures());
    }
}

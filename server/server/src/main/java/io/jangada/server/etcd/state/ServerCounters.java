package io.jangada.server.etcd.state;

import static io.jangada.server.metrics.PrometheusWriter.labels;

import io.jangada.database.consistency.CheckVerdict;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.server.metrics.DurationHistogram;
import io.jangada.server.metrics.PrometheusWriter;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * The counters and histograms of this member's operations since its start, under etcd's metric
 * names. Thread-safe.
 */
public final class ServerCounters {
    /** The threshold for a slow apply, as in etcd. */
    private static final long SLOW_APPLY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long SLOW_READ_INDEX_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Counter(String name, String help, LongAdder count) {}

    private final SnapshotLoadProgress snapshotLoad = new SnapshotLoadProgress();

    /** The counters without labels, which the following fields add. */
    private final List<Counter> counters = new ArrayList<>();

    private final LongAdder puts = storeCounter("put");
    private final LongAdder deletes = storeCounter("delete");
    private final LongAdder ranges = storeCounter("range");
    private final LongAdder txns = storeCounter("txn");
    private final LongAdder leasesGranted =
            counter("etcd_debugging_lease_granted_total", "The total number of granted leases.");
    private final LongAdder leasesRevoked =
            counter("etcd_debugging_lease_revoked_total", "The total number of revoked leases.");
    private final LongAdder leasesRenewed =
            counter(
                    "etcd_debugging_lease_renewed_total",
                    "The number of renewed leases seen by the leader.");
    private final LongAdder slowApplies =
            counter(
                    "etcd_server_slow_apply_total",
                    "The total number of slow apply requests (likely overloaded from slow disk).");
    private final LongAdder slowReadIndexes =
            counter(
                    "etcd_server_slow_read_indexes_total",
                    "The total number of pending read indexes not in sync with leader's or timed"
                            + " out read index requests.");
    private final LongAdder failedReadIndexes =
            counter(
                    "etcd_server_read_indexes_failed_total",
                    "The total number of failed read indexes seen.");
    private final LongAdder healthy =
            counter("etcd_server_health_success", "The total number of successful health checks");
    private final LongAdder unhealthy =
            counter("etcd_server_health_failures", "The total number of failed health checks");

    private final Map<CheckVerdict, Long> verdicts = new ConcurrentHashMap<>();

    /**
     * Apply durations of successful commands by operation. The next map has those of rejected
     * commands.
     */
    private final Map<String, DurationHistogram> successDurations = new ConcurrentHashMap<>();

    private final Map<String, DurationHistogram> failureDurations = new ConcurrentHashMap<>();

    /** Results by the labels of a probe and one of its checks. There are only a few. */
    private final Map<String, CheckCounts> checks = new ConcurrentHashMap<>();

    private LongAdder counter(String name, String help) {
        counters.add(new Counter(name, help, new LongAdder()));
        return counters.getLast().count;
    }

    /** Has two names: etcd used the longer one until 3.5, and dashboards still do. */
    private LongAdder storeCounter(String operation) {
        String help = "Total number of " + operation + "s seen by this member.";
        LongAdder count = counter("etcd_mvcc_" + operation + "_total", help);
        counters.add(new Counter("etcd_debugging_mvcc_" + operation + "_total", help, count));
        return count;
    }

    public SnapshotLoadProgress snapshotLoad() {
        return snapshotLoad;
    }

    /** The results of one health check so far. */
    private static final class CheckCounts {
        private final LongAdder passed = new LongAdder();
        private final LongAdder failed = new LongAdder();
        private volatile boolean passes;

        private void add(boolean success) {
            (success ? passed : failed).increment();
            passes = success;
        }
    }

    /** Records an applied log entry. */
    void recordApply(String operation, boolean success, long nanos) {
        (success ? successDurations : failureDurations)
                .computeIfAbsent(operation, _ -> DurationHistogram.exponential(0.0001, 20))
                .record(nanos);
        if (nanos > SLOW_APPLY_NANOS) {
            slowApplies.increment();
        }
    }

    /** Records a put that succeeded. */
    void recordPut(long nanos) {
        recordApply("Put", true, nanos);
        puts.increment();
    }

    /** Records an applied store command and its result. */
    void recordApply(String operation, Result result, long nanos) {
        recordApply(operation, !(result instanceof Refusal), nanos);
        recordResult(result);
        if (result instanceof Result.Done) {
            switch (operation) {
                case "LeaseGrant" -> leasesGranted.increment();
                case "LeaseRevoke" -> leasesRevoked.increment();
                default -> {}
            }
        }
    }

    /** Counts the operations in the result of a read or a command. */
    public void recordResult(Result result) {
        switch (result) {
            case Result.PutResult _ -> puts.increment();
            case Result.DeleteResult _ -> deletes.increment();
            case Result.RangeResult _ -> ranges.increment();
            case Result.TxnResult txn -> {
                txns.increment();
                txn.results().forEach(this::recordResult);
            }
            case Result.CompactResult _, Result.Done _, Refusal _ -> {}
        }
    }

    /** Records a ReadIndex request. */
    void recordReadIndex(boolean success, long nanos) {
        if (!success) {
            failedReadIndexes.increment();
        }
        if (nanos > SLOW_READ_INDEX_NANOS) {
            slowReadIndexes.increment();
        }
    }

    /** Records a lease renewal on the leader. */
    public void recordLeaseRenewal() {
        leasesRenewed.increment();
    }

    /** Records the result of a request to {@code /health}. */
    public void recordHealth(boolean success) {
        (success ? healthy : unhealthy).increment();
    }

    /** Records the result of one check of {@code /livez} or {@code /readyz}. */
    public void recordHealthCheck(String probe, String check, boolean success) {
        checks.computeIfAbsent(labels("name", check, "type", probe), _ -> new CheckCounts())
                .add(success);
    }

    /** Writes all metrics. */
    public void write(PrometheusWriter out) {
        counters.forEach(each -> out.counter(each.name, each.help, each.count.sum()));
        out.beginHistogram(
                "etcd_server_apply_duration_seconds",
                "The latency distributions of v2 apply called by backend.");
        writeDurations(successDurations, "true", out);
        writeDurations(failureDurations, "false", out);
        writeHealthChecks(out);
        writeConsistencyChecks(out);
    }

    public void recordConsistencyCheck(CheckVerdict verdict) {
        verdicts.merge(verdict, 1L, Long::sum);
    }

    private void writeConsistencyChecks(PrometheusWriter out) {
        out.beginCounter(
                "jangada_consistency_checks_total",
                "Total number of consistency checks of this member's store, by their verdict.");
        for (CheckVerdict verdict : CheckVerdict.values()) {
            String label = labels("verdict", verdict.name().toLowerCase(Locale.ROOT));
            out.sample(label, verdicts.getOrDefault(verdict, 0L).longValue());
        }
    }

    private static void writeDurations(
            Map<String, DurationHistogram> durations, String success, PrometheusWriter out) {
        new TreeMap<>(durations)
                .forEach((operation, took) ->
                        out.histogramSamples(
                                labels("op", operation, "success", success, "version", "v3"),
                                took));
    }

    private void writeHealthChecks(PrometheusWriter out) {
        out.beginGauge("etcd_server_healthcheck", "The result of each kind of healthcheck.");
        checks.forEach((labels, check) -> out.sample(labels, check.passes ? 1 : 0));
        out.beginCounter(
                "etcd_server_healthchecks_total", "The total number of each kind of healthcheck.");
        checks.forEach((labels, check) -> {
            out.sample(labels + ",status=\"success\"", check.passed.sum());
            out.sample(labels + ",status=\"error\"", check.failed.sum());
        });
    }
}

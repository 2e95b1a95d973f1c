package io.jangada.server.metrics;

import static io.jangada.server.metrics.PrometheusWriter.labels;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;
import java.util.function.ToLongFunction;

/**
 * Memory, garbage collection and threads of this JVM, under the names of Prometheus's Java client.
 * The management beans are loaded at the first scrape, so they add nothing to the start.
 */
public final class JvmMetrics {
    private JvmMetrics() {}

    public static void write(PrometheusWriter out) {
        memory(out, "jvm_memory_used_bytes", "Bytes in use.", MemoryUsage::getUsed);
        memory(
                out,
                "jvm_memory_committed_bytes",
                "Bytes obtained from the operating system.",
                MemoryUsage::getCommitted);
        memory(
                out,
                "jvm_memory_max_bytes",
                "Limit in bytes, or -1 if there is none.",
                MemoryUsage::getMax);
        collections(out);
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        out.gauge("jvm_threads_current", "Live threads.", threads.getThreadCount());
        out.gauge("jvm_threads_daemon", "Live daemon threads.", threads.getDaemonThreadCount());
        out.gauge("jvm_threads_peak", "Most live threads at once.", threads.getPeakThreadCount());
        out.counter(
                "jvm_threads_started_total",
                "Threads started.",
                threads.getTotalStartedThreadCount());
    }

    private static void memory(
            PrometheusWriter out, String name, String help, ToLongFunction<MemoryUsage> value) {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        MemoryUsage other = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
        out.beginGauge(name, help)
                .sample(labels("area", "heap"), value.applyAsLong(heap))
                .sample(labels("area", "nonheap"), value.applyAsLong(other));
    }

    private static void collections(PrometheusWriter out) {
        out.begin(
                "jvm_gc_collection_seconds",
                "Number and duration of garbage collections; with G1 all are pauses.",
                "summary");
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            String labels = labels("gc", collector.getName());
            out.sample("_count", labels, (double) collector.getCollectionCount());
            out.sample("_sum", labels, collector.getCollectionTime() / 1e3);
        }
    }
}

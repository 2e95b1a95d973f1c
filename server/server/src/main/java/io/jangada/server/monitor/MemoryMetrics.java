package io.jangada.server.monitor;

import static io.jangada.server.metrics.PrometheusWriter.labels;

import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.server.metrics.PrometheusWriter;

import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** The metrics of the heap's shares, and of the memory account by kind. */
public record MemoryMetrics(MemoryBudget budget, MemoryAccount account, LongSupplier raftBytes) {

    /** Writes the metrics to {@code out}. */
    public void write(PrometheusWriter out) {
        out.gauge(
                "jangada_memory_budget_bytes",
                "The memory that the process stays within.",
                budget.totalBytes());
        out.beginGauge(
                "jangada_memory_heap_share_bytes", "The shares into which the heap is divided.");
        out.sample(labels("share", "account"), budget.accountBytes());
        out.sample(labels("share", "member"), budget.memberBytes());
        out.sample(labels("share", "raft"), budget.raftBytes());
        out.sample(labels("share", "store_cache"), budget.storeCacheBytes());
        out.sample(labels("share", "headroom"), budget.headroomBytes());
        out.gauge(
                "jangada_memory_account_bytes",
                "Memory that all kinds of use share.",
                account.totalBytes());
        byKind(out, "jangada_memory_used_bytes", "Memory in use, by kind.", account::usedBytes);
        out.sample(labels("kind", "raft"), raftBytes.getAsLong());
        byKind(
                out,
                "jangada_memory_max_bytes",
                "The most that a kind can use while the others keep to their guarantees.",
                account::bytesMax);
        byKind(
                out,
                "jangada_memory_waiting_calls",
                "Calls that wait for memory, by kind.",
                account::waiterCount);
        out.gauge(
                "jangada_response_memory_bytes",
                "Memory of the responses that clients have not read yet.",
                account.usedBytes(MemoryKind.RESPONSES));
        out.gauge(
                "jangada_response_memory_max_bytes",
                "Limit on the memory of the responses that clients have not read yet.",
                account.bytesMax(MemoryKind.RESPONSES));
    }

    private static void byKind(
            PrometheusWriter out, String name, String help, ToLongFunction<MemoryKind> value) {
        out.beginGauge(name, help);
        for (MemoryKind kind : MemoryKind.values()) {
            out.sample(labels("kind", kind.label()), value.applyAsLong(kind));
        }
    }
}

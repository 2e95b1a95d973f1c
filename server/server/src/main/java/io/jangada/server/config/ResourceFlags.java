package io.jangada.server.config;

import com.sun.management.OperatingSystemMXBean;

import io.jangada.database.internal.timer.AutoCompaction;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.node.Seed;
import io.jangada.server.etcd.state.ClusterQuota;

import org.jspecify.annotations.Nullable;

import java.lang.management.ManagementFactory;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;

/**
 * Reads the flags for memory, disk and history, whose meaning depends on the host or on each other.
 *
 * @param warnings receives one line for each value that is replaced
 */
record ResourceFlags(Flags flags, List<String> warnings) {
    /** The copies of one request, which are most in JSON, must fit beside the queues and caches. */
    private static final int HEAP_BYTES_PER_REQUEST_BYTE = 20;

    /** Even the smallest heap serves requests of this size. */
    private static final int REQUEST_BYTES_OF_ANY_HEAP = 4_000_000;

    /**
     * Lowers a limit that the heap cannot serve, because one request could then stop the member.
     */
    int requestBytesMax(long heapBytes) throws StartupException {
        long wanted = flags.get(ServerFlags.MAX_REQUEST_BYTES, warnings);
        long fits = Math.max(REQUEST_BYTES_OF_ANY_HEAP, heapBytes / HEAP_BYTES_PER_REQUEST_BYTE);
        if (wanted > fits) {
            long neededMiB = Math.ceilDiv(wanted * HEAP_BYTES_PER_REQUEST_BYTE, 1 << 20);
            warnings.add(
                    ("--max-request-bytes %d needs a heap of %d MiB, but the heap has %d MiB; using"
                         + " %d. Give every member --%s=%d, or with an explicit heap -Xmx%dm")
                            .formatted(
                                    wanted,
                                    neededMiB,
                                    heapBytes >> 20,
                                    fits,
                                    MemoryBudget.FLAG,
                                    MemoryBudget.totalBytesForHeap(neededMiB << 20),
                                    neededMiB));
        }
        return (int) Math.min(wanted, fits);
    }

    /**
     * Returns 0 if the flag is not set. Lowers a budget above the memory that the member can get.
     *
     * @param limitBytes the container's memory limit, or 0
     * @param isHeapDerived whether the heap follows from the budget
     */
    long memoryBudgetBytes(long limitBytes, boolean isHeapDerived) throws StartupException {
        long wanted = flags.get(ServerFlags.MEMORY_BUDGET_BYTES, warnings);
        String needs =
                "a member needs at least %d bytes (%d MiB)"
                        .formatted(MemoryBudget.BYTES_MIN, MemoryBudget.BYTES_MIN >> 20);
        if (wanted > 0 && wanted < MemoryBudget.BYTES_MIN) {
            throw new StartupException(
                    "--%s %d is too small: %s".formatted(MemoryBudget.FLAG, wanted, needs));
        }
        if (isHeapDerived && limitBytes > 0 && limitBytes < MemoryBudget.BYTES_MIN) {
            throw new StartupException(
                    "the memory limit of %d bytes is too small for --%s: %s; raise the limit of the container, or the service's MemoryMax= and MemoryHigh="
                            .formatted(limitBytes, MemoryBudget.FLAG, needs));
        }
        if (wanted == 0) {
            return 0;
        }
        long available = limitBytes > 0 ? limitBytes : hostMemoryBytes();
        if (wanted > available) {
            warnings.add(
                    "--%s %d is above the %s; using %d"
                            .formatted(
                                    MemoryBudget.FLAG,
                                    wanted,
                                    limitBytes > 0 ? "memory limit" : "host's memory",
                                    available));
        }
        return Math.min(wanted, available);
    }

    /** As in etcd, a negative value means no quota. Returns 0 for the default. */
    long quotaBytes() throws StartupException {
        Flag<Long> quota = ServerFlags.QUOTA_BACKEND_BYTES;
        long wanted = flags.isSet(quota) ? flags.get(quota, warnings) : 0;
        long restorableGib = Math.ceilDiv(Seed.STATE_BYTES_MAX, 1L << 30);
        if (wanted < 0 || wanted > restorableGib << 30) {
            warnings.add(
                    ("--quota-backend-bytes %d lets the store grow beyond %d GiB, and such"
                                    + " a store cannot be backed up")
                            .formatted(wanted, restorableGib));
        }
        return wanted < 0 ? ClusterQuota.NONE : wanted;
    }

    /** Returns null if auto-compaction is off. */
    AutoCompaction.@Nullable Policy compaction() throws StartupException {
        boolean byRevision = flags.get(ServerFlags.AUTO_COMPACTION_MODE).equals("revision");
        Flag<String> retention = ServerFlags.AUTO_COMPACTION_RETENTION;
        String text = flags.get(retention);
        // Unlike etcd's integer flags, a count here is always decimal.
        boolean isCount = text.matches("\\+?[0-9]{1,30}");
        if (isCount && byRevision) {
            long count = FlagValue.clamp(new BigInteger(text), 0, Long.MAX_VALUE);
            return count == 0 ? null : new AutoCompaction.Revisions(count);
        }
        Duration period =
                new FlagValue(retention, isCount ? text + "h" : text, warnings).duration();
        if (period.isNegative()) {
            warnings.add("%s %s is negative; auto-compaction is off".formatted(retention, text));
        }
        if (!period.isPositive()) {
            return null;
        }
        if (!byRevision) {
            return new AutoCompaction.Time(
                    new FlagValue(retention, text, warnings)
                            .interval(period, ServerFlags.INTERVAL_MIN));
        }
        warnings.add(
                ("%s %s keeps %d revisions, since revision mode counts the nanoseconds, as in"
                                + " etcd; give a count, or use --auto-compaction-mode=periodic")
                        .formatted(retention, text, period.toNanos()));
        return new AutoCompaction.Revisions(period.toNanos());
    }

    private static long hostMemoryBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                .getTotalMemorySize();
    }
}

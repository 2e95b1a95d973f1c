package io.jangada.server.config;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Seed;
import io.jangada.server.etcd.kv.AutoCompaction;
import io.jangada.server.etcd.state.ClusterQuota;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.memory.HeapSizing;
import io.jangada.server.memory.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;

/**
 * Reads the flags that hold a number or a duration. A value that etcd accepts and this server
 * cannot honour is replaced by the nearest one that it can, with a warning.
 */
final class NumericFlags {
    /** The largest stream limit that HTTP/2 can announce. */
    static final long STREAMS_MAX = (1L << 32) - 1;

    /** A larger request could hardly reach all members within the request timeout. */
    private static final int REQUEST_BYTES_MAX = 64 << 20;

    /** The copies of one request, which are most in JSON, must fit beside the queues and caches. */
    private static final int HEAP_BYTES_PER_REQUEST_BYTE = 20;

    private static final Duration PROGRESS_DEFAULT = Duration.ofMinutes(10);
    private static final Duration PROGRESS_MIN = Duration.ofMillis(100);
    private static final Duration RETENTION_MIN = Duration.ofMillis(100);
    private static final Duration SCRUB_INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration SCRUB_INTERVAL_MAX = Duration.ofDays(365);

    /** gRPC raises a shorter interval to this in etcd, too. */
    private static final Duration KEEPALIVE_MIN = Duration.ofSeconds(1);

    private static final long TOKEN_TTL_DEFAULT_SECONDS = 300;
    private static final long TOKEN_TTL_MAX_SECONDS = 1 << 30;

    private static final int BCRYPT_COST_DEFAULT = 10;
    private static final int BCRYPT_COST_MIN = 4;
    private static final int BCRYPT_COST_MAX = 31;

    private static final String RETENTION = "auto-compaction-retention";

    private final Flags flags;
    private final List<String> warnings;

    /**
     * @param warnings receives one line for each value that is replaced
     */
    NumericFlags(Flags flags, List<String> warnings) {
        this.flags = flags;
        this.warnings = warnings;
    }

    /** Returns the value of a flag, and refuses one outside {@code min} to {@code max}. */
    long inRange(String name, long fallback, long min, long max) throws StartupException {
        BigInteger value = integer(name, fallback);
        if (!value.equals(BigInteger.valueOf(clamp(value, min, max)))) {
            throw new StartupException(
                    "--%s must be between %d and %d, was %s".formatted(name, min, max, value));
        }
        return value.longValue();
    }

    /** Returns the value of a flag that is unsigned in etcd, moved into the supported range. */
    long clamped(String name, long fallback, long min, long max) throws StartupException {
        BigInteger value = integer(name, fallback);
        if (value.signum() < 0) {
            throw new StartupException("--%s must not be negative, was %s".formatted(name, value));
        }
        long used = clamp(value, min, max);
        if (!value.equals(BigInteger.valueOf(used))) {
            String bound = used == max ? "above the maximum" : "below the minimum";
            warnings.add("--%s %s is %s; using %d".formatted(name, value, bound, used));
        }
        return used;
    }

    /**
     * Lowers a limit that the heap cannot serve, because one request could then stop the member.
     */
    int requestBytesMax(long heapBytes) throws StartupException {
        long wanted = clamped("max-request-bytes", 1_572_864, 1, REQUEST_BYTES_MAX);
        long fits =
                Math.max(
                        Replica.UNSPLIT_COMMAND_BYTES_MAX, heapBytes / HEAP_BYTES_PER_REQUEST_BYTE);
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
        long wanted = clamped(MemoryBudget.FLAG, 0, 0, Long.MAX_VALUE);
        String needs =
                "a member needs at least %d bytes (%d MiB)"
                        .formatted(MemoryBudget.BYTES_MIN, MemoryBudget.BYTES_MIN >> 20);
        if (wanted > 0 && wanted < MemoryBudget.BYTES_MIN) {
            throw new StartupException(
                    "--%s %d is too small: %s".formatted(MemoryBudget.FLAG, wanted, needs));
        }
        if (isHeapDerived && limitBytes > 0 && limitBytes < MemoryBudget.BYTES_MIN) {
            throw new StartupException(
                    "the memory limit of %d bytes is too small for --%s: %s; raise the limit of the container or service"
                            .formatted(limitBytes, MemoryBudget.FLAG, needs));
        }
        if (wanted == 0) {
            return 0;
        }
        long available = limitBytes > 0 ? limitBytes : HeapSizing.availableBytes();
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
        long wanted = inRange("quota-backend-bytes", 0, Long.MIN_VALUE, Long.MAX_VALUE);
        long restorableGib = Math.ceilDiv(Seed.STATE_BYTES_MAX, 1L << 30);
        if (wanted < 0 || wanted > restorableGib << 30) {
            warnings.add(
                    ("--quota-backend-bytes %d lets the store grow beyond %d GiB, and snapshot"
                                    + " restore refuses a backup of more than that")
                            .formatted(wanted, restorableGib));
        }
        return wanted < 0 ? ClusterQuota.NONE : wanted;
    }

    int maxClusterVersion() throws StartupException {
        int latest = ClusterVersion.LATEST;
        return (int) inRange("max-cluster-version", latest, ClusterVersion.INITIAL, latest);
    }

    /** A negative limit admits no learner, as in etcd. */
    int learnersMax() throws StartupException {
        return (int) clamp(integer("max-learners", 1), 0, Integer.MAX_VALUE);
    }

    /** 0 means no limit, as in etcd. */
    long streamsMax() throws StartupException {
        long streams = clamped("max-concurrent-streams", 0, 0, STREAMS_MAX);
        return streams == 0 ? STREAMS_MAX : streams;
    }

    /** 0 means the default, as in etcd. */
    Duration tokenTtl() throws StartupException {
        long seconds = clamped("auth-token-ttl", 0, 0, TOKEN_TTL_MAX_SECONDS);
        return Duration.ofSeconds(seconds == 0 ? TOKEN_TTL_DEFAULT_SECONDS : seconds);
    }

    /** A cost that bcrypt does not have means the default, as in etcd. */
    int bcryptCost() throws StartupException {
        long cost = clamped("bcrypt-cost", BCRYPT_COST_DEFAULT, 0, Long.MAX_VALUE);
        if (BCRYPT_COST_MIN <= cost && cost <= BCRYPT_COST_MAX) {
            return (int) cost;
        }
        warnings.add(
                "--bcrypt-cost %d is not between %d and %d; using %d"
                        .formatted(cost, BCRYPT_COST_MIN, BCRYPT_COST_MAX, BCRYPT_COST_DEFAULT));
        return BCRYPT_COST_DEFAULT;
    }

    /** Returns zero if the server sends no pings. */
    Duration keepaliveInterval() throws StartupException {
        String name = "grpc-keepalive-interval";
        Duration interval = duration(name, "2h");
        return interval.isPositive() ? atLeast(name, interval, KEEPALIVE_MIN) : Duration.ZERO;
    }

    Duration watchProgressInterval() throws StartupException {
        String name = "watch-progress-notify-interval";
        Duration interval = duration(name, "0");
        return interval.isPositive() ? atLeast(name, interval, PROGRESS_MIN) : PROGRESS_DEFAULT;
    }

    /** Returns zero if scrubbing is off. */
    Duration scrubInterval() throws StartupException {
        String name = "scrub-interval";
        Duration interval = duration(name, "10m");
        if (interval.isNegative() || interval.compareTo(SCRUB_INTERVAL_MAX) > 0) {
            throw new StartupException(
                    "--%s must be between 0 and %dh, was %s"
                            .formatted(name, SCRUB_INTERVAL_MAX.toHours(), flags.text(name, "")));
        }
        return interval.isZero() ? interval : atLeast(name, interval, SCRUB_INTERVAL_MIN);
    }

    /** Returns null if auto-compaction is off. */
    AutoCompaction.@Nullable Policy compaction() throws StartupException {
        List<String> modes = List.of("periodic", "revision");
        boolean byRevision =
                ServerConfig.choice(flags, "auto-compaction-mode", "periodic", modes)
                        .equals("revision");
        String text = flags.text(RETENTION, "0");
        // Unlike etcd's integer flags, a count here is always decimal.
        boolean isCount = text.matches("\\+?[0-9]{1,30}");
        if (isCount && byRevision) {
            long count = clamp(new BigInteger(text), 0, Long.MAX_VALUE);
            return count == 0 ? null : new AutoCompaction.Revisions(count);
        }
        Duration period = parseDuration(RETENTION, isCount ? text + "h" : text);
        if (period.isNegative()) {
            warnings.add("--%s %s is negative; auto-compaction is off".formatted(RETENTION, text));
        }
        if (!period.isPositive()) {
            return null;
        }
        if (!byRevision) {
            return new AutoCompaction.Time(atLeast(RETENTION, period, RETENTION_MIN));
        }
        warnings.add(
                ("--%s %s keeps %d revisions, since revision mode counts the nanoseconds, as in"
                                + " etcd; give a count, or use --auto-compaction-mode=periodic")
                        .formatted(RETENTION, text, period.toNanos()));
        return new AutoCompaction.Revisions(period.toNanos());
    }

    private BigInteger integer(String name, long fallback) throws StartupException {
        String text = flags.text(name, Long.toString(fallback));
        BigInteger value = GoSyntax.integer(text).orElse(null);
        if (value == null) {
            throw new StartupException("--" + name + ": \"" + text + "\" is not an integer");
        }
        if (text.matches("0[0-7]+") && !value.equals(new BigInteger(text))) {
            warnings.add("--%s %s is octal, as in etcd; using %s".formatted(name, text, value));
        }
        return value;
    }

    private static long clamp(BigInteger value, long min, long max) {
        return value.max(BigInteger.valueOf(min)).min(BigInteger.valueOf(max)).longValue();
    }

    private Duration duration(String name, String fallback) throws StartupException {
        return parseDuration(name, flags.text(name, fallback));
    }

    /** Parses {@code text}; an error names the flag {@code name}. */
    static Duration parseDuration(String name, String text) throws StartupException {
        Duration duration = GoSyntax.duration(text).orElse(null);
        if (duration == null) {
            throw new StartupException(
                    "--" + name + ": \"" + text + "\" is not a duration such as 5s or 10m");
        }
        return duration;
    }

    private Duration atLeast(String name, Duration value, Duration min) {
        if (value.compareTo(min) >= 0) {
            return value;
        }
        warnings.add(
                "--%s %s is below the minimum; using %dms"
                        .formatted(name, flags.text(name, ""), min.toMillis()));
        return min;
    }
}

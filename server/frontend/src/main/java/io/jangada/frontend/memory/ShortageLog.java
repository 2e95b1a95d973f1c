package io.jangada.frontend.memory;

import io.jangada.node.internal.log.LogLimiter;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Warns that clients are refused for lack of memory, at most once in ten seconds for each kind.
 * Thread-safe.
 */
final class ShortageLog {
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Consumer<String> warnings;
    private final String advice;
    private final Map<MemoryKind, LogLimiter> limiters = new EnumMap<>(MemoryKind.class);

    ShortageLog(Consumer<String> warnings, String advice, LongSupplier nanoClock) {
        this.warnings = warnings;
        this.advice = advice;
        for (MemoryKind kind : MemoryKind.values()) {
            limiters.put(kind, new LogLimiter(1, Duration.ofNanos(INTERVAL_NANOS), nanoClock));
        }
    }

    void report(MemoryKind kind, LongSupplier usedBytes) {
        if (Objects.requireNonNull(limiters.get(kind)).tryAcquire()) {
            warnings.accept(
                    "a client was refused or dropped for lack of memory of the kind \"%s\", which holds %d bytes; %s"
                            .formatted(kind.label(), usedBytes.getAsLong(), advice));
        }
    }
}

package io.jangada.frontend.memory;

import java.util.EnumMap;
import java.util.Map;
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
    private final LongSupplier nanoClock;

    // Guarded by this.
    private final Map<MemoryKind, Long> loggedNanos = new EnumMap<>(MemoryKind.class);

    ShortageLog(Consumer<String> warnings, String advice, LongSupplier nanoClock) {
        this.warnings = warnings;
        this.advice = advice;
        this.nanoClock = nanoClock;
    }

    void report(MemoryKind kind, LongSupplier usedBytes) {
        if (tryBeginInterval(kind)) {
            warnings.accept(
                    "a client was refused or dropped for lack of memory of the kind \"%s\", which holds %d bytes; %s"
                            .formatted(kind.label(), usedBytes.getAsLong(), advice));
        }
    }

    private synchronized boolean tryBeginInterval(MemoryKind kind) {
        long nowNanos = nanoClock.getAsLong();
        Long lastNanos = loggedNanos.get(kind);
        if (lastNanos != null && nowNanos - lastNanos < INTERVAL_NANOS) {
            return false;
        }
        loggedNanos.put(kind, nowNanos);
        return true;
    }
}

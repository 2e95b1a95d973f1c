package io.jangada.bench.counts;

import io.jangada.bench.counts.BatchClient.CountedOperation;

import java.util.Locale;

/** What one operation costs three members together, in one unit. */
public record Count(CountedOperation operation, Unit unit, double value) {
    enum Unit {
        BYTES("allocated", "bytes", 1.07),
        CALLS("system calls for I/O", "calls", 1.12),
        RECORDS("written to the engine", "records", 1.02),
        METHODS("optimized by the JVM", "methods", 1.07);

        final String description;
        final String symbol;

        /** A ceiling is this factor above its count, which covers the variation between runs. */
        final double margin;

        Unit(String description, String symbol, double margin) {
            this.description = description;
            this.symbol = symbol;
            this.margin = margin;
        }
    }

    /** Returns the name of the count's ceiling, such as {@code put.bytes}. */
    String key() {
        return operation.label + "." + unit.name().toLowerCase(Locale.ROOT);
    }
}

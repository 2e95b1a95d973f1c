package io.jangada.bench.report;

import java.util.Locale;

/** Output helpers that all benchmarks share. */
public final class BenchOutput {
    private BenchOutput() {}

    /** Prints a progress message to standard error, apart from the results. */
    public static void progress(String message) {
        System.err.println("bench: " + message);
    }

    public static String formatNumber(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}

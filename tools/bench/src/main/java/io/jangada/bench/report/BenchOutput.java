package io.jangada.bench.report;

import java.util.Locale;

/** Output helpers that all benchmarks share. */
public final class BenchOutput {
    private BenchOutput() {}

    /** Prints a progress message to standard error, apart from the results. */
    public static void progress(String message) {
        System.err.println("bench: " + message);
    }

    /** Formats results alike in every locale. */
    @SuppressWarnings("AnnotateFormatMethod")
    public static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}

package io.jangada.embedded;

import java.nio.file.Path;

/** Lays out the report on a directory or a backup, as {@code jangada verify} does. */
final class ReportText {
    private final StringBuilder text = new StringBuilder();

    ReportText(Path subject) {
        text.append(oneLine(subject)).append('\n');
    }

    void add(String label, Object value) {
        text.append("  %-14s %s".formatted(label, oneLine(value))).append('\n');
    }

    String finish(boolean sound) {
        return text + (sound ? "  sound" : "  damaged");
    }

    private static String oneLine(Object value) {
        return value.toString().replaceAll("\\p{Cc}", "?");
    }
}

package io.jangada.node.internal.advice;

import java.util.regex.Pattern;

/** Makes untrusted text safe for a log. */
public final class LogText {
    private static final int LINE_CHARACTERS_MAX = 1024;
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private LogText() {}

    /**
     * Truncates untrusted text and replaces its control characters, so that it stays on one log
     * line.
     */
    public static String sanitize(String line) {
        String truncated =
                line.length() > LINE_CHARACTERS_MAX
                        ? line.substring(0, LINE_CHARACTERS_MAX) + "..."
                        : line;
        return CONTROL.matcher(truncated).replaceAll("?");
    }
}

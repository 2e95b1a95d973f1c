package io.jangada.transport;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;

/**
 * Logs at most one warning per interval, by default a second, so that a flood of bad input does not
 * flood the log. It is thread-safe, because all connections share one instance.
 */
final class RateLimitedLog {

    private static final int LINE_CHARACTERS_MAX = 1024;

    private final Logger log;
    private final Level level;
    private final long intervalNanos;
    private long lastLoggedNanos;
    private long suppressed;

    RateLimitedLog(Logger log) {
        this(log, Level.WARNING, Duration.ofSeconds(1));
    }

    RateLimitedLog(Logger log, Level level, Duration interval) {
        this.log = log;
        this.level = level;
        this.intervalNanos = interval.toNanos();
        this.lastLoggedNanos = System.nanoTime() - intervalNanos;
    }

    void warn(String line) {
        long suppressedBefore;
        synchronized (this) {
            long now = System.nanoTime();
            if (now - lastLoggedNanos < intervalNanos) {
                suppressed++;
                return;
            }
            lastLoggedNanos = now;
            suppressedBefore = suppressed;
            suppressed = 0;
        }
        String tail =
                suppressedBefore == 0
                        ? ""
                        : " (" + suppressedBefore + " earlier warnings were suppressed)";
        log.log(level, sanitize(line) + tail);
    }

    /**
     * Truncates untrusted text and replaces its control characters, so that it stays on one log
     * line.
     */
    static String sanitize(String line) {
        String truncated =
                line.length() > LINE_CHARACTERS_MAX
                        ? line.substring(0, LINE_CHARACTERS_MAX) + "..."
                        : line;
        return truncated.replaceAll("\\p{Cntrl}", "?");
    }
}

package io.jangada.server.log;

import ch.qos.logback.classic.Level;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Limits how many lines pass in each window of time. Each logger has its own limit, so a flood in
 * one cannot hide the events of another. Similar warnings have a lower limit, and while their flood
 * lasts only the summary of each window is logged. Thread-safe.
 */
final class LogRateLimiter {
    static final Duration WINDOW = Duration.ofSeconds(10);
    static final int LINES_PER_LOGGER_MAX = 500;
    static final int SIMILAR_LINES_MAX = 5;

    /** Two lines are similar if they differ only in numbers, such as ports and hexadecimal ids. */
    private static final Pattern NUMBER = Pattern.compile("\\b[a-f]{0,15}+[0-9][0-9a-f]*+");

    private static final int COMPARED_CHARACTERS_MAX = 256;

    private static final class Budget {
        private int linesLeft;
        private long suppressed;
        private LogLine last;

        Budget(int linesMax, LogLine first) {
            this.linesLeft = linesMax;
            this.last = first;
        }

        boolean take(LogLine line) {
            if (linesLeft > 0) {
                linesLeft--;
                return true;
            }
            suppressed++;
            last = line;
            return false;
        }

        LogLine summary(String what) {
            String text = "suppressed " + suppressed + what + "; the last was: " + last.text();
            suppressed = 0;
            return LogLine.now(last.level(), last.logger(), text);
        }
    }

    private final Map<String, Budget> loggers = new LinkedHashMap<>();

    /** Only a line that passed its logger's limit adds a key, which bounds this map. */
    private final Map<String, Budget> similar = new LinkedHashMap<>();

    /** Returns whether {@code line} is within the limits of the current window, and counts it. */
    synchronized boolean admit(LogLine line) {
        boolean ownEvent =
                line.logger().startsWith("io.jangada")
                        && !line.level().isGreaterOrEqual(Level.WARN);
        String key = ownEvent ? null : key(line);
        Budget known = key == null ? null : similar.get(key);
        if (known != null && !known.take(line)) {
            return false;
        }
        Budget all =
                loggers.computeIfAbsent(line.logger(), _ -> new Budget(LINES_PER_LOGGER_MAX, line));
        if (!all.take(line)) {
            return false;
        }
        if (key != null && known == null) {
            similar.put(key, new Budget(SIMILAR_LINES_MAX - 1, line));
        }
        return true;
    }

    /** Starts the next window and returns one summary for each limit that was exceeded. */
    synchronized List<LogLine> endWindow() {
        List<LogLine> summaries = new ArrayList<>();
        similar.values().removeIf(budget -> budget.suppressed == 0);
        for (Budget budget : similar.values()) {
            summaries.add(budget.summary(" similar lines"));
        }
        for (Budget budget : loggers.values()) {
            if (budget.suppressed > 0) {
                summaries.add(budget.summary(" lines"));
            }
        }
        loggers.clear();
        return summaries;
    }

    private static String key(LogLine line) {
        String text = line.text();
        String start = text.substring(0, Math.min(text.length(), COMPARED_CHARACTERS_MAX));
        return line.logger() + " " + NUMBER.matcher(start).replaceAll("0");
    }
}

package io.jangada.simtools.load;

import io.jangada.node.internal.timer.table.TimerTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Checks TM1 to TM4. The first member to reach a command or a firing advances a model of the
 * timers, and every other member and every replay must see what that member saw.
 */
final class TimerCheck {
    private record Call(long id, long millis, int pending) {}

    private final BiConsumer<String, String> report;
    private final LongSupplier latestMillis;
    private final TreeMap<Long, List<Call>> calls = new TreeMap<>();
    private final TreeMap<Long, Long> deadlines = new TreeMap<>();
    private long millis;

    /**
     * @param latestMillis the latest time that the replicated one may have reached
     */
    TimerCheck(BiConsumer<String, String> report, LongSupplier latestMillis) {
        this.report = report;
        this.latestMillis = latestMillis;
    }

    /**
     * @param deadline null for a command that cancels the timer
     * @param earliestMillis the time that the command must have reached
     * @param isOrdered whether the cluster version promises TM4
     */
    void onCommand(
            long index,
            long id,
            @Nullable Long deadline,
            TimerTable timers,
            long earliestMillis,
            boolean isOrdered) {
        if (!isFirst(index, 0, id, timers)) {
            return;
        }
        if (millis < earliestMillis) {
            report.accept(
                    "TM3",
                    "command %d has a time %d ms before it was sent"
                            .formatted(index, earliestMillis - millis));
        }
        if (isOrdered && deadlines.values().stream().anyMatch(each -> each <= millis)) {
            report.accept(
                    "TM4",
                    "command %d at %d overtook one of %s".formatted(index, millis, deadlines));
        }
        deadlines.compute(id, (key, old) -> deadline);
    }

    /**
     * Returns whether the firing is new.
     *
     * @param position counts the earlier calls of the entry
     * @param next the deadline that the timer sets for {@code id + 1}, or null
     */
    boolean onTimer(long index, int position, long id, @Nullable Long next, TimerTable timers) {
        if (!isFirst(index, position, id, timers)) {
            return false;
        }
        if (!deadlines.containsKey(id)
                || Collections.min(deadlines.entrySet(), Map.Entry.comparingByValue()).getKey()
                        != id) {
            report.accept("TM2", "entry %d fired timer %d of %s".formatted(index, id, deadlines));
        }
        Long deadline = deadlines.remove(id);
        if (deadline != null && deadline > millis) {
            report.accept("TM3", "timer %d for %d fired at %d".formatted(id, deadline, millis));
        }
        if (next != null) {
            deadlines.put(id + 1, next);
        }
        return true;
    }

    private boolean isFirst(long index, int position, long id, TimerTable timers) {
        Call call = new Call(id, timers.millis(), timers.size());
        List<Call> seen = calls.computeIfAbsent(index, key -> new ArrayList<>());
        if (position < seen.size()) {
            if (!seen.get(position).equals(call)) {
                report.accept("TM1", "entry %d had %s, and now %s".formatted(index, seen, call));
            }
            return false;
        }
        seen.add(call);
        if (index < calls.lastKey() || call.millis < millis) {
            report.accept(
                    "TM1", "entry %d has %s after the time %d".formatted(index, call, millis));
        }
        millis = call.millis;
        if (millis > latestMillis.getAsLong()) {
            report.accept(
                    "TM3",
                    "the time of entry %d is %d ms ahead of the clocks"
                            .formatted(index, millis - latestMillis.getAsLong()));
        }
        return true;
    }

    /** Names the timers that have yet to fire, or returns null. */
    @Nullable String pending() {
        return deadlines.isEmpty() ? null : "the timers " + deadlines + " have fired";
    }
}

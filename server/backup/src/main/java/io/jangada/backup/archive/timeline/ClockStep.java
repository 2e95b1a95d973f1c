package io.jangada.backup.archive.timeline;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Instant;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of times that a member's clock has skipped or repeated. It is stored as a file's name.
 *
 * @param index the last entry that the member had applied when it noticed the step
 */
public record ClockStep(long index, long lowMillis, long highMillis) {
    /** The precision of a restore by time. A smaller step, skew or lag is ignored. */
    public static final long TOLERANCE_MILLIS = 3000;

    private static final String FOLDER = "clock/";
    private static final Pattern NAME =
            Pattern.compile("(0\\d{18})-t(\\d{1,15})-t(\\d{1,15})\\.step");

    public static void list(Timeline timeline, Consumer<ClockStep> visitor) throws IOException {
        timeline.list(FOLDER, ClockStep::parse, visitor);
    }

    private static @Nullable ClockStep parse(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new ClockStep(
                        Long.parseLong(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)))
                : null;
    }

    /** Returns the step that two moments show, if the later one has the earlier time. */
    public static @Nullable ClockStep between(Moment earlier, Moment later) {
        return earlier.timeMillis() - later.timeMillis() > TOLERANCE_MILLIS
                ? new ClockStep(later.index(), later.timeMillis(), earlier.timeMillis())
                : null;
    }

    public ClockStep union(@Nullable ClockStep other) {
        return other == null
                ? this
                : new ClockStep(
                        Math.max(index, other.index),
                        Math.min(lowMillis, other.lowMillis),
                        Math.max(highMillis, other.highMillis));
    }

    public boolean covers(Instant time) {
        return !time.isBefore(Instant.ofEpochMilli(lowMillis))
                && !time.isAfter(Instant.ofEpochMilli(highMillis));
    }

    public String path() {
        return FOLDER + Timeline.padded(index) + "-t" + lowMillis + "-t" + highMillis + ".step";
    }

    @Override
    public String toString() {
        return "the recording clock has skipped or repeated times from %s to %s"
                .formatted(Instant.ofEpochMilli(lowMillis), Instant.ofEpochMilli(highMillis));
    }
}

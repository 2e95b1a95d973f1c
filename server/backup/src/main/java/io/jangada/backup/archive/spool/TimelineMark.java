package io.jangada.backup.archive.spool;

import io.jangada.backup.archive.timeline.Timeline;

import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the timeline of a history. Of two members' marks, the greater one is the later.
 *
 * @param rewrites how often the history is known to have been rewritten
 * @param name the chosen timeline; after a rewrite only the suffix that the next one will have;
 *     empty before either
 */
public record TimelineMark(long rewrites, String name) {
    public static final TimelineMark NONE = new TimelineMark(0, "");

    private static final Pattern TEXT =
            Pattern.compile("(\\d{1,18}):(|\\p{XDigit}{8}|" + Timeline.NAME.pattern() + ")");
    private static final Comparator<TimelineMark> ORDER =
            Comparator.comparingLong(TimelineMark::rewrites)
                    .thenComparing(TimelineMark::isChosen)
                    .thenComparing(
                            mark -> mark.isChosen() ? Timeline.sortKey(mark.name) : mark.name);

    static TimelineMark ofRewrite(long rewrites, int random) {
        return new TimelineMark(rewrites, Timeline.suffix(random));
    }

    static TimelineMark parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not a timeline mark: " + text);
        }
        return new TimelineMark(Long.parseLong(parts.group(1)), parts.group(2));
    }

    TimelineMark max(TimelineMark other) {
        return ORDER.compare(this, other) < 0 ? other : this;
    }

    private boolean isChosen() {
        return name.contains("-");
    }

    /** A forced cluster has a new ID, and inherits the mark of the old one. */
    public boolean isChosenFor(long clusterId) {
        return name.startsWith("%016x".formatted(clusterId));
    }

    public boolean awaitsTimeline() {
        return !name.isEmpty() && !isChosen();
    }

    public boolean names(Timeline timeline) {
        return !name.isEmpty() && timeline.name().endsWith(name);
    }

    /** Whether the timeline may hold a history that the cluster has left. */
    public boolean hasLeft(Timeline timeline) {
        return awaitsTimeline()
                ? !names(timeline)
                : isChosenFor(timeline.clusterId()) && timeline.name().compareTo(name) < 0;
    }

    @Override
    public String toString() {
        return rewrites + ":" + name;
    }
}

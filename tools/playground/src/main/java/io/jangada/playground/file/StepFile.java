package io.jangada.playground.file;

import io.jangada.playground.timeline.PlaybackTimeline;

import java.util.List;

/** An opened file. Step n is at position n × {@link #STEP}. Immutable. */
public interface StepFile {
    /** The distance between two steps, which gives their messages room to travel. */
    long STEP = 20_000;

    /** The length of one {@link #window}. */
    long WINDOW = 200 * STEP;

    /**
     * What the page says about a file.
     *
     * @param kind "failure" or "recording"
     * @param end the position of the last step
     */
    record Summary(
            String kind,
            String title,
            List<String> notes,
            long end,
            long electionTimeoutMaxMicros) {}

    /** Describes the file. */
    Summary summary();

    /** Returns the window that begins at {@code from}, which must be the position of a step. */
    PlaybackTimeline window(long from);
}

package io.jangada.playground.timeline;

import java.util.List;

/**
 * Everything that the page needs to draw the positions from {@code from} up to, but excluding,
 * {@code until}. A position is a microsecond of a run, or a multiple of the step number in a file.
 *
 * @param frames the first has every server, and each later one only those that changed
 * @param messages the messages that are in flight at some position of this window
 * @param events the events of this window, and the latest ones before it
 * @param elections the latest positions at which a leader was elected
 */
public record PlaybackTimeline(
        long from,
        long until,
        List<TimelineFrame> frames,
        List<MessageView> messages,
        List<TimelineEvent> events,
        List<Long> elections) {}

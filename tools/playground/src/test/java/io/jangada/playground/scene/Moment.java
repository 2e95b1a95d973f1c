package io.jangada.playground.scene;

import io.jangada.playground.timeline.LogView;
import io.jangada.playground.timeline.PlaybackTimeline;
import io.jangada.playground.timeline.ServerView;
import io.jangada.playground.timeline.TimelineEvent;
import io.jangada.playground.timeline.TimelineFrame;

import java.util.List;
import java.util.stream.Collectors;

/** One position of a run, as the page gets it. */
record Moment(TimelineFrame frame, List<String> events) {
    static Moment of(Run run, long at) {
        PlaybackTimeline window = run.window(at);
        return new Moment(
                window.frames().getFirst(),
                window.events().stream()
                        .filter(event -> event.at() <= at)
                        .map(TimelineEvent::text)
                        .toList());
    }

    ServerView server(int number) {
        return frame.servers().get(number - 1);
    }

    /** The terms of each log, as in "12 12 1". */
    String logs() {
        return frame.servers().stream()
                .map(server -> terms(server.log()))
                .collect(Collectors.joining(" "));
    }

    /** Each server's role and term, as in "L2 F2 -1". A dash stands for a server that is down. */
    String roles() {
        return frame.servers().stream()
                .map(server ->
                        (server.role() == null ? "-" : server.role().name().substring(0, 1))
                                + server.term())
                .collect(Collectors.joining(" "));
    }

    List<Long> commits() {
        return frame.servers().stream().map(server -> server.log().commit()).toList();
    }

    private static String terms(LogView log) {
        return log.entries().stream()
                .map(entry -> Long.toString(entry.term()))
                .collect(Collectors.joining());
    }
}

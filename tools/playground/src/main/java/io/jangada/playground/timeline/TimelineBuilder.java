package io.jangada.playground.timeline;

import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Is told everything from the start of a run, in order, and keeps what one window needs. */
public final class TimelineBuilder {
    private static final int EARLIER_EVENTS_MAX = 100;
    private static final int ELECTIONS_MAX = 200;

    /** How long the page shows where a message was lost. */
    private static final long LOSS_MARK_LENGTH = 10_000;

    private final long from;
    private final long until;
    private final List<TimelineFrame> frames = new ArrayList<>();
    private final Map<String, ServerView> shown = new TreeMap<>();
    private final List<MessageView> messages = new ArrayList<>();
    private final ArrayDeque<TimelineEvent> events = new ArrayDeque<>();
    private final ArrayDeque<Long> elections = new ArrayDeque<>();

    /**
     * Creates a builder for the positions from {@code from} up to, but excluding, {@code until}.
     */
    public TimelineBuilder(long from, long until) {
        this.from = from;
        this.until = until;
    }

    /** Returns whether the window contains a position. */
    public boolean contains(long at) {
        return at >= from && at < until;
    }

    /** Adds a frame that has every server. */
    public void add(TimelineFrame frame) {
        List<ServerView> changed = new ArrayList<>();
        for (ServerView server : frame.servers()) {
            if (!server.equals(shown.put(server.name(), server))) {
                changed.add(server);
            }
        }
        frames.add(frame.withServers(changed));
    }

    /** Adds a message that travels between two positions, if it shows in the window. */
    public void addMessage(
            long id,
            ServerId sender,
            ServerId receiver,
            Message message,
            long sentAt,
            long arrivesAt,
            @Nullable Long lostAt) {
        if (sentAt < until && arrivesAt + LOSS_MARK_LENGTH >= from) {
            messages.add(
                    new MessageView(
                            id,
                            ServerNames.of(sender),
                            ServerNames.of(receiver),
                            sentAt,
                            arrivesAt,
                            lostAt,
                            MessageContent.of(message)));
        }
    }

    /** Adds an event, unless it comes after the window. */
    public void add(TimelineEvent event) {
        if (event.at() < until) {
            if (event.at() < from && events.size() == EARLIER_EVENTS_MAX) {
                events.remove();
            }
            events.add(event);
        }
    }

    void addElection(long at) {
        if (elections.size() == ELECTIONS_MAX) {
            elections.remove();
        }
        elections.add(at);
    }

    /** Returns the window. */
    public PlaybackTimeline build() {
        return new PlaybackTimeline(
                from,
                until,
                List.copyOf(frames),
                List.copyOf(messages),
                List.copyOf(events),
                List.copyOf(elections));
    }
}

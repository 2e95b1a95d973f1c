package io.jangada.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.jangada.embedded.RaftListener;
import io.jangada.embedded.RecordingListener;
import io.jangada.embedded.internal.member.EventQueue.Event;
import io.jangada.embedded.internal.member.MemberEvents.Kind;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

class EventQueueTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> seen = new ArrayList<>();
    private final EventQueue<RaftListener> queue =
            new EventQueue<>(new RaftListener() {}, tasks::add, System.getLogger("test"));

    private void add(Kind kind, String name) {
        queue.add(new Event<>(kind, name, _ -> seen.add(name)));
    }

    @Test
    void oneTaskDeliversAllEventsInOrderDespiteExceptions() {
        add(Kind.ROLE, "first");
        queue.add(
                new Event<>(
                        Kind.ROLE,
                        "failing",
                        _ -> {
                            throw new AssertionError("from the listener");
                        }));
        add(Kind.MEMBERSHIP, "second");
        assertThat(tasks).hasSize(1);
        tasks.remove().run();
        add(Kind.ROLE, "third");
        tasks.remove().run();

        assertThat(seen).containsExactly("first", "second", "third");
    }

    @Test
    void keepsEveryEventUpToItsCapacity() {
        IntStream.range(0, EventQueue.CAPACITY).forEach(each -> add(Kind.ROLE, "role " + each));
        tasks.remove().run();

        assertThat(seen).hasSize(EventQueue.CAPACITY);
    }

    @Test
    void beyondItKeepsTheLatestOfEachKind() {
        add(Kind.REMOVED, "removed");
        add(Kind.MEMBERSHIP, "members");
        IntStream.rangeClosed(3, EventQueue.CAPACITY + 1)
                .forEach(each -> add(Kind.ROLE, "" + each));
        tasks.remove().run();

        assertThat(seen).containsExactly("removed", "members", "" + (EventQueue.CAPACITY + 1));
    }

    @Test
    void keepsMoreKindsThanItsCapacityAndStaysBounded() {
        int kinds = 3 * EventQueue.CAPACITY;
        IntStream.range(0, 10 * kinds)
                .forEach(each ->
                        queue.add(new Event<>(each % kinds, "event", _ -> seen.add("" + each))));
        tasks.remove().run();

        assertThat(seen)
                .hasSizeBetween(kinds, 2 * kinds)
                .contains("" + 9 * kinds)
                .endsWith("" + (10 * kinds - 1));
    }

    @Test
    void lateListenerGetsWhatStillHolds() {
        MemberEvents events = new MemberEvents(new ServerId(1), tasks::add, log -> log);
        events.following(new ServerId(2), 1);
        events.removed("");
        events.leading(2);
        RecordingListener late = new RecordingListener();
        events.addListener(late);
        tasks.remove().run();

        assertThat(late.events).containsExactly("no leader", "removed");
        IntStream.range(1, MemberEvents.LISTENERS_MAX).forEach(_ -> events.addListener(late));
        assertThatIllegalStateException().isThrownBy(() -> events.addListener(late));
    }
}

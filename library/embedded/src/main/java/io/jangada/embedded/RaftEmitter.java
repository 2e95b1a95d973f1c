package io.jangada.embedded;

import io.jangada.embedded.internal.member.EventBuffer;

import org.jspecify.annotations.Nullable;

/**
 * Takes the events of one {@link RaftTopic} from one instance of a state machine. It discards them
 * unless a builder {@linkplain RaftNodeBuilder#publish publishes} it, so the state machine also
 * runs in a simulation or a unit test.
 *
 * @param <E> the type of the events
 */
public final class RaftEmitter<E> {
    final RaftTopic<E> topic;

    /** Set by the builder, before the apply thread starts. */
    @Nullable EventBuffer<E> buffer;

    RaftEmitter(RaftTopic<E> topic) {
        this.topic = topic;
    }

    /**
     * Emits an event, without waiting for a subscriber. Call it only while applying a log entry.
     * Every member must emit the same events in the same order.
     *
     * <p>It does not throw. If the codec fails, the event exceeds 1 MiB or the topic's buffer, or
     * {@code index} belongs to an earlier entry, the member logs a warning, and the topic's
     * subscribers get {@link FailureReason#EVENTS_LOST}.
     *
     * @param index the index of the entry that is being applied
     */
    public void emit(long index, E event) {
        if (buffer != null) {
            buffer.add(index, event);
        }
    }
}

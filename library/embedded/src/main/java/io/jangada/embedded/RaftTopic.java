package io.jangada.embedded;

import io.jangada.embedded.internal.Arguments;
import io.jangada.node.RaftCodec;

/**
 * Declares a stream of events, which a state machine {@linkplain RaftEmitter emits} and a {@link
 * RaftClient} subscribes to. It is immutable.
 *
 * @param <E> the type of the events
 */
public final class RaftTopic<E> {
    final String name;
    final RaftCodec<E> codec;

    private RaftTopic(String name, RaftCodec<E> codec) {
        this.name = Arguments.requireName("a topic's name", name);
        this.codec = Arguments.requireNonNull("codec", codec);
    }

    /**
     * Returns a topic whose events have this codec.
     *
     * @param name 1 to 64 letters, digits, dots, hyphens and underscores
     */
    public static <E> RaftTopic<E> of(String name, RaftCodec<E> codec) {
        return new RaftTopic<>(name, codec);
    }

    /** Returns an emitter for one instance of a state machine. */
    public RaftEmitter<E> newEmitter() {
        return new RaftEmitter<>(this);
    }

    @Override
    public String toString() {
        return "RaftTopic[%s: %s]".formatted(name, codec.name());
    }
}

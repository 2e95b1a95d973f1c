package io.jangada.node;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a {@link StateMachine}: its state at one moment, as a stream of byte chunks.
 *
 * <p>The apply thread creates it, which must be quick. Another thread then reads it to the end
 * while commands keep changing the state machine. It must therefore be a copy, or refer only to
 * data that is never modified in place.
 *
 * <p>Equal states must produce equal bytes on every member, because an interrupted download resumes
 * from any other member that has a snapshot of the same index. A {@link DurableStateMachine} is
 * exempt from this.
 */
public interface Image extends AutoCloseable {
    /**
     * Returns the next chunk, or null at the end. A chunk is not empty and should not be much
     * larger than 1 MiB. Called by one thread at a time.
     */
    @Nullable Bytes next();

    /**
     * Releases the resources of this snapshot. Called once, on any thread, possibly before all
     * chunks were read.
     */
    @Override
    default void close() {}

    /**
     * Returns a snapshot of the given bytes, for a state that is small enough to serialize at once.
     */
    static Image of(Bytes whole) {
        return new Image() {
            private int at;

            @Override
            public @Nullable Bytes next() {
                if (at == whole.size()) {
                    return null;
                }
                Bytes part = whole.slice(at, Math.min(whole.size(), at + (1 << 20)));
                at += part.size();
                return part;
            }
        };
    }
}

package io.jangada.node;

import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A snapshot restorer: consumes the bytes that an {@link Image} produced, in the same order but
 * with different chunk boundaries.
 *
 * <p>The apply thread makes all calls. The state machine must keep its old state until {@link #end}
 * replaces it. If the member stops first, {@code end} is never called and nothing may have changed.
 */
public interface Loader {
    /**
     * Consumes the next chunk of the snapshot.
     *
     * @throws IllegalArgumentException if the bytes are not a valid snapshot, which stops the
     *     member
     */
    void take(Bytes piece);

    /**
     * Called after the last chunk: replaces the state machine's state with the snapshot's.
     *
     * @throws IllegalArgumentException if the snapshot is incomplete or invalid, which stops the
     *     member
     */
    void end();

    /**
     * Returns a restorer that buffers the whole snapshot in memory and passes it to {@code load} at
     * the end. Use it for a small state.
     */
    static Loader whole(Consumer<Bytes> load) {
        return new Loader() {
            private ByteBuffer all = ByteBuffer.allocate(1024);

            @Override
            public void take(Bytes piece) {
                if (all.remaining() < piece.size()) {
                    int size = Math.max(2 * all.capacity(), all.position() + piece.size());
                    all = ByteBuffer.allocate(size).put(all.flip());
                }
                piece.writeTo(all);
            }

            @Override
            public void end() {
                load.accept(Bytes.copyOf(all.flip()));
            }
        };
    }
}

package io.jangada.raft.internal;

import io.jangada.raft.Bytes;
import io.jangada.raft.Message;

import java.nio.ByteBuffer;

/**
 * Holds one result of {@link Codec} at a time, for a caller that encodes often and keeps nothing.
 * It is not thread-safe.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class CodecBuffer {
    private final CodecWriter writer = new CodecWriter();

    public CodecBuffer() {}

    /** Replaces the content with the bytes of {@link Codec#encode(Input)}. */
    public void encode(Input input) {
        Codec.write(writer.restart(), input);
    }

    /** Replaces the content with the bytes of {@link Codec#encode(Message)}. */
    public void encode(Message message) {
        Codec.write(writer.restart(), message);
    }

    /** Returns the length of the content in bytes. */
    public int size() {
        return writer.size();
    }

    /** Writes the content to {@code target}, which must have {@link #size} bytes remaining. */
    public void writeTo(ByteBuffer target) {
        writer.writeTo(target);
    }

    /** Returns the {@link Bytes#hashCode} of the content. */
    public int contentHash() {
        return writer.contentHash();
    }
}

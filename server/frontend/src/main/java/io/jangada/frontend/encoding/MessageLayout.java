package io.jangada.frontend.encoding;

import com.google.protobuf.Message;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Describes a protobuf message as a sequence of parts, in the order of their field numbers. Its
 * size is known before any element of a repeated field is loaded. Built by one thread, and
 * read-only afterwards.
 */
public final class MessageLayout implements MessagePart {
    /** Loads the elements of a repeated field. */
    public interface ElementLoader {
        /**
         * Returns an element, which is valid until the next call. It is called for each index in
         * ascending order, by one thread at a time, and may wait for the disk. An index is repeated
         * only after {@link MessageEncoder#unload}.
         */
        MessagePart load(int index);

        /** Releases what only saves time. A thread calls this after its loads, before it waits. */
        default void pause() {}
    }

    /** Parts that are loaded one by one. */
    record Elements(int count, ElementLoader loader, long bytes) implements MessagePart {
        @Override
        public void writeTo(FieldWriter out) {
            try {
                for (int i = 0; i < count; i++) {
                    loader.load(i).writeTo(out);
                }
            } finally {
                loader.pause();
            }
        }
    }

    /** A part that has no class of its own. */
    record Written(long bytes, Consumer<FieldWriter> writing) implements MessagePart {
        @Override
        public void writeTo(FieldWriter out) {
            writing.accept(out);
        }
    }

    final List<MessagePart> parts = new ArrayList<>(4);
    private long bytes;
    private int elementBytesMax;

    public MessageLayout add(MessagePart part) {
        parts.add(part);
        bytes += part.bytes();
        return this;
    }

    /** See {@link FieldWriter#writeNumber}. */
    public MessageLayout addNumber(Field field, long value) {
        return value == 0
                ? this
                : add(new Written(field.sizeOfNumber(value), out -> out.writeNumber(field, value)));
    }

    /** See {@link FieldWriter#writeBytes}. */
    public MessageLayout addBytes(Field field, byte[] value) {
        return add(
                new Written(field.sizeOfBytes(value.length), out -> out.writeBytes(field, value)));
    }

    /** See {@link FieldWriter#writeFields}. */
    public MessageLayout addFields(Message message) {
        return add(new Written(message.getSerializedSize(), out -> out.writeFields(message)));
    }

    /** Adds a nested message, whose fields are those that {@code content} adds to this layout. */
    public MessageLayout addMessage(Field field, Runnable content) {
        Written end = new Written(0, out -> out.endMessage(field));
        int start = parts.size();
        long bytesBefore = bytes;
        parts.add(end); // It keeps the place until the length is known.
        content.run();
        long length = bytes - bytesBefore;
        long beginBytes = field.sizeOfMessage(length) - length;
        parts.set(start, new Written(beginBytes, out -> out.beginMessage(field, length)));
        bytes += beginBytes;
        return add(end);
    }

    /** Adds {@code count} elements that are cheap to load, and loads each once to measure it. */
    public MessageLayout addElements(int count, ElementLoader loader) {
        long totalBytes = 0;
        long largestBytes = 0;
        for (int i = 0; i < count; i++) {
            long size = loader.load(i).bytes();
            totalBytes += size;
            largestBytes = Math.max(largestBytes, size);
        }
        return addMeasured(count, loader, totalBytes, Math.toIntExact(largestBytes));
    }

    /**
     * Adds {@code count} elements that the caller has measured.
     *
     * @param totalBytes the sum of their {@link MessagePart#bytes}
     * @param largestBytes about the size of the largest
     */
    public MessageLayout addMeasured(
            int count, ElementLoader loader, long totalBytes, int largestBytes) {
        elementBytesMax = Math.max(elementBytesMax, largestBytes);
        return count == 0 ? this : add(new Elements(count, loader, totalBytes));
    }

    /** Returns the size in protobuf's encoding, which may exceed what protobuf can parse. */
    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public void writeTo(FieldWriter out) {
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).writeTo(out);
        }
    }

    /** Returns about the size of the largest element. */
    public int elementBytesMax() {
        return elementBytesMax;
    }
}

package io.jangada.frontend.encoding;

import com.google.protobuf.Message;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Describes a protobuf message as a sequence of parts, in the order of their field numbers. Its
 * size is known before any element of a repeated field is loaded. Built by one thread, and
 * read-only afterwards.
 */
public final class MessageLayout implements MessagePart {
    /** Parts that are loaded one by one. */
    record Elements(int count, IntFunction<? extends MessagePart> load, long bytes)
            implements MessagePart {
        @Override
        public void writeTo(FieldWriter out) {
            for (int i = 0; i < count; i++) {
                load.apply(i).writeTo(out);
            }
        }
    }

    private record NumberField(Field field, long value) implements MessagePart {
        @Override
        public long bytes() {
            return field.sizeOfNumber(value);
        }

        @Override
        public void writeTo(FieldWriter out) {
            out.writeNumber(field, value);
        }
    }

    private record Fields(Message message) implements MessagePart {
        @Override
        public long bytes() {
            return message.getSerializedSize();
        }

        @Override
        public void writeTo(FieldWriter out) {
            out.writeFields(message);
        }
    }

    private record Begin(Field field, long contentBytes) implements MessagePart {
        @Override
        public long bytes() {
            return field.sizeOfMessage(contentBytes) - contentBytes;
        }

        @Override
        public void writeTo(FieldWriter out) {
            out.beginMessage(field, contentBytes);
        }
    }

    private record End(Field field) implements MessagePart {
        @Override
        public long bytes() {
            return 0;
        }

        @Override
        public void writeTo(FieldWriter out) {
            out.endMessage(field);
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
        return value == 0 ? this : add(new NumberField(field, value));
    }

    /** See {@link FieldWriter#writeFields}. */
    public MessageLayout addFields(Message message) {
        return add(new Fields(message));
    }

    /** Adds a nested message, whose fields are those that {@code content} adds to this layout. */
    public MessageLayout addMessage(Field field, Runnable content) {
        End end = new End(field);
        int start = parts.size();
        long bytesBefore = bytes;
        parts.add(end); // It keeps the place until the length is known.
        content.run();
        Begin begin = new Begin(field, bytes - bytesBefore);
        parts.set(start, begin);
        bytes += begin.bytes();
        return add(end);
    }

    /** Adds {@code count} elements that are cheap to load, and loads each once to measure it. */
    public MessageLayout addElements(int count, IntFunction<? extends MessagePart> load) {
        long totalBytes = 0;
        long largestBytes = 0;
        for (int i = 0; i < count; i++) {
            long size = load.apply(i).bytes();
            totalBytes += size;
            largestBytes = Math.max(largestBytes, size);
        }
        return addMeasured(count, load, totalBytes, Math.toIntExact(largestBytes));
    }

    /**
     * Adds {@code count} elements that the caller has measured.
     *
     * @param load is called for each index in ascending order, by one thread at a time, and may
     *     wait for the disk; an index is repeated only after {@link MessageEncoder#unload}
     * @param totalBytes the sum of their {@link MessagePart#bytes}
     * @param largestBytes about the size of the largest
     */
    public MessageLayout addMeasured(
            int count, IntFunction<? extends MessagePart> load, long totalBytes, int largestBytes) {
        elementBytesMax = Math.max(elementBytesMax, largestBytes);
        return count == 0 ? this : add(new Elements(count, load, totalBytes));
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

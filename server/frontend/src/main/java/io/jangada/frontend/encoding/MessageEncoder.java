package io.jangada.frontend.encoding;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Writes a {@link MessageLayout} into consecutive buffers of any sizes. A part that crosses the end
 * of a buffer is written again into the next, without the bytes that are done. So a value is copied
 * only once, and at most one element is held between two buffers. Used by one thread at a time.
 */
public final class MessageEncoder {
    /** The prefix of a gRPC message: a compression flag and the length. */
    public static final int GRPC_PREFIX_BYTES = 1 + Integer.BYTES;

    private static final long UNKNOWN_LENGTH = -1;
    private static final byte[] NO_BYTES = {};

    private final FieldWriter writer;
    private final List<MessagePart> parts;
    private final MessagePart before;
    private final MessagePart after;
    private final long expectedBytes;

    private long writtenBytes;

    /** -1 stands for {@link #before}, and the number of parts for {@link #after}. */
    private int partIndex = -1;

    private int elementIndex;

    /** The part or the element at those indexes, if it is loaded. */
    private @Nullable MessagePart current;

    /** How much of it the earlier buffers have got. */
    private long currentOffset;

    private MessageEncoder(
            FieldWriter writer,
            byte[] before,
            MessageLayout layout,
            byte[] after,
            long expectedBytes) {
        this.writer = writer;
        this.parts = layout.parts;
        this.before = framing(before);
        this.after = framing(after);
        this.expectedBytes = expectedBytes;
    }

    /** Returns what precedes or follows the message's fields. */
    private static MessagePart framing(byte[] literal) {
        return new MessageLayout.Written(literal.length, fields -> fields.writeFraming(literal));
    }

    /** Returns the encoder of one uncompressed gRPC message. */
    public static MessageEncoder grpc(MessageLayout layout) {
        byte[] prefix =
                ByteBuffer.allocate(GRPC_PREFIX_BYTES)
                        .putInt(1, Math.toIntExact(layout.bytes()))
                        .array();
        return new MessageEncoder(
                new ProtobufFieldWriter(),
                prefix,
                layout,
                NO_BYTES,
                prefix.length + layout.bytes());
    }

    /** Returns the encoder of a JSON object between two texts. */
    public static MessageEncoder json(String before, MessageLayout layout, String after) {
        return new MessageEncoder(
                new JsonFieldWriter(),
                before.concat("{").getBytes(StandardCharsets.UTF_8),
                layout,
                "}".concat(after).getBytes(StandardCharsets.UTF_8),
                UNKNOWN_LENGTH);
    }

    /** Returns the whole message in protobuf's encoding. */
    public static byte[] toProtobuf(MessagePart message) {
        byte[] bytes = new byte[Math.toIntExact(message.bytes())];
        writeProtobuf(message, ByteBuffer.wrap(bytes));
        return bytes;
    }

    /**
     * Writes the whole message in protobuf's encoding.
     *
     * @throws IllegalStateException if it does not exactly fill {@code target}
     */
    public static void writeProtobuf(MessagePart message, ByteBuffer target) {
        FieldWriter whole = new ProtobufFieldWriter();
        whole.out.open(target, 0);
        message.writeTo(whole);
        if (target.hasRemaining() || whole.out.excessBytes() > 0) {
            throw wrongSize(/* shorter= */ target.hasRemaining(), message.bytes());
        }
    }

    /** Returns the whole message as JSON between two ASCII texts. It loads each element twice. */
    public static byte[] toJson(String before, MessagePart message, String after) {
        FieldWriter counter = new JsonFieldWriter();
        message.writeTo(counter);
        counter.writeFraming(NO_BYTES);
        long length = before.length() + "{}".length() + after.length() + counter.out.excessBytes();
        ByteBuffer text = ByteBuffer.allocate(Math.toIntExact(length));
        boolean _ = json(before, new MessageLayout().add(message), after).fill(text);
        return text.array();
    }

    private static IllegalStateException wrongSize(boolean shorter, long announcedBytes) {
        return new IllegalStateException(
                "the message is %s than the %d bytes that were announced"
                        .formatted(shorter ? "shorter" : "longer", announcedBytes));
    }

    /**
     * Writes the next bytes until {@code target} is full. Returns true if the message is complete,
     * and false if at least one byte remains.
     *
     * @throws IllegalStateException if the elements do not have the size that the layout states
     */
    public boolean fill(ByteBuffer target) {
        int start = target.position();
        while (partIndex <= parts.size() && tryWriteCurrent(target)) {
            advance();
        }
        writtenBytes += target.position() - start;
        boolean complete = partIndex > parts.size();
        // The client would misread a message of another size, so it must not get its end.
        if (expectedBytes != UNKNOWN_LENGTH
                && (complete ? writtenBytes != expectedBytes : writtenBytes >= expectedBytes)) {
            throw wrongSize(/* shorter= */ writtenBytes < expectedBytes, expectedBytes);
        }
        return complete;
    }

    private boolean tryWriteCurrent(ByteBuffer target) {
        if (current == null) {
            MessagePart part = part();
            current =
                    part instanceof MessageLayout.Elements elements
                            ? elements.loader().load(elementIndex)
                            : part;
        }
        int start = target.position();
        writer.mark();
        writer.out.open(target, currentOffset);
        current.writeTo(writer);
        if (writer.out.excessBytes() == 0) {
            return true;
        }
        writer.reset();
        currentOffset += target.position() - start;
        return false;
    }

    private MessagePart part() {
        if (partIndex < 0) {
            return before;
        }
        return partIndex < parts.size() ? parts.get(partIndex) : after;
    }

    private void advance() {
        current = null;
        currentOffset = 0;
        elementIndex++;
        if (!(part() instanceof MessageLayout.Elements elements)
                || elementIndex == elements.count()) {
            pause();
            elementIndex = 0;
            partIndex++;
        }
    }

    /**
     * Call this after {@link #fill}, also after a failure, unless the next fill follows at once.
     */
    public void pause() {
        if (part() instanceof MessageLayout.Elements elements) {
            elements.loader().pause();
        }
    }

    /** Drops the element that is partly written, which {@link #fill} then loads again. */
    public void unload() {
        current = null;
    }
}

package io.jangada.frontend.streaming;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import java.util.ArrayList;
import java.util.List;

/**
 * Describes a protobuf message whose large repeated fields are loaded element by element. Its size
 * is known before any element is loaded. Fields that are added in the order of their numbers give
 * the bytes of protobuf's own encoding. Built by one thread, and read-only afterwards.
 */
public final class MessageLayout {
    /**
     * The elements of a repeated field. The methods may wait for the disk. An element of a {@code
     * bytes} field is a {@code BytesValue}, and has the size of its content.
     */
    public interface Elements {
        int count();

        /** Returns the serialized size of {@link #load load(index)}. */
        int bytes(int index);

        /**
         * Called for each index, in ascending order, by one thread at a time. Only a message that
         * {@linkplain StreamedMessage#allowReloading allows it} repeats an index.
         */
        Message load(int index);
    }

    sealed interface Part {}

    /** The fields that are set in {@code message}. */
    record Fields(Message message) implements Part {}

    /** The value of a singular field, or all values of a repeated one. */
    record Nested(FieldDescriptor field, List<MessageLayout> values) implements Part {}

    record Loaded(FieldDescriptor field, Elements elements) implements Part {}

    /** A long value of a singular {@code bytes} field. */
    record LongBytes(FieldDescriptor field, ByteString value) implements Part {}

    private final Descriptor type;
    private final List<Part> parts = new ArrayList<>();
    private long bytes;
    private int elementBytesMax;

    public MessageLayout(Descriptor type) {
        this.type = type;
    }

    /** Describes a loaded element so that its long values are encoded without a whole copy. */
    static MessageLayout split(Message element) {
        MessageLayout layout = new MessageLayout(element.getDescriptorForType());
        element.getAllFields()
                .forEach((field, value) -> {
                    if (value instanceof ByteString raw && raw.size() > PieceEncoder.SLICE_BYTES) {
                        layout.parts.add(new LongBytes(field, raw));
                        layout.bytes += fieldBytes(field.getNumber(), raw.size());
                    } else if (value instanceof Message nested) {
                        layout.addNested(field.getNumber(), List.of(split(nested)));
                    } else {
                        layout.addFields(
                                element.newBuilderForType().setField(field, value).build());
                    }
                });
        return layout;
    }

    /** Adds the fields that are set in {@code message}, which has this layout's type. */
    public MessageLayout addFields(Message message) {
        int size = message.getSerializedSize();
        if (size > 0) {
            parts.add(new Fields(message));
            bytes += size;
        }
        return this;
    }

    /** Adds the value of a singular message field, or all values of a repeated one. */
    public MessageLayout addNested(int fieldNumber, List<MessageLayout> values) {
        if (!values.isEmpty()) {
            parts.add(new Nested(type.findFieldByNumber(fieldNumber), List.copyOf(values)));
        }
        for (MessageLayout value : values) {
            bytes += fieldBytes(fieldNumber, value.bytes);
            elementBytesMax = Math.max(elementBytesMax, value.elementBytesMax);
        }
        return this;
    }

    /**
     * Adds all values of a repeated message field, or the one value of a singular field. Asks for
     * the size of each.
     */
    public MessageLayout addElements(int fieldNumber, Elements elements) {
        int count = elements.count();
        if (count > 0) {
            parts.add(new Loaded(type.findFieldByNumber(fieldNumber), elements));
        }
        for (int i = 0; i < count; i++) {
            int size = elements.bytes(i);
            bytes += fieldBytes(fieldNumber, size);
            elementBytesMax = Math.max(elementBytesMax, size);
        }
        return this;
    }

    /**
     * Like {@link #addElements}, for elements that the caller has measured. There is at least one.
     *
     * @param totalBytes the sum of their {@link #fieldBytes}
     * @param largestBytes the size of the largest
     */
    public MessageLayout addMeasured(
            int fieldNumber, Elements elements, long totalBytes, int largestBytes) {
        parts.add(new Loaded(type.findFieldByNumber(fieldNumber), elements));
        bytes += totalBytes;
        elementBytesMax = Math.max(elementBytesMax, largestBytes);
        return this;
    }

    /** Returns the size of a length-delimited field with its tag and its length. */
    public static long fieldBytes(int fieldNumber, long contentBytes) {
        return CodedOutputStream.computeTagSize(fieldNumber)
                + (long) CodedOutputStream.computeUInt64SizeNoTag(contentBytes)
                + contentBytes;
    }

    /** Returns the size in protobuf's encoding, which may exceed what protobuf can parse. */
    public long bytes() {
        return bytes;
    }

    /** Returns the size of the largest element that is loaded. */
    public int elementBytesMax() {
        return elementBytesMax;
    }

    List<Part> parts() {
        return parts;
    }
}

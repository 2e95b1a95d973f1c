package io.jangada.frontend.streaming;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.UnaryOperator;

/** Encodes a layout as one uncompressed gRPC message. */
final class GrpcEncoding {
    /** The gRPC prefix of each message: a compression flag and the length. */
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    private GrpcEncoding() {}

    static PieceEncoder of(MessageLayout layout) {
        PieceEncoder out = new PieceEncoder();
        out.add(
                ByteBuffer.allocate(PREFIX_BYTES)
                        .putInt(1, Math.toIntExact(layout.bytes()))
                        .array());
        addParts(layout, out);
        return out;
    }

    private static void addParts(MessageLayout layout, PieceEncoder out) {
        for (MessageLayout.Part part : layout.parts()) {
            switch (part) {
                case MessageLayout.Fields(Message message) ->
                        out.add(1, _ -> message.toByteArray());
                case MessageLayout.Nested(FieldDescriptor field, List<MessageLayout> values) -> {
                    for (MessageLayout value : values) {
                        out.add(tagAndLength(field.getNumber(), value.bytes()));
                        addParts(value, out);
                    }
                }
                case MessageLayout.Loaded(FieldDescriptor field, MessageLayout.Elements elements) ->
                        out.addGroups(
                                elements.count(),
                                (group, i) -> addElement(field, elements, i, group),
                                (i, piece, offset) -> tryWrite(field, elements, i, piece, offset));
                case MessageLayout.LongBytes(FieldDescriptor field, ByteString value) -> {
                    out.add(tagAndLength(field.getNumber(), value.size()));
                    out.addSlices(value, UnaryOperator.identity());
                }
            }
        }
    }

    private static byte[] tagAndLength(int field, long length) {
        byte[] bytes = new byte[(int) (MessageLayout.fieldBytes(field, length) - length)];
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt64NoTag(length);
        } catch (IOException impossible) {
            throw new UncheckedIOException("a field is longer than its computed size", impossible);
        }
        return bytes;
    }

    private static void addElement(
            FieldDescriptor field, MessageLayout.Elements elements, int index, PieceEncoder out) {
        int size = elements.bytes(index);
        Message element = load(field, elements, index, size);
        if (size <= PieceEncoder.SLICE_BYTES) {
            byte[] bytes = new byte[(int) MessageLayout.fieldBytes(field.getNumber(), size)];
            encode(field, element, CodedOutputStream.newInstance(bytes));
            out.add(bytes);
            return;
        }
        out.add(tagAndLength(field.getNumber(), size));
        ByteString raw = raw(field, element);
        if (raw != null) {
            out.addSlices(raw, UnaryOperator.identity());
        } else {
            addParts(MessageLayout.split(element), out);
        }
    }

    private static int tryWrite(
            FieldDescriptor field,
            MessageLayout.Elements elements,
            int index,
            byte[] piece,
            int offset) {
        int size = elements.bytes(index);
        long length = MessageLayout.fieldBytes(field.getNumber(), size);
        if (length > piece.length - offset) {
            return 0;
        }
        encode(
                field,
                load(field, elements, index, size),
                CodedOutputStream.newInstance(piece, offset, (int) length));
        return (int) length;
    }

    private static Message load(
            FieldDescriptor field, MessageLayout.Elements elements, int index, int announced) {
        Message element = elements.load(index);
        ByteString raw = raw(field, element);
        int size = raw != null ? raw.size() : element.getSerializedSize();
        // The client would misread everything after an element of another size.
        if (size != announced) {
            throw new IllegalStateException(
                    "element %d has %d bytes, but %d were announced"
                            .formatted(index, size, announced));
        }
        return element;
    }

    private static @Nullable ByteString raw(FieldDescriptor field, Message element) {
        return field.getType() == FieldDescriptor.Type.BYTES
                ? ((BytesValue) element).getValue()
                : null;
    }

    private static void encode(FieldDescriptor field, Message element, CodedOutputStream out) {
        ByteString raw = raw(field, element);
        try {
            if (raw != null) {
                out.writeBytes(field.getNumber(), raw);
            } else {
                out.writeMessage(field.getNumber(), element);
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException("a field is longer than its computed size", impossible);
        }
    }
}

package io.jangada.frontend.streaming;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/** Encodes a layout as the text that {@link #PRINTER} gives for the whole message. */
public final class JsonEncoding {
    /** Prints messages as etcd's gateway does. */
    public static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private JsonEncoding() {}

    static PieceEncoder of(String before, MessageLayout layout, String after) {
        PieceEncoder out = new PieceEncoder();
        out.add(utf8(before));
        addObject(layout, out);
        out.add(utf8(after));
        return out;
    }

    private static void addObject(MessageLayout layout, PieceEncoder out) {
        out.add(utf8("{"));
        String separator = "";
        for (MessageLayout.Part part : layout.parts()) {
            out.add(utf8(separator));
            separator = ",";
            switch (part) {
                case MessageLayout.Fields(Message message) ->
                        out.add(1, _ -> utf8(withoutBraces(print(message))));
                case MessageLayout.Nested(FieldDescriptor field, List<MessageLayout> values) -> {
                    out.add(opening(field));
                    for (int i = 0; i < values.size(); i++) {
                        out.add(utf8(i == 0 ? "" : ","));
                        addObject(values.get(i), out);
                    }
                    out.add(closing(field));
                }
                case MessageLayout.Loaded(
                                FieldDescriptor field,
                                MessageLayout.Elements elements) -> {
                    out.add(opening(field));
                    out.addGroups(
                            elements.count(),
                            (group, i) -> addElement(i == 0 ? "" : ",", elements.load(i), group));
                    out.add(closing(field));
                }
                case MessageLayout.LongBytes(FieldDescriptor field, ByteString value) -> {
                    out.add(opening(field));
                    addBase64(value, out);
                }
            }
        }
        out.add(utf8("}"));
    }

    private static void addElement(String separator, Message element, PieceEncoder out) {
        if (element.getSerializedSize() <= PieceEncoder.SLICE_BYTES) {
            out.add(utf8(separator + print(element)));
            return;
        }
        out.add(utf8(separator));
        if (element instanceof BytesValue raw) {
            addBase64(raw.getValue(), out);
        } else {
            addObject(MessageLayout.split(element), out);
        }
    }

    private static void addBase64(ByteString value, PieceEncoder out) {
        out.add(utf8("\""));
        out.addSlices(value, Base64.getEncoder()::encode);
        out.add(utf8("\""));
    }

    private static byte[] opening(FieldDescriptor field) {
        return utf8('"' + field.getName() + (field.isRepeated() ? "\":[" : "\":"));
    }

    private static byte[] closing(FieldDescriptor field) {
        return utf8(field.isRepeated() ? "]" : "");
    }

    private static String withoutBraces(String object) {
        return object.substring(1, object.length() - 1);
    }

    private static String print(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("cannot print the response as JSON", impossible);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

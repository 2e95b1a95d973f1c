package io.jangada.frontend.encoding;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/** Writes the text that {@link #PRINTER} gives for the same fields. */
public final class JsonFieldWriter extends FieldWriter {
    /** Prints messages as etcd's gateway does. */
    public static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    /** Whether the current object has a field. */
    private boolean needsComma;

    /** The repeated field that was written last, whose array is still open. */
    private @Nullable Field openArray;

    private boolean markedNeedsComma;
    private @Nullable Field markedOpenArray;

    JsonFieldWriter() {}

    @Override
    public void writeNumber(Field field, long value) {
        if (value == 0) {
            return;
        }
        beginValue(field);
        switch (field.type) {
            case INT64 -> writeQuoted(Long.toString(value));
            case UINT64 -> writeQuoted(Long.toUnsignedString(value));
            case BOOL -> writeText("true");
            case ENUM ->
                    writeQuoted(
                            field.descriptor
                                    .getEnumType()
                                    .findValueByNumber((int) value)
                                    .getName());
            default -> throw new IllegalArgumentException("cannot print " + field.descriptor);
        }
    }

    @Override
    public void writeBytes(Field field, byte[] array, int length) {
        if (!field.omits(length)) {
            beginValue(field);
            out.put('"');
            out.putBase64(array, length);
            out.put('"');
        }
    }

    @Override
    public void writeFields(Message message) {
        if (message.getSerializedSize() == 0) {
            return;
        }
        try {
            String object = PRINTER.print(message);
            beginField();
            writeText(object.substring(1, object.length() - 1));
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("cannot print the response as JSON", impossible);
        }
    }

    @Override
    public void beginMessage(Field field, long contentBytes) {
        beginValue(field);
        out.put('{');
        needsComma = false;
        openArray = null;
    }

    @Override
    public void endMessage(Field field) {
        closeArray();
        out.put('}');
        needsComma = true;
        openArray = field.repeated ? field : null;
    }

    private void beginValue(Field field) {
        if (field.equals(openArray)) {
            out.put(',');
            return;
        }
        beginField();
        out.put(field.jsonOpening);
        openArray = field.repeated ? field : null;
    }

    private void beginField() {
        closeArray();
        if (needsComma) {
            out.put(',');
        }
        needsComma = true;
    }

    @Override
    void writeFraming(byte[] literal) {
        closeArray();
        out.put(literal);
    }

    private void closeArray() {
        if (openArray != null) {
            out.put(']');
            openArray = null;
        }
    }

    private void writeQuoted(String text) {
        out.put('"');
        writeText(text);
        out.put('"');
    }

    private void writeText(String text) {
        out.put(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    void mark() {
        markedNeedsComma = needsComma;
        markedOpenArray = openArray;
    }

    @Override
    void reset() {
        needsComma = markedNeedsComma;
        openArray = markedOpenArray;
    }
}

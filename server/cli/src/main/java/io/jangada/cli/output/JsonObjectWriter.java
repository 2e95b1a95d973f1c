package io.jangada.cli.output;

import com.google.protobuf.ByteString;

import io.jangada.cli.text.ByteText;

import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Builds one JSON object the way Go serializes a message: fields in order, zero values omitted
 * (except by {@link #raw}), bytes in base64.
 */
public final class JsonObjectWriter {

    private final StringBuilder text = new StringBuilder("{");

    public static JsonObjectWriter object() {
        return new JsonObjectWriter();
    }

    @Override
    public String toString() {
        return text + "}";
    }

    static <T> String array(List<T> values, Function<T, ?> element) {
        return values.stream()
                .map(element)
                .map(Object::toString)
                .collect(Collectors.joining(",", "[", "]"));
    }

    /** Writes a field even if its value is zero. Its string form must be JSON. */
    public JsonObjectWriter raw(String name, Object json) {
        text.append(text.length() == 1 ? "" : ",");
        text.append('"').append(name).append("\":").append(json);
        return this;
    }

    public JsonObjectWriter number(String name, long value) {
        return value == 0 ? this : raw(name, Long.toString(value));
    }

    JsonObjectWriter unsigned(String name, long value) {
        return value == 0 ? this : raw(name, Long.toUnsignedString(value));
    }

    JsonObjectWriter bool(String name, boolean value) {
        return value ? raw(name, "true") : this;
    }

    JsonObjectWriter bytes(String name, ByteString value) {
        if (value.isEmpty()) {
            return this;
        }
        return raw(name, base64(value));
    }

    /** Writes a string field from an ordinary Java string. */
    public JsonObjectWriter string(String name, String characters) {
        return characters.isEmpty() ? this : raw(name, quote(characters));
    }

    <T> JsonObjectWriter list(String name, List<T> values, Function<T, ?> element) {
        return values.isEmpty() ? this : raw(name, array(values, element));
    }

    public static String base64(ByteString value) {
        return '"' + Base64.getEncoder().encodeToString(value.toByteArray()) + '"';
    }

    /**
     * Returns a JSON string literal as {@link ByteText}. Like Go, escapes the characters that are
     * special in HTML.
     */
    public static String quote(String characters) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < characters.length(); i++) {
            char c = characters.charAt(i);
            switch (c) {
                case '"', '\\' -> quoted.append('\\').append(c);
                case '\n' -> quoted.append("\\n");
                case '\r' -> quoted.append("\\r");
                case '\t' -> quoted.append("\\t");
                case '<', '>', '&', '\u2028', '\u2029' ->
                        quoted.append("\\u%04x".formatted((int) c));
                default -> quoted.append(c < ' ' ? "\\u%04x".formatted((int) c) : c);
            }
        }
        return ByteText.of(quoted.append('"').toString());
    }
}

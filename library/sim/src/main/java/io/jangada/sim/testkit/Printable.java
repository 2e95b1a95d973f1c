package io.jangada.sim.testkit;

import io.jangada.raft.Bytes;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Shows an application's bytes and text in a message: on one line, and of bounded length. */
final class Printable {
    private static final int CHARS_MAX = 200;
    private static final int HEX_BYTES_MAX = 48;

    /** How much of two texts or byte strings is shown before their first difference. */
    private static final int CONTEXT = 24;

    private Printable() {}

    /** Returns quoted text if the bytes are printable UTF-8, and hexadecimal otherwise. */
    static String of(Bytes bytes) {
        return from(bytes, 0);
    }

    /** Like {@link #of}, but starts shortly before the first difference from {@code other}. */
    static String contrast(Bytes bytes, Bytes other) {
        int difference = bytes.buffer().mismatch(other.buffer());
        return from(bytes, difference < HEX_BYTES_MAX ? 0 : difference - CONTEXT);
    }

    /** Like {@link #line}, but starts shortly before the first difference from {@code other}. */
    static String contrast(String text, String other) {
        int same = 0;
        while (same < Math.min(text.length(), other.length())
                && text.charAt(same) == other.charAt(same)) {
            same++;
        }
        return same < CHARS_MAX - CONTEXT
                ? line(text)
                : "..." + line(text.substring(same - CONTEXT));
    }

    private static String from(Bytes bytes, int start) {
        Bytes rest = bytes.slice(start, bytes.size());
        String skipped = start > 0 ? "..." : "";
        String size = " (" + bytes.size() + " bytes)";
        if (isText(bytes)) {
            String text = rest.text();
            return skipped + quote(text) + (start > 0 || text.length() > CHARS_MAX ? size : "");
        }
        int shown = Math.min(rest.size(), HEX_BYTES_MAX);
        String hex = HexFormat.of().formatHex(rest.slice(0, shown).toArray());
        return "hex " + skipped + hex + (shown < rest.size() ? "..." : "") + size;
    }

    private static boolean isText(Bytes bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(bytes.buffer())
                    .chars()
                    .noneMatch(c -> Character.isISOControl(c) && "\n\r\t".indexOf(c) < 0);
        } catch (CharacterCodingException malformed) {
            return false;
        }
    }

    static String quote(String text) {
        return '"' + line(text) + '"';
    }

    /** Cuts the text, and escapes whatever would break the line or steer a terminal. */
    static String line(String text) {
        StringBuilder line = new StringBuilder();
        text.codePoints().limit(CHARS_MAX).forEach(c -> line.append(escape(c)));
        return text.codePointCount(0, text.length()) > CHARS_MAX ? line + "..." : line.toString();
    }

    private static String escape(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR ->
                    switch (c) {
                        case '\n' -> "\\n";
                        case '\r' -> "\\r";
                        case '\t' -> "\\t";
                        default -> "\\u%04x".formatted(c);
                    };
            default -> Character.toString(c);
        };
    }
}

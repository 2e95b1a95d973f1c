package io.jangada.frontend.log;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Puts text that a client chose into a log line. */
public final class UserText {
    static final int CHARACTERS_MAX = 256;

    private UserText() {}

    /** Like {@link #quote(String)}, for UTF-8, in which a character has at most four bytes. */
    public static String quote(ByteBuffer text) {
        int length = Math.min(text.remaining(), 4 * (CHARACTERS_MAX + 1));
        return quote(StandardCharsets.UTF_8.decode(text.slice(text.position(), length)).toString());
    }

    /**
     * Returns the start of {@code text} in quotes that it cannot close, then dots if there is more.
     */
    public static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        for (int i = 0; i < Math.min(text.length(), CHARACTERS_MAX); i++) {
            char each = text.charAt(i);
            if (each == '"' || each == '\\') {
                quoted.append('\\').append(each);
            } else if (Character.getType(each) == Character.FORMAT) {
                // These are invisible, and some reverse the direction of the rest of the line.
                quoted.append("\\u").append(HexFormat.of().toHexDigits(each));
            } else {
                quoted.append(each);
            }
        }
        return escaped(quoted.toString()) + (text.length() > CHARACTERS_MAX ? "\"..." : "\"");
    }

    /** Replaces control characters and line separators with escapes that are also valid JSON. */
    public static String escaped(String text) {
        StringBuilder result = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            int type = Character.getType(each);
            if (each == '\n') {
                result.append("\\n");
            } else if (each == '\t') {
                result.append("\\t");
            } else if (type == Character.CONTROL
                    || type == Character.LINE_SEPARATOR
                    || type == Character.PARAGRAPH_SEPARATOR) {
                result.append("\\u").append(HexFormat.of().toHexDigits(each));
            } else {
                result.append(each);
            }
        }
        return result.toString();
    }
}

package io.jangada.cli.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import java.util.HexFormat;

/**
 * Converts and formats the byte strings of the command line, which hold <em>one char per byte</em>.
 *
 * <p>Keys and values are bytes, not characters, and must pass unchanged from an argument or
 * standard input to the server, and back to standard output. Every string in the command line
 * therefore holds text as its UTF-8 bytes. Only this class, {@link RawArguments} and {@link
 * CommandConsole} convert.
 */
public final class ByteText {

    /** The characters that Go writes as a backslash and the letter at the same position. */
    static final String ESCAPED = "\"\\\007\b\f\n\r\t\013";

    static final String ESCAPE_LETTERS = "\"\\abfnrtv";

    private ByteText() {}

    public static ByteString toByteString(String text) {
        return ByteString.copyFrom(text, ISO_8859_1);
    }

    public static String of(ByteString bytes) {
        return bytes.toString(ISO_8859_1);
    }

    /** Encodes an ordinary Java string, such as a server's message. */
    public static String of(String characters) {
        return new String(characters.getBytes(UTF_8), ISO_8859_1);
    }

    /** Decodes to an ordinary Java string. Bytes that are not valid UTF-8 become U+FFFD. */
    public static String decode(String text) {
        return new String(text.getBytes(ISO_8859_1), UTF_8);
    }

    /** Formats every byte as {@code \xNN}. */
    public static String hex(String text) {
        return HexFormat.of().withPrefix("\\x").formatHex(text.getBytes(ISO_8859_1));
    }

    /** Quotes the text and escapes unprintable characters, like Go's {@code %q}. */
    public static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        int offset = 0;
        while (offset < text.length()) {
            char next = text.charAt(offset);
            if (next >= ' ' && next <= '~' && next != '"' && next != '\\') {
                quoted.append(next); // Decoding each byte would dominate a long listing.
                offset++;
                continue;
            }
            int length = sequenceLength(text, offset);
            if (length == 0) {
                quoted.append(hex(text.substring(offset, offset + 1)));
                offset++;
            } else {
                String bytes = text.substring(offset, offset + length);
                escape(quoted, bytes, decode(bytes).codePointAt(0));
                offset += length;
            }
        }
        return quoted.append('"').toString();
    }

    private static void escape(StringBuilder quoted, String bytes, int character) {
        int special = ESCAPED.indexOf(character);
        if (special >= 0) {
            quoted.append('\\').append(ESCAPE_LETTERS.charAt(special));
        } else if (isPrintable(character)) {
            quoted.append(bytes);
        } else if (character < 0x80) {
            quoted.append("\\x%02x".formatted(character));
        } else if (character < 0x10000) {
            quoted.append("\\u%04x".formatted(character));
        } else {
            quoted.append("\\U%08x".formatted(character));
        }
    }

    private static boolean isPrintable(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.SURROGATE,
                    Character.UNASSIGNED ->
                    false;
            case Character.SPACE_SEPARATOR -> character == ' ';
            default -> true;
        };
    }

    /** Returns the length of the UTF-8 sequence at an offset, or 0 if it is not valid. */
    private static int sequenceLength(String text, int offset) {
        int first = text.charAt(offset);
        int length = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
        if (offset + length > text.length()) {
            return 0;
        }
        String bytes = text.substring(offset, offset + length);
        return of(decode(bytes)).equals(bytes) ? length : 0;
    }

    /**
     * Formats a duration as Go does: {@code 1.384693ms}, {@code 914.607µs}, {@code 5.006383441s}.
     */
    public static String formatDuration(long nanos) {
        if (nanos < 1_000) {
            return nanos == 0 ? "0s" : nanos + "ns";
        }
        if (nanos < 1_000_000) {
            return decimal(nanos, 1_000) + of("µs");
        }
        if (nanos < 1_000_000_000) {
            return decimal(nanos, 1_000_000) + "ms";
        }
        long minutes = nanos / 60_000_000_000L;
        String seconds = decimal(nanos % 60_000_000_000L, 1_000_000_000) + "s";
        if (minutes == 0) {
            return seconds;
        }
        return (minutes < 60 ? "" : minutes / 60 + "h") + minutes % 60 + "m" + seconds;
    }

    private static String decimal(long value, long unit) {
        String fraction = Long.toString(unit + value % unit).substring(1).replaceFirst("0+$", "");
        return value / unit + (fraction.isEmpty() ? "" : "." + fraction);
    }
}

package io.jangada.server.audit;

import com.google.protobuf.ByteString;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Turns a client's bytes into text that is safe to display, and from which the bytes can be
 * recovered. Visible UTF-8 stays as it is. Every other byte, and the percent sign, becomes {@code
 * %XX}.
 */
final class AuditText {
    static final int BYTES_MAX = 1024;

    /** Ends a text that was cut. No encoding contains it, because it is not a valid escape. */
    static final String TRUNCATED = "%...";

    private static final HexFormat HEX = HexFormat.of().withPrefix("%").withUpperCase();

    private AuditText() {}

    static String of(String name) {
        return of(
                ByteString.copyFromUtf8(name.substring(0, Math.min(name.length(), BYTES_MAX + 1))));
    }

    static String of(ByteString bytes) {
        byte[] kept = bytes.substring(0, Math.min(bytes.size(), BYTES_MAX)).toByteArray();
        String text =
                isPlainAscii(kept) ? new String(kept, StandardCharsets.US_ASCII) : escape(kept);
        return kept.length < bytes.size() ? text + TRUNCATED : text;
    }

    private static boolean isPlainAscii(byte[] bytes) {
        for (byte each : bytes) {
            if (each < ' ' || each > '~' || each == '%') {
                return false;
            }
        }
        return true;
    }

    private static String escape(byte[] bytes) {
        StringBuilder text = new StringBuilder();
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer valid = CharBuffer.allocate(bytes.length);
        while (in.hasRemaining()) {
            CoderResult result = decoder.decode(in, valid.clear(), true);
            valid.flip().codePoints().forEach(each -> append(each, text));
            if (result.isError()) {
                text.append(HEX.formatHex(new byte[] {in.get()}));
            }
        }
        return text.toString();
    }

    private static void append(int codePoint, StringBuilder text) {
        if (isVisible(codePoint) && codePoint != '%') {
            text.appendCodePoint(codePoint);
        } else {
            text.append(
                    HEX.formatHex(Character.toString(codePoint).getBytes(StandardCharsets.UTF_8)));
        }
    }

    private static boolean isVisible(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED ->
                    false;
            default -> true;
        };
    }
}

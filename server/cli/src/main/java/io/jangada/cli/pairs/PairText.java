package io.jangada.cli.pairs;

import com.google.protobuf.ByteString;

import io.jangada.cli.text.ByteText;

/** Formats keys and values for a terminal: quoted, without control characters, and cut. */
public record PairText(boolean hex) {
    private static final int KEY_BYTES_MAX = 512;
    private static final int VALUE_BYTES_MAX = 64;

    /** How much is shown before the first byte in which two long values differ. */
    private static final int CONTEXT_BYTES = 16;

    /** Returns where to begin two values, so that their first difference is shown. */
    public static int offset(ByteString one, ByteString other) {
        int first = one.asReadOnlyByteBuffer().mismatch(other.asReadOnlyByteBuffer());
        return first < VALUE_BYTES_MAX ? 0 : first - CONTEXT_BYTES;
    }

    public String state(ByteString value, int offset, long lease) {
        return excerpt(value, offset, VALUE_BYTES_MAX)
                + (lease == 0 ? "" : " with lease " + leaseId(lease));
    }

    public String key(ByteString key) {
        return excerpt(key, 0, KEY_BYTES_MAX);
    }

    private String excerpt(ByteString bytes, int offset, int bytesMax) {
        int end = Math.min(bytes.size(), offset + bytesMax);
        String text = ByteText.of(bytes.substring(offset, end));
        return (offset > 0 ? "..." : "")
                + (hex ? '"' + ByteText.hex(text) + '"' : ByteText.quote(text))
                + (end < bytes.size() ? "..." : "")
                + (text.length() < bytes.size() ? " (" + bytes.size() + " bytes)" : "");
    }

    public static String leaseId(long lease) {
        return "%016x".formatted(lease);
    }
}

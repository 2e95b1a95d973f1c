package io.jangada.cli.output;

import com.google.protobuf.ByteString;

import io.jangada.cli.text.ByteText;
import io.jangada.client.Range;

/** Formats the key range of a permission as etcdctl prints it. */
public final class KeyRangeFormatter {
    private static final ByteString OPEN_END = Range.from("").end();

    private KeyRangeFormatter() {}

    /**
     * Formats a range as {@code [a, c)}, or as {@code [a, <open ended>} if it has no upper bound.
     */
    public static String formatInterval(Range range) {
        String key = ByteText.of(range.key());
        return range.end().equals(OPEN_END)
                ? "[" + key + ", <open ended>"
                : "[" + key + ", " + ByteText.of(range.end()) + ")";
    }

    /** Formats a single key or a range for {@code role get}, noting when the range is a prefix. */
    static String formatPermission(Range range) {
        if (range.end().isEmpty()) {
            return ByteText.of(range.key());
        }
        boolean prefix = Range.prefix(range.key()).equals(range);
        return formatInterval(range)
                + (prefix && !range.end().equals(OPEN_END)
                        ? " (prefix " + ByteText.of(range.key()) + ")"
                        : "");
    }
}

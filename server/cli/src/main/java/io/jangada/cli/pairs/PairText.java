package io.jangada.cli.pairs;

import static io.jangada.cli.output.JsonObjectWriter.base64;

import com.google.protobuf.ByteString;

import io.jangada.cli.output.JsonObjectWriter;
import io.jangada.cli.text.ByteText;
import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * Formats a key's change, in which a pair is null if its side lacks the key. Text for a terminal is
 * quoted, without control characters, and cut. JSON has whole keys and values in base64.
 */
public record PairText(boolean hex) {
    private static final int KEY_BYTES_MAX = 512;
    private static final int VALUE_BYTES_MAX = 64;

    /** How much is shown before the first byte in which two long values differ. */
    private static final int CONTEXT_BYTES = 16;

    public static JsonObjectWriter event(String type) {
        return JsonObjectWriter.object().string("type", type);
    }

    public static JsonObjectWriter changeEvent(@Nullable KeyValue from, @Nullable KeyValue to) {
        JsonObjectWriter json =
                event(from == null ? "create" : to == null ? "delete" : "update")
                        .raw("key", base64(Objects.requireNonNullElse(from, to).key()));
        if (to != null) {
            json.raw("value", base64(to.value())).number("lease", to.lease());
        }
        if (from != null) {
            json.raw("prev_value", base64(from.value())).number("prev_lease", from.lease());
        }
        return json;
    }

    public String change(@Nullable KeyValue from, @Nullable KeyValue to) {
        if (from == null || to == null) {
            KeyValue only = Objects.requireNonNullElse(from, to);
            return key(only.key()) + ": " + state(only, 0);
        }
        int first = from.value().asReadOnlyByteBuffer().mismatch(to.value().asReadOnlyByteBuffer());
        int offset = first < VALUE_BYTES_MAX ? 0 : first - CONTEXT_BYTES;
        return key(from.key()) + ": " + state(from, offset) + " -> " + state(to, offset);
    }

    private String state(KeyValue pair, int offset) {
        return excerpt(pair.value(), offset, VALUE_BYTES_MAX)
                + (pair.lease() == 0 ? "" : " with lease " + leaseId(pair.lease()));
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

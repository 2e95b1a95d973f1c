package io.jangada.server.gateway;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Splits a byte stream that arrives in chunks into consecutive JSON objects. */
final class JsonSplitter {
    /** Deeper than the parser accepts. Splitting stops at input that is nested deeper. */
    static final int DEPTH_MAX = 1000;

    private final int bytesMax;
    private ByteArrayOutputStream current = new ByteArrayOutputStream();
    private byte[] chunk = {};
    private int position;
    private boolean endOfInput;
    private boolean tooLarge;
    private boolean skipping;
    private int depth;
    private boolean quoted;
    private boolean escaped;

    /**
     * @param bytesMax the size limit for one object
     */
    JsonSplitter(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Adds the next chunk. The previous chunk must have been consumed with {@link #next}. */
    void add(byte[] next) {
        chunk = next;
        position = 0;
        endOfInput = false;
    }

    /**
     * Marks the end of the input. Remaining text is then returned as it is, even if it is not a
     * complete object.
     */
    void end() {
        endOfInput = true;
    }

    boolean isEndOfInput() {
        return endOfInput;
    }

    /**
     * Returns whether an object exceeded the size limit. No further objects are returned after
     * that.
     */
    boolean isTooLarge() {
        return tooLarge;
    }

    /** Ignores all remaining and future input. */
    void skipRest() {
        skipping = true;
    }

    /** Ignores the incomplete object too, and frees its memory. */
    void discard() {
        current = new ByteArrayOutputStream();
        skipRest();
    }

    /** Returns the next object, or null if no complete one is available. */
    @Nullable String next() {
        if (!skipping && scan()) {
            return take();
        }
        return endOfInput && !current.toString(StandardCharsets.UTF_8).isBlank() ? take() : null;
    }

    /** Continues to scan the current object. Returns whether it is complete. */
    private boolean scan() {
        int from = position;
        int to = from + Math.min(chunk.length - from, bytesMax - current.size());
        boolean ended = false;
        while (position < to && !ended && depth <= DEPTH_MAX) {
            ended = consume(chunk[position++]);
        }
        current.write(chunk, from, position - from);
        if (depth > DEPTH_MAX) {
            skipRest();
        } else if (!ended && position < chunk.length) {
            tooLarge = true;
            discard();
        }
        return ended;
    }

    /** Consumes one byte. Returns whether it ends an object. */
    private boolean consume(byte character) {
        if (quoted) {
            quoted = escaped || character != '"';
            escaped = !escaped && character == '\\';
            return false;
        }
        switch (character) {
            case '"' -> quoted = true;
            case '{', '[' -> depth++;
            case '}', ']' -> {
                depth--;
                return depth <= 0;
            }
            default -> {}
        }
        return false;
    }

    private String take() {
        String text = current.toString(StandardCharsets.UTF_8);
        current = new ByteArrayOutputStream(); // reset() would keep a large buffer.
        depth = 0;
        return text;
    }
}

package io.jangada.frontend.gateway;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The JSON text of a response, kept in UTF-8 pieces, so that a large one needs neither a second
 * copy while it is printed nor a single array.
 */
final class JsonText implements Appendable {
    private static final int PIECE_CHARACTERS = 1 << 16;

    private final StringBuilder current = new StringBuilder();
    private final List<byte[]> pieces = new ArrayList<>();

    @Override
    public JsonText append(CharSequence text) {
        current.append(text);
        if (current.length() >= PIECE_CHARACTERS) {
            finishPiece();
        }
        return this;
    }

    @Override
    public JsonText append(CharSequence text, int start, int end) {
        return append(text.subSequence(start, end));
    }

    /**
     * Never starts a new piece, because the character may be the first half of a surrogate pair.
     */
    @Override
    public JsonText append(char text) {
        current.append(text);
        return this;
    }

    /** Appends text that is already encoded, without a copy. */
    void appendUtf8(byte[] text) {
        pieces().add(text);
    }

    private void finishPiece() {
        pieces.add(current.toString().getBytes(StandardCharsets.UTF_8));
        current.setLength(0);
    }

    long bytes() {
        long bytes = 0;
        for (byte[] piece : pieces()) {
            bytes += piece.length;
        }
        return bytes;
    }

    /** Returns the whole text in UTF-8. */
    List<byte[]> pieces() {
        if (!current.isEmpty()) {
            finishPiece();
        }
        return pieces;
    }
}

package io.jangada.frontend.gateway;

import com.google.protobuf.Message;

import io.jangada.frontend.encoding.JsonFieldWriter;
import io.jangada.frontend.encoding.MessageEncoder;
import io.jangada.frontend.encoding.MessagePart;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.io.IOException;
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

    /** Prints a protobuf message or a {@link MessagePart} between two texts. */
    static ByteBuf print(String before, Object message, String after) {
        if (message instanceof MessagePart part) {
            return Unpooled.wrappedBuffer(MessageEncoder.toJson(before, part, after));
        }
        JsonText text = new JsonText().append(before);
        try {
            JsonFieldWriter.PRINTER.appendTo((Message) message, text);
        } catch (IOException impossible) {
            throw new IllegalStateException("cannot print the response as JSON", impossible);
        }
        text.append(after).finishPiece();
        return Unpooled.wrappedBuffer(text.pieces.toArray(byte[][]::new));
    }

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

    private void finishPiece() {
        pieces.add(current.toString().getBytes(StandardCharsets.UTF_8));
        current.setLength(0);
    }
}

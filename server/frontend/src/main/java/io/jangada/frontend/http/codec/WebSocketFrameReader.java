package io.jangada.frontend.http.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;

/**
 * Reads a client's frames (RFC 6455, section 5), and passes their payload on as it arrives. Netty's
 * decoder would first collect a whole frame, outside the memory account. Owned by the connection's
 * event loop.
 */
public final class WebSocketFrameReader {
    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;
    private static final int FINAL = 0x80;
    private static final int RESERVED_BITS = 0x70;
    private static final int MASKED = 0x80;
    private static final int SHORT_LENGTH_MAX = 125;
    private static final int MASK_BYTES = 4;

    public interface Listener {
        /** Reads some of a message, and is offered the rest again. */
        void onPayload(ByteBuf payload);

        /** Called with false at the end of each message, because another may follow. */
        void onEnd(boolean last);

        void onPing(ByteBuf payload);

        /** The client has closed, or broken the protocol. Pass no further bytes to the reader. */
        void onClose(WebSocketCloseStatus status);
    }

    private final int frameBytesMax;
    private final Listener listener;
    private final ByteBuf header = Unpooled.buffer(Short.BYTES + Long.BYTES + MASK_BYTES);
    private final ByteBuf controlPayload = Unpooled.buffer(0);
    private boolean insideMessage;
    private int length;
    private int readBytes;

    /** The payload is unmasked in place, so what the listener leaves must not be unmasked again. */
    private int unmaskedBytes;

    public WebSocketFrameReader(int frameBytesMax, Listener listener) {
        this.frameBytesMax = frameBytesMax;
        this.listener = listener;
    }

    public boolean isInsideFrame() {
        return header.isReadable();
    }

    /** Reads some of {@code data}, at most up to the end of a frame. */
    public void read(ByteBuf data) {
        if (missingHeaderBytes() == 0) {
            readPayload(data);
        } else {
            header.writeBytes(data, Math.min(missingHeaderBytes(), data.readableBytes()));
            if (header.writerIndex() == Short.BYTES && !hasValidFlags()) {
                listener.onClose(WebSocketCloseStatus.PROTOCOL_ERROR);
                return;
            }
            if (missingHeaderBytes() > 0 || !startFrame()) {
                return;
            }
        }
        if (readBytes == length) {
            endFrame();
        }
    }

    private int missingHeaderBytes() {
        int known = header.writerIndex();
        return Short.BYTES + (known < Short.BYTES ? 0 : lengthBytes() + MASK_BYTES) - known;
    }

    private int shortLength() {
        return header.getByte(1) & 0x7f;
    }

    private int lengthBytes() {
        return switch (shortLength()) {
            case SHORT_LENGTH_MAX + 1 -> Short.BYTES;
            case SHORT_LENGTH_MAX + 2 -> Long.BYTES;
            default -> 0;
        };
    }

    private int opcode() {
        return header.getByte(0) & 0x0f;
    }

    private boolean isFinal() {
        return (header.getByte(0) & FINAL) != 0;
    }

    private boolean hasValidFlags() {
        boolean expected =
                switch (opcode()) {
                    case CONTINUATION -> insideMessage;
                    case TEXT, BINARY -> !insideMessage;
                    case CLOSE, PING, PONG -> isFinal() && lengthBytes() == 0;
                    default -> false;
                };
        return expected
                && (header.getByte(0) & RESERVED_BITS) == 0
                && (header.getByte(1) & MASKED) != 0;
    }

    private boolean startFrame() {
        long claimed =
                switch (lengthBytes()) {
                    case Short.BYTES -> header.getUnsignedShort(Short.BYTES);
                    case Long.BYTES -> header.getLong(Short.BYTES);
                    default -> shortLength();
                };
        if (claimed < 0 || claimed > frameBytesMax) {
            listener.onClose(WebSocketCloseStatus.MESSAGE_TOO_BIG);
            return false;
        }
        length = (int) claimed;
        readBytes = 0;
        unmaskedBytes = 0;
        controlPayload.clear();
        return true;
    }

    private void readPayload(ByteBuf data) {
        ByteBuf payload =
                data.slice(data.readerIndex(), Math.min(data.readableBytes(), length - readBytes));
        int mask = header.writerIndex() - MASK_BYTES;
        for (int at = unmaskedBytes - readBytes; at < payload.writerIndex(); at++) {
            payload.setByte(
                    at, payload.getByte(at) ^ header.getByte(mask + unmaskedBytes % MASK_BYTES));
            unmaskedBytes++;
        }
        if (opcode() >= CLOSE) {
            controlPayload.writeBytes(payload);
        } else {
            listener.onPayload(payload);
        }
        readBytes += payload.readerIndex();
        data.skipBytes(payload.readerIndex());
    }

    private void endFrame() {
        int opcode = opcode();
        boolean last = isFinal();
        header.clear();
        switch (opcode) {
            case CLOSE -> listener.onClose(WebSocketCloseStatus.NORMAL_CLOSURE);
            case PING -> listener.onPing(controlPayload);
            case PONG -> {}
            default -> {
                insideMessage = !last;
                if (last) {
                    listener.onEnd(false);
                }
            }
        }
    }
}

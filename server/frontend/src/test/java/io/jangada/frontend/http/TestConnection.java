package io.jangada.frontend.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/** A client's connection whose bytes, socket and clock a test drives. */
final class TestConnection extends EmbeddedChannel {
    static final String PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(Http2FrameTypes.SETTINGS, 0, 0, "");
    static final String PING = frame(Http2FrameTypes.PING, 0, 0, "12345678");

    /** The headers of a request for "/", from HPACK's static table. */
    static final String GET_ROOT = "\u0082\u0086\u0084";

    private boolean socketFull;

    TestConnection(HttpServer server) {
        freezeTime();
        server.accept(this, new HttpServer.Port(new InetSocketAddress(0), true, null));
        runPendingTasks();
    }

    static String get(String target) {
        return "GET " + target + " HTTP/1.1\r\nHost: a\r\n\r\n";
    }

    static String int32(int value) {
        return new String(ByteBuffer.allocate(Integer.BYTES).putInt(value).array(), ISO_8859_1);
    }

    static String frame(int type, int flags, int stream, String payload) {
        return int32(payload.length() << Byte.SIZE | type) + (char) flags + int32(stream) + payload;
    }

    static String call(int stream) {
        return frame(
                Http2FrameTypes.HEADERS,
                Http2Flags.END_HEADERS | Http2Flags.END_STREAM,
                stream,
                GET_ROOT);
    }

    static String reset(int stream, Http2Error error) {
        return frame(Http2FrameTypes.RST_STREAM, 0, stream, int32((int) error.code()));
    }

    /** Delivers {@code bytes} in one read, unless the server has closed the connection. */
    void send(String bytes) {
        if (isKept()) {
            writeInbound(Unpooled.copiedBuffer(bytes, ISO_8859_1));
        }
    }

    void halfClose() {
        pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }

    String received() {
        runPendingTasks();
        StringBuilder text = new StringBuilder();
        for (ByteBuf next = readOutbound(); next != null; next = readOutbound()) {
            text.append(next.toString(ISO_8859_1));
            next.release();
        }
        return text.toString();
    }

    boolean isKept() {
        runPendingTasks();
        return isOpen();
    }

    void passSeconds(int seconds) {
        for (int i = 0; i < 10 * seconds; i++) {
            advanceTimeBy(100, TimeUnit.MILLISECONDS);
            runPendingTasks();
        }
    }

    void setSocketFull(boolean full) {
        socketFull = full;
        unsafe().flush();
        runPendingTasks();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer unsent) throws Exception {
        if (!socketFull) {
            super.doWrite(unsent);
        }
    }
}

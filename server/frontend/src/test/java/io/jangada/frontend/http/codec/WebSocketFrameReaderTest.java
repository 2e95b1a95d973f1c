package io.jangada.frontend.http.codec;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameEncoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HexFormat;

final class WebSocketFrameReaderTest implements WebSocketFrameReader.Listener {
    private final StringBuilder events = new StringBuilder();
    private final WebSocketFrameReader reader = new WebSocketFrameReader(100_000, this);

    /** Takes less than it is offered, as a reader that pauses does. */
    @Override
    public void onPayload(ByteBuf payload) {
        events.append(payload.readCharSequence(Math.min(3, payload.readableBytes()), UTF_8));
    }

    @Override
    public void onEnd(boolean last) {
        events.append("<end>");
    }

    @Override
    public void onPing(ByteBuf payload) {
        events.append("<ping ").append(payload.toString(UTF_8)).append('>');
    }

    @Override
    public void onClose(WebSocketCloseStatus status) {
        events.append(
                status.equals(WebSocketCloseStatus.NORMAL_CLOSURE) ? "<close>" : status.code());
    }

    private void read(ByteBuf data) {
        while (data.isReadable()) {
            reader.read(data);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 1000, 1 << 20})
    void readsNettysFramesInChunksOfAnySize(int chunkBytes) {
        String medium = "abcde".repeat(100);
        String large = "fghij".repeat(15_000);
        EmbeddedChannel client = new EmbeddedChannel(new WebSocket13FrameEncoder(true));
        client.writeOutbound(
                new TextWebSocketFrame(false, 0, medium),
                new PingWebSocketFrame(Unpooled.copiedBuffer("hi", UTF_8)),
                new ContinuationWebSocketFrame(true, 0, large),
                new TextWebSocketFrame(""),
                new CloseWebSocketFrame());
        ByteBuf all = Unpooled.wrappedBuffer(client.outboundMessages().toArray(ByteBuf[]::new));
        while (all.isReadable()) {
            read(all.readSlice(Math.min(chunkBytes, all.readableBytes())));
        }
        all.release();
        assertThat(events).hasToString(medium + "<ping hi>" + large + "<end><end><close>");
        assertThat(reader.isInsideFrame()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "no mask, 8100, 1002",
        "a reserved bit, c180, 1002",
        "an unknown opcode, 8380, 1002",
        "a continuation of nothing, 8080, 1002",
        "a message inside another, 0180000000008180, 1002",
        "a fragmented ping, 0980, 1002",
        "a long ping, 89fe, 1002",
        "too long, 81ff00000000000186a100000000, 1009",
        "a negative length, 81ffffffffffffffffff00000000, 1009"
    })
    void refusesAnInvalidFrameAtItsHeader(String what, String hex, String code) {
        read(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
        assertThat(events).as(what).hasToString(code);
    }
}

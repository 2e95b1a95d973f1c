package io.jangada.frontend.http.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2FrameWriter;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.ReadOnlyHttp2Headers;
import io.netty.util.AsciiString;

import org.junit.jupiter.api.Test;

import java.nio.BufferOverflowException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

final class FrameBatcherTest {
    private static final Http2Headers SHORT =
            ReadOnlyHttp2Headers.trailers(false, AsciiString.of("name"), AsciiString.of("value"));
    private static final Http2Headers LONG =
            new DefaultHttp2Headers().add("name", "~".repeat(20_000));

    private int flushes;
    private final FrameBatcher batcher = new FrameBatcher();
    private final EmbeddedChannel channel =
            new EmbeddedChannel(
                    new ChannelOutboundHandlerAdapter() {
                        @Override
                        public void flush(ChannelHandlerContext next) {
                            flushes++;
                            next.flush();
                        }
                    },
                    batcher,
                    new ChannelInboundHandlerAdapter());
    private final ChannelHandlerContext context = channel.pipeline().lastContext();

    @Test
    void writesTheSameBytesAsNetty() {
        assertThat(writeRandomFrames(batcher.writer))
                .isEqualTo(
                        writeRandomFrames(
                                new DefaultHttp2FrameWriter(new ResponseHeadersEncoder())));
    }

    private ByteBuf writeRandomFrames(Http2FrameWriter writer) {
        Random random = new Random(1);
        List<ChannelFuture> writes = new ArrayList<>();
        List<ByteBuf> payloads = new ArrayList<>();
        for (int id = 1; id < 1000; id++) {
            boolean last = random.nextBoolean();
            var promise = context.newPromise();
            writes.add(
                    switch (random.nextInt(10)) {
                        case 0 -> writer.writePing(context, last, id, promise);
                        case 1 -> writer.writeHeaders(context, id, LONG, 0, last, promise);
                        case 2, 3, 4 -> writer.writeHeaders(context, id, SHORT, 0, last, promise);
                        default -> {
                            byte[] bytes = new byte[random.nextInt(1 << random.nextInt(16))];
                            random.nextBytes(bytes);
                            payloads.add(Unpooled.buffer().writeBytes(bytes));
                            yield writer.writeData(
                                    context, id, payloads.getLast(), 0, last, promise);
                        }
                    });
        }
        assertThat(writes).noneMatch(ChannelFuture::isDone);
        ByteBuf sent = flushAndRead();
        assertThat(writes).allMatch(ChannelFuture::isSuccess);
        assertThat(payloads).allMatch(payload -> payload.refCnt() == 0);
        return sent;
    }

    private ByteBuf flushAndRead() {
        context.flush();
        ByteBuf sent = Unpooled.buffer();
        for (ByteBuf next = channel.readOutbound(); next != null; next = channel.readOutbound()) {
            sent.writeBytes(next);
            next.release();
        }
        return sent;
    }

    private ChannelFuture writeResponse(int bytes) {
        return batcher.writeResponse(1, new TextFormat(), "x".repeat(bytes), bytes);
    }

    private ChannelFuture writeData(int bytes) {
        ByteBuf data = Unpooled.wrappedBuffer(new byte[bytes]);
        return batcher.writer.writeData(context, 1, data, 0, false, context.newPromise());
    }

    @Test
    void shortResponseTakesOneWriteAndOneFlush() {
        var _ = writeResponse(300);
        assertThat(batcher.unsentHeapBytes()).isEqualTo(3 * FrameBatcher.FRAME_HEAP_BYTES);

        context.flush().flush();

        assertThat(channel.outboundMessages()).hasSize(1);
        assertThat(flushes).isOne();
        assertThat(batcher.unsentHeapBytes()).isZero();
        channel.finishAndReleaseAll();
    }

    @Test
    void batchesMakeTheChannelUnwritableBeforeTheFlush() {
        for (int i = 0; i < 100; i++) {
            var _ = writeData(1000);
        }
        assertThat(channel.isWritable()).isFalse();
        channel.finishAndReleaseAll();
    }

    @Test
    void responseThatCannotBeEncodedFailsAlone() {
        var _ = writeData(1);

        assertThatThrownBy(() -> batcher.writeResponse(1, new TextFormat(), "long", 1))
                .isInstanceOf(BufferOverflowException.class);
        assertThat(flushAndRead().readableBytes()).isEqualTo(10);
    }

    @Test
    void closingFailsEarlierAndLaterWrites() {
        ChannelFuture earlier = writeResponse(1);
        var _ = channel.close();

        assertThat(earlier.cause()).isNotNull();
        assertThat(writeData(1).cause()).isNotNull();
    }
}

package io.jangada.server.support;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.concurrent.Future;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/** An HTTP/2 client with which a test controls every frame. */
public final class RawHttp2Client implements AutoCloseable {
    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel connection;
    private final List<Channel> pausedStreams = new CopyOnWriteArrayList<>();
    private volatile boolean corked;
    private volatile boolean pausing;

    /**
     * Everything that the server sent on one stream.
     *
     * @param headers the headers and the trailers
     * @param body in hexadecimal
     */
    public record Response(Http2Headers headers, String body) {}

    public RawHttp2Client(InetSocketAddress address) {
        connection =
                new Bootstrap()
                        .group(loop)
                        .channel(NioSocketChannel.class)
                        .handler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        initPipeline(channel);
                                    }
                                })
                        .connect(address)
                        .syncUninterruptibly()
                        .channel();
    }

    private void initPipeline(Channel channel) {
        channel.config().setWriteBufferHighWaterMark(Integer.MAX_VALUE);
        ChannelHandler cork =
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void flush(ChannelHandlerContext context) {
                        if (!corked) {
                            context.flush();
                        }
                    }
                };
        channel.pipeline()
                .addLast(cork, Http2FrameCodecBuilder.forClient().build())
                .addLast(new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
    }

    /** Sends all frames that {@code work} produces in one write. */
    public void inOneWrite(Runnable work) {
        corked = true;
        work.run();
        connection.eventLoop().submit(() -> corked = false).syncUninterruptibly();
        connection.flush();
    }

    /** Makes new streams read nothing, so that their flow-control windows fill. */
    public void pauseNewStreams() {
        pausing = true;
    }

    public void resumeStreams() {
        pausing = false;
        pausedStreams.forEach(stream -> stream.config().setAutoRead(true));
    }

    public static Http2StreamFrame data(byte[] bytes, boolean last, int padding) {
        return new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(bytes), last, padding);
    }

    /** Sends the frames on a new stream, one write each, and waits until the stream closes. */
    public Response call(List<Http2StreamFrame> frames) {
        return send(frames).orTimeout(20, TimeUnit.SECONDS).join();
    }

    public CompletableFuture<Response> send(List<Http2StreamFrame> frames) {
        Reader reader = new Reader();
        Channel stream =
                new Http2StreamChannelBootstrap(connection)
                        .handler(reader)
                        .option(ChannelOption.AUTO_READ, !pausing)
                        .open()
                        .syncUninterruptibly()
                        .getNow();
        if (pausing) {
            pausedStreams.add(stream);
        }
        for (Http2StreamFrame frame : frames) {
            ChannelFuture _ = stream.writeAndFlush(frame);
        }
        return reader.response;
    }

    @Override
    public void close() {
        Future<?> _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private static final class Reader extends SimpleChannelInboundHandler<Http2StreamFrame> {
        final CompletableFuture<Response> response = new CompletableFuture<>();
        private final Http2Headers headers = new DefaultHttp2Headers();
        private final StringBuilder body = new StringBuilder();

        @Override
        protected void channelRead0(ChannelHandlerContext context, Http2StreamFrame frame) {
            if (frame instanceof Http2HeadersFrame more) {
                headers.add(more.headers());
            } else if (frame instanceof Http2DataFrame data) {
                body.append(ByteBufUtil.hexDump(data.content()));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            response.complete(new Response(headers, body.toString()));
        }
    }
}

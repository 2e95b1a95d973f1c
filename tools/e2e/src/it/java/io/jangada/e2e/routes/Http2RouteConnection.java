package io.jangada.e2e.routes;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.codec.http2.Http2StreamFrame;
import io.netty.util.concurrent.DefaultThreadFactory;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;

/** Makes each {@link RouteCall} on a stream of one HTTP/2 connection. */
final class Http2RouteConnection implements AutoCloseable {
    private static final EventLoopGroup LOOP =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("route-calls", true), NioIoHandler.newFactory());

    private final Channel connection;

    Http2RouteConnection(InetSocketAddress member, List<RouteCall> calls) {
        // Without a window, even the shortest response stays in the member.
        boolean reads = calls.getFirst().behavior() != RouteCall.Behavior.NEVER_READS;
        Http2Settings settings =
                Http2Settings.defaultSettings().initialWindowSize(reads ? 1 << 16 : 0);
        connection =
                new Bootstrap()
                        .group(LOOP)
                        .channel(NioSocketChannel.class)
                        .handler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        channel.pipeline()
                                                .addLast(
                                                        Http2FrameCodecBuilder.forClient()
                                                                .initialSettings(settings)
                                                                .gracefulShutdownTimeoutMillis(0)
                                                                .build(),
                                                        new Http2MultiplexHandler(
                                                                new ChannelInboundHandlerAdapter()));
                                    }
                                })
                        .connect(member)
                        .syncUninterruptibly()
                        .channel();
        for (RouteCall call : calls) {
            var _ =
                    new Http2StreamChannelBootstrap(connection)
                            .handler(new CallHandler(call))
                            .open()
                            .addListener(opened -> {
                                if (!opened.isSuccess()) {
                                    call.outcome().complete(RouteCall.CUT_OFF);
                                }
                            });
        }
    }

    /** Closes the socket without a farewell, which a member that is not reading would hold up. */
    @Override
    public void close() {
        ChannelHandlerContext codec = connection.pipeline().firstContext();
        if (codec != null) {
            var _ = codec.close();
        }
    }

    private static final class CallHandler extends SimpleChannelInboundHandler<Http2StreamFrame> {
        private final RouteCall call;
        private final Http2Headers received = new DefaultHttp2Headers();

        CallHandler(RouteCall call) {
            this.call = call;
        }

        @Override
        public void channelActive(ChannelHandlerContext stream) {
            Route route = call.route();
            Http2Headers headers =
                    new DefaultHttp2Headers()
                            .method(route.transport().httpMethod())
                            .scheme("http")
                            .authority("localhost")
                            .path(route.path());
            if (route.transport() == Route.Transport.GRPC) {
                headers.add("content-type", "application/grpc").add("te", "trailers");
            } else {
                headers.add("jangada-console", "1");
            }
            boolean last =
                    call.behavior() != RouteCall.Behavior.WITHHOLDS_LAST_BYTE
                            && !route.streamsRequests();
            ByteBuffer[] body =
                    call.sentBody().asReadOnlyByteBufferList().toArray(ByteBuffer[]::new);
            var _ = stream.write(new DefaultHttp2HeadersFrame(headers));
            var _ =
                    stream.writeAndFlush(
                            new DefaultHttp2DataFrame(Unpooled.wrappedBuffer(body), last));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext stream, Http2StreamFrame frame) {
            if (frame instanceof Http2HeadersFrame headers) {
                received.add(headers.headers());
                if (headers.isEndStream()) {
                    call.outcome().complete(outcome());
                }
            } else if (frame instanceof Http2DataFrame data
                    && (data.isEndStream() || call.route().streamsResponses())) {
                call.outcome().complete(outcome());
            }
        }

        private String outcome() {
            if (!"200".contentEquals(received.status())) {
                return "HTTP " + received.status();
            }
            int code = received.getInt("grpc-status", 0);
            return code == 0 ? RouteCall.OK : "gRPC " + code + " " + received.get("grpc-message");
        }

        @Override
        public void channelInactive(ChannelHandlerContext stream) {
            call.outcome().complete(RouteCall.CUT_OFF);
        }
    }
}

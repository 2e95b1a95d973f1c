package io.jangada.frontend.http.codec;

import io.netty.channel.ChannelConfig;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.handler.codec.http.HttpDecoderConfig;

import jdk.net.ExtendedSocketOptions;

/**
 * The limits of a client's connection, and Netty's codecs as configured with them. DESIGN.md
 * compares each with Netty's default and with etcd.
 */
public final class ConnectionLimits {
    /** The limit on the headers of one request, and on the request line of HTTP/1. */
    public static final int HEADER_BYTES_MAX = 32 << 10;

    /** HTTP/2 has the same limit, because it adds 32 bytes for each field. */
    public static final int HEADER_FIELDS_MAX = HEADER_BYTES_MAX / 32;

    /** Headers above their limit are still decoded up to this size, so only their call fails. */
    static final int HEADER_BLOCK_BYTES_MAX = 1 << 20;

    /** An HTTP/2 connection is not read while its unsent frames take this much memory. */
    public static final int UNSENT_BYTES_MAX = 256 << 10;

    /** An HTTP/1 connection is not read while this much of its next requests waits. */
    public static final int PIPELINED_BYTES_MAX = 1 << 10;

    /** How many more calls a client may abort than not in one window; see {@code FloodGuard}. */
    public static final int ABORTED_CALLS_MAX = 10_000;

    /** The frames in one window that no call accounts for. */
    public static final int IDLE_FRAMES_MAX = 10_000;

    public static final int FLOOD_WINDOW_SECONDS = 10;

    /** The silence before the first TCP keepalive probe, and between the others. It is etcd's. */
    static final int KEEPALIVE_SECONDS = 30;

    static final int KEEPALIVE_PROBES = 8;

    static final int SMALL_CONTINUATIONS_MAX = 16;
    private static final int CHUNK_BYTES_MAX = 64 << 10;

    private ConnectionLimits() {}

    /** Makes the kernel close the connection of a host that has vanished. */
    public static void enableKeepalive(SocketChannel tcp) {
        ChannelConfig config = tcp.config().setKeepAlive(true);
        if (tcp instanceof EpollSocketChannel epoll) {
            epoll.config()
                    .setTcpKeepIdle(KEEPALIVE_SECONDS)
                    .setTcpKeepIntvl(KEEPALIVE_SECONDS)
                    .setTcpKeepCnt(KEEPALIVE_PROBES)
                    // The kernel sends no probes while data, such as an event, is unacknowledged.
                    .setTcpUserTimeout((KEEPALIVE_PROBES + 1) * KEEPALIVE_SECONDS * 1000);
        } else {
            config.setOption(
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), KEEPALIVE_SECONDS);
            config.setOption(
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), KEEPALIVE_SECONDS);
            config.setOption(
                    NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), KEEPALIVE_PROBES);
        }
    }

    public static HttpDecoderConfig newHttp1Config() {
        return new HttpDecoderConfig()
                .setMaxInitialLineLength(HEADER_BYTES_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setMaxChunkSize(CHUNK_BYTES_MAX)
                .setStrictLineParsing(false) // Chunks still need CRLF.
                .setAllowDuplicateContentLengths(true) // if they are equal
                .setUseRfc9112TransferEncoding(true);
    }
}

package io.jangada.frontend.tls;

import io.jangada.tls.Identity;
import io.jangada.tls.Tls;
import io.jangada.transport.PeerTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;

/**
 * Creates the TLS handlers of one port, or of the connections to peers. The caller must add each
 * handler to a pipeline, because its removal frees the native engine. Thread-safe.
 */
public final class SslHandlerFactory {
    /** A joining member creates new sockets for each call, and they share one factory. */
    private static final Map<PeerTls, SslHandlerFactory> DIALERS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final TlsProviderSelector selector;

    private SslHandlerFactory(TlsRole role, Tls tls) {
        this.selector = new TlsProviderSelector(role, tls);
    }

    public static SslHandlerFactory forClientPort(Tls tls) {
        return new SslHandlerFactory(TlsRole.CLIENT_PORT, tls);
    }

    public static SslHandlerFactory forPeerPort(PeerTls tls) {
        return new SslHandlerFactory(TlsRole.PEER_PORT, presenting(tls.serves(), tls));
    }

    public static SslHandlerFactory forPeerDialer(PeerTls tls) {
        return DIALERS.computeIfAbsent(
                tls, _ -> new SslHandlerFactory(TlsRole.PEER_DIALER, presenting(tls.asks(), tls)));
    }

    /** The server's keys always come from files. */
    private static Tls presenting(KeyManager keys, PeerTls tls) {
        return new Tls((Identity) keys, tls.trust(), tls.mutual(), tls.protocols(), tls.suites());
    }

    /**
     * Returns the handler for an accepted connection, or null until the client's hello is whole.
     * The first provider that accepts the hello serves the connection.
     *
     * @param input all that the client has sent; the handler must get what this call leaves of it
     */
    public @Nullable SslHandler newHandler(Channel accepted, ByteBuf input) {
        int helloBytes = ClientHello.length(input);
        if (helloBytes == ClientHello.INCOMPLETE) {
            return null;
        }
        ByteBufAllocator allocator = accepted.alloc();
        SSLEngine first = selector.newEngine(allocator, null, -1);
        if (helloBytes == ClientHello.INVALID) {
            return new SslHandler(first);
        }
        SslHandler started =
                StartedSslHandler.tryStart(
                        first, input.nioBuffer(input.readerIndex(), helloBytes), allocator);
        if (started == null) {
            return new SslHandler(selector.newSecondEngine(allocator));
        }
        input.skipBytes(helloBytes);
        return started;
    }

    /** Returns a handler that waits for the client's hello, and is then replaced by TLS. */
    public ChannelHandler newAcceptor() {
        return new ByteToMessageDecoder() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
                SslHandler handler = newHandler(context.channel(), in);
                if (handler != null) {
                    context.pipeline().replace(this, null, handler);
                }
            }
        };
    }

    /**
     * Returns the handler for a connection to a peer, whose certificate must name {@code host}.
     *
     * @param tasks runs the slow steps of the handshake, such as the validation of certificates
     */
    public SslHandler newHandler(
            ByteBufAllocator allocator, String host, int port, Executor tasks) {
        return new SslHandler(selector.newEngine(allocator, host, port), tasks);
    }
}

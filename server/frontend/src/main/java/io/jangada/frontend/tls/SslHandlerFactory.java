package io.jangada.frontend.tls;

import io.jangada.tls.Identity;
import io.jangada.tls.Tls;
import io.jangada.transport.PeerTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;

import javax.net.ssl.KeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Creates the TLS handlers of one port, or of the connections to peers. The caller must add each
 * handler to a pipeline, because its removal frees the native engine. Thread-safe.
 */
public final class SslHandlerFactory {
    /** A joining member creates new sockets for each call, and they share one factory. */
    private static final Map<PeerTls, SslHandlerFactory> DIALERS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final TlsProviderSelector selector;
    private final X509ExtendedTrustManager trust;

    private SslHandlerFactory(TlsRole role, Tls tls) {
        this.selector = new TlsProviderSelector(role, tls);
        this.trust = tls.trust();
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

    /** Returns the handler for an accepted connection. */
    public SslHandler newHandler(ByteBufAllocator allocator) {
        return new GuardedSslHandler(
                selector.newEngine(allocator, null, -1), trust, ImmediateExecutor.INSTANCE);
    }

    /**
     * Returns a handler that is replaced by TLS at the first byte, so that silence costs no engine.
     */
    public ChannelHandler newAcceptor() {
        return new ByteToMessageDecoder() {
            @Override
            protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
                context.pipeline().replace(this, null, newHandler(context.alloc()));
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
        return new GuardedSslHandler(selector.newEngine(allocator, host, port), trust, tasks);
    }
}

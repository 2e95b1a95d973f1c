package io.jangada.server.tls;

import io.jangada.tls.Identity;
import io.jangada.tls.Tls;
import io.jangada.transport.PeerTls;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCounted;
import io.netty.util.concurrent.ImmediateExecutor;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;

import javax.net.ssl.KeyManager;

/**
 * Creates the TLS handlers of one port, or of the connections to peers. The caller must add each
 * handler to a pipeline, because its removal frees the native engine. Thread-safe.
 */
public final class SslHandlerFactory {
    /** A joining member creates new sockets for each call, and they share one factory. */
    private static final Map<PeerTls, SslHandlerFactory> DIALERS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final TlsProviderSelector selector;
    private final boolean mutual;

    private SslHandlerFactory(TlsRole role, Tls tls) {
        this.selector = new TlsProviderSelector(role, tls);
        this.mutual = tls.mutual();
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
     * Returns the handler for a client's connection, or null until more input has arrived.
     * BoringSSL may refuse a client's valid certificate, so it asks only gRPC clients for one: they
     * connect again by themselves.
     *
     * @param input all that the client has sent, at least one byte; it is not consumed
     */
    public @Nullable SslHandler newHandler(Channel accepted, ByteBuf input) {
        if (!mutual) {
            return newHandler(accepted);
        }
        if (ClientHello.isIncomplete(input)) {
            return null;
        }
        if (!ClientHello.isFromGrpc(input)) {
            return new SslHandler(selector.newJdkEngine(accepted.alloc()));
        }
        SslHandler handler = newHandler(accepted);
        if (!(handler.engine() instanceof ReferenceCounted)) {
            var _ =
                    handler.handshakeFuture()
                            .addListener(result -> {
                                if (result.isSuccess()) {
                                    selector.onGrpcClientServedByJdk(handler.engine().getSession());
                                }
                            });
        }
        return handler;
    }

    /** Returns the handler for an accepted connection, whatever its hello will say. */
    public SslHandler newHandler(Channel accepted) {
        String host =
                accepted.remoteAddress() instanceof InetSocketAddress remote
                        ? remote.getAddress().getHostAddress()
                        : "localhost";
        return newHandler(accepted.alloc(), host, -1, ImmediateExecutor.INSTANCE);
    }

    /**
     * Returns the handler for a connection to a peer, whose certificate must name {@code host}.
     *
     * @param tasks runs the slow steps of the handshake, such as the validation of certificates
     */
    public SslHandler newHandler(
            ByteBufAllocator allocator, String host, int port, Executor tasks) {
        SslHandler handler = new SslHandler(selector.newEngine(allocator, host, port), tasks);
        if (handler.engine() instanceof ReferenceCounted) {
            var _ =
                    handler.handshakeFuture()
                            .addListener(result -> {
                                if (!result.isSuccess()) {
                                    selector.onNativeHandshakeFailed(host, result.cause());
                                }
                            });
        }
        return handler;
    }
}

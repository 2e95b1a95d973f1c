package io.jangada.transport.netty;

import io.jangada.transport.RevocationWatch;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProtocols;

import java.util.concurrent.Executor;

import javax.net.ssl.SSLEngine;

/**
 * A TLS handler whose first handshake is its last, and that closes its connection when the other
 * side's certificate is revoked.
 */
public final class GuardedSslHandler extends SslHandler {
    private static final String[] NO_PROTOCOLS = {};

    private final RevocationWatch revocations;

    public GuardedSslHandler(SSLEngine engine, RevocationWatch revocations, Executor tasks) {
        super(engine, tasks);
        this.revocations = revocations;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        var _ =
                handshakeFuture()
                        .addListener(handshake -> {
                            if (handshake.isSuccess()) {
                                forbidRenegotiation();
                                watchForRevocation(context.channel());
                            }
                        });
        super.handlerAdded(context);
    }

    /**
     * A handshake costs a member far more than its client. TLS 1.3 has no renegotiation, and the
     * JDK's switch for it would apply to the whole process.
     */
    private void forbidRenegotiation() {
        if (engine().getSession().getProtocol().equals(SslProtocols.TLS_v1_2)) {
            engine().setEnabledProtocols(NO_PROTOCOLS);
        }
    }

    private void watchForRevocation(Channel channel) {
        Runnable endWatch =
                revocations.watch(engine().getSession(), () -> NettyPlatform.closeSocket(channel));
        var _ = channel.closeFuture().addListener(_ -> endWatch.run());
    }
}

package io.jangada.frontend.tls;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * The handler of a server's engine that has already accepted the client's hello. It sends the
 * engine's response when it is added to a pipeline. An engine that refuses the hello thus sends no
 * alert, and another can take its place without the client noticing.
 */
final class StartedSslHandler extends SslHandler {
    /** On the heap, so that a handler that is never added need not release it. */
    private ByteBuf response;

    private StartedSslHandler(SSLEngine engine, ByteBuf response) {
        super(engine);
        this.response = response;
    }

    /**
     * Passes the records of a whole hello to a new engine. Returns null, and frees the engine, if
     * it refuses them.
     */
    static @Nullable SslHandler tryStart(
            SSLEngine engine, ByteBuffer hello, ByteBufAllocator allocator) {
        SslHandler started = null;
        try {
            ByteBuf response = respond(engine, hello, allocator);
            if (response.isReadable() && response.getByte(0) == ClientHello.HANDSHAKE_RECORD) {
                started = new StartedSslHandler(engine, response);
            }
            return started;
        } catch (SSLException refused) {
            return null;
        } finally {
            if (started == null) {
                ReferenceCountUtil.release(engine);
            }
        }
    }

    private static ByteBuf respond(SSLEngine engine, ByteBuffer hello, ByteBufAllocator allocator)
            throws SSLException {
        ByteBuf response = Unpooled.buffer();
        ByteBuf pooled = allocator.directBuffer(engine.getSession().getPacketBufferSize());
        try {
            ByteBuffer packet = pooled.nioBuffer(0, pooled.capacity());
            ByteBuffer noData = ByteBuffer.allocate(0);
            boolean progressed = true;
            while (progressed) {
                progressed = engine.unwrap(hello, packet.clear()).bytesConsumed() > 0;
                progressed |= runTasks(engine);
                progressed |= engine.wrap(noData, packet.clear()).bytesProduced() > 0;
                response.writeBytes(packet.flip());
            }
            return response;
        } finally {
            pooled.release();
        }
    }

    private static boolean runTasks(SSLEngine engine) {
        boolean ran = false;
        for (Runnable task = engine.getDelegatedTask();
                task != null;
                task = engine.getDelegatedTask()) {
            task.run();
            ran = true;
        }
        return ran;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        super.handlerAdded(context);
        ChannelFuture _ = context.writeAndFlush(response);
        response = Unpooled.EMPTY_BUFFER;
    }
}

package io.jangada.frontend.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Cuts large writes into slices, because a write reports only its end and a slow reader would look
 * like a stalled one. As a handler it follows the encoders of HTTP/1 and WebSocket, so their chunks
 * and frames stay whole. Owned by the connection's event loop.
 */
final class WriteSlicer extends ChannelOutboundHandlerAdapter {
    /** Two frames of HTTP/2, or two records of TLS. */
    static final int SLICE_BYTES = 32 << 10;

    private static final int KERNEL_UNSENT_BYTES_MAX = 128 << 10;

    /** Writes a slice and releases it. */
    interface Sink {
        Future<?> write(ByteBuf slice, boolean last);
    }

    private @Nullable ResponseOutput output;

    /** What the socket has taken, of all exchanges. */
    long sentBytes;

    private long observedBytes = -1;
    private long observedNanos;

    private WriteSlicer() {}

    /** Returns a new slicer for a connection whose protocol is known. */
    static WriteSlicer install(Channel channel) {
        WriteSlicer slicer = new WriteSlicer();
        limitKernelQueue(channel);
        ChannelHandlerContext http1 = channel.pipeline().context(HttpResponseEncoder.class);
        if (http1 != null) {
            channel.pipeline().addBefore(http1.name(), null, slicer);
        }

        return slicer;
    }

    /**
     * Linux otherwise queues megabytes, and takes more only when a third of them has left. Bytes in
     * flight do not count, so a long link stays full.
     */
    private static void limitKernelQueue(Channel channel) {
        if (channel instanceof EpollSocketChannel tcp) {
            try {
                tcp.config().setTcpNotSentLowAt(KERNEL_UNSENT_BYTES_MAX);
            } catch (ChannelException _) {
                // Some sandboxes lack the option. Progress is then seen in larger steps.
            }
        }
    }

    /** Names the exchange to which the writes that pass this handler belong from now on. */
    void reportTo(ResponseOutput current) {
        output = current;
    }

    /** Returns false once calls of this method have seen no slice sent for a transfer's step. */
    boolean hasProgress(long nowNanos) {
        if (sentBytes != observedBytes) {
            observedBytes = sentBytes;
            observedNanos = nowNanos;
        }
        return nowNanos - observedNanos < TimeUnit.SECONDS.toNanos(Transfer.STEP_SECONDS_MAX);
    }

    /** Writes and releases {@code data}. Returns the result of its last slice. */
    Future<?> writeSliced(ByteBuf data, ResponseOutput owner, Sink sink) {
        while (data.readableBytes() > SLICE_BYTES) {
            count(sink.write(data.readRetainedSlice(SLICE_BYTES), false), SLICE_BYTES, owner);
        }
        int rest = data.readableBytes();
        Future<?> written = sink.write(data.readerIndex() == 0 ? data : data.slice(), true);
        count(written, rest, owner);
        return written;
    }

    /** Reports the bytes of a slice when the socket has taken it. */
    private void count(Future<?> written, int bytes, ResponseOutput owner) {
        Future<?> _ =
                written.addListener(result -> {
                    if (result.isSuccess()) {
                        sentBytes += bytes;
                        owner.advance(bytes);
                    }
                });
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (output != null && message instanceof ByteBuf data) {
            Sink socket =
                    (slice, last) ->
                            context.write(slice, last ? promise.unvoid() : context.newPromise());
            Future<?> _ = writeSliced(data, output, socket);
        } else {
            Future<?> _ = context.write(message, promise);
        }
    }
}

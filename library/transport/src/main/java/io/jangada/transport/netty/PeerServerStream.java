package io.jangada.transport.netty;

import io.jangada.raft.Bytes;
import io.jangada.transport.stream.Headers;
import io.jangada.transport.stream.InboundStream;
import io.jangada.transport.stream.Status;
import io.jangada.transport.stream.StreamHandler;
import io.jangada.transport.stream.StreamMessage;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.ssl.SslHandler;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.security.cert.X509Certificate;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** The called end of a stream. It is reset at the caller's deadline. */
final class PeerServerStream extends PeerStream implements InboundStream {
    private final PeerServerHandler connection;
    private final StreamHandler method;
    private final @Nullable SocketAddress callerAddress;
    private final @Nullable SSLSession session;
    private volatile long timeoutNanos = Long.MAX_VALUE;
    private @Nullable Future<?> timeout;
    private boolean opened;
    private boolean accepted;

    PeerServerStream(PeerServerHandler connection, StreamHandler method, int messageBytesMax) {
        super(connection.executor, messageBytesMax);
        this.connection = connection;
        this.method = method;
        this.callerAddress = connection.socket.remoteAddress();
        SslHandler tls = connection.socket.pipeline().get(SslHandler.class);
        this.session = tls == null ? null : tls.engine().getSession();
    }

    @Override
    public @Nullable X509Certificate callerCertificate() {
        try {
            return session == null ? null : (X509Certificate) session.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    @Override
    public @Nullable SocketAddress localAddress() {
        return connection.socket.localAddress();
    }

    @Override
    public long timeoutNanos() {
        return timeoutNanos;
    }

    @Override
    public @Nullable SocketAddress callerAddress() {
        return callerAddress;
    }

    @Override
    public long receivedChunks() {
        return connection.chunks.get();
    }

    @Override
    public void trust(boolean onRaftLoop) {
        executor.execute(() -> connection.markVerified(onRaftLoop));
    }

    @Override
    public void accept() {
        accept(new Headers());
    }

    @Override
    public void accept(Headers headers) {
        executor.execute(() -> {
            writeResponseHeaders(headers);
            flushNow();
        });
    }

    private void writeResponseHeaders(Headers headers) {
        if (!ended) {
            accepted = true;
            writeHeaders(PeerHeaders.response(headers), false);
        }
    }

    @Override
    public void resume() {
        executor.execute(this::startReading);
    }

    @Override
    public void send(StreamMessage message) {
        executor.execute(() -> writeMessage(message, /* flush= */ true));
    }

    @Override
    public void write(StreamMessage message) {
        executor.execute(() -> {
            if (!accepted) {
                writeResponseHeaders(new Headers());
            }
            writeMessage(message, /* flush= */ false);
        });
    }

    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    @Override
    public void flush() {
        executor.execute(this::flushNow);
    }

    /** Drops the unsent responses. */
    private void reset() {
        if (handler != null) {
            handler.cancel(id);
        }
    }

    /** The response leaves in one write, together with its headers and trailers. */
    @Override
    public void respond(Bytes response) {
        // The flush at the end of a read would send it without the trailers.
        Executor ordered =
                connection.socket.eventLoop().inEventLoop() ? executor::executeLater : executor;
        ordered.execute(() -> {
            write(new StreamMessage.Encoded(response));
            close(Status.OK);
        });
    }

    @Override
    public void close(Status status, Headers trailers) {
        executor.execute(() -> end(status, trailers));
    }

    @Override
    void onEnded() {
        connection.onCallEnded();
    }

    @Override
    void finish(Status status, Headers trailers) {
        Runnable close =
                () -> {
                    if (timeout != null) {
                        timeout.cancel(false);
                    }
                    if (handler != null) {
                        // A caller that never ends its side must not keep the call's buffers.
                        handler.endStream(id, status);
                    }
                    listener.onClosed(status, trailers);
                };
        ChannelFuture written =
                handler == null
                        ? null
                        : handler.writeHeaders(
                                id, PeerHeaders.trailers(status, trailers, accepted), true);
        flushNow();
        if (written == null || written.isDone()) {
            close.run();
        } else {
            var _ = written.addListener(_ -> executor.executeLater(close));
        }
    }

    @Override
    void onHeaders(Http2Headers headers, boolean endOfStream) {
        if (!opened) {
            opened = true;
            timeoutNanos = PeerHeaders.timeoutNanos(headers);
            if (timeoutNanos != Long.MAX_VALUE) {
                timeout = executor.schedule(this::reset, timeoutNanos);
            }
            listener = method.onOpened(this, PeerHeaders.parse(headers));
        }
    }

    @Override
    void onEndOfMessages() {
        listener.onHalfClosed();
    }
}

package io.jangada.server.peer;

import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.internal.codec.Headers;
import io.jangada.transport.internal.codec.StreamMessage;
import io.jangada.transport.internal.socket.ChunkCounter;
import io.jangada.transport.internal.socket.GrpcSockets;
import io.jangada.transport.internal.socket.InboundStream;
import io.jangada.transport.internal.socket.StreamHandler;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.ssl.SslHandler;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.security.cert.X509Certificate;

import javax.net.ssl.SSLSession;

/** The called end of a stream. The caller enforces the deadline, by resetting the stream. */
final class PeerServerStream extends PeerStream implements InboundStream {
    private final PeerServerHandler connection;
    private final StreamHandler method;
    private final @Nullable SocketAddress callerAddress;
    private final @Nullable SSLSession session;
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
        return GrpcSockets.certificateOf(session);
    }

    @Override
    public @Nullable SocketAddress callerAddress() {
        return callerAddress;
    }

    @Override
    public ChunkCounter chunks() {
        return connection.chunks;
    }

    @Override
    public void trust(boolean onRaftLoop) {
        executor.execute(() -> connection.markVerified(onRaftLoop));
    }

    @Override
    public void accept() {
        executor.execute(() -> {
            writeResponseHeaders();
            flush();
        });
    }

    private void writeResponseHeaders() {
        if (!ended) {
            accepted = true;
            writeHeaders(PeerHeaders.response(), false);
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

    /** The response leaves in one write, together with its headers and trailers. */
    @Override
    public void respond(Bytes response) {
        executor.execute(() -> {
            writeResponseHeaders();
            writeMessage(new StreamMessage.Encoded(response), /* flush= */ false);

            end(Status.OK, new Headers());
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
        writeHeaders(PeerHeaders.trailers(status, trailers, accepted), true);
        flush();
    }

    @Override
    void onHeaders(Http2Headers headers, boolean endOfStream) {
        if (!opened) {
            opened = true;
            listener = method.onOpened(this, PeerHeaders.parse(headers));
        }
    }

    @Override
    void onEndOfMessages() {
        listener.onHalfClosed();
    }
}

package io.jangada.server.peer;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.transport.internal.codec.PeerProtocol;
import io.netty.handler.codec.http2.Http2Headers;

import java.io.InputStream;

/**
 * An inbound call of a peer. Its methods may be called on any thread; its state and its listener
 * belong to the connection's event loop. The caller enforces the deadline, by resetting the stream.
 */
final class PeerServerCall<Q, A> extends ServerCall<Q, A> implements PeerStream.Call {
    private final PeerServerHandler handler;
    private final ServerMethodDefinition<Q, A> method;
    private final Attributes attributes;
    private final PeerStream stream;

    /** A unary response leaves in one write, together with its trailers. */
    private final boolean streaming;

    private Listener<Q> listener = new Listener<>() {};
    private boolean started;
    private boolean headersSent;
    private boolean ended;
    private volatile boolean cancelled;

    /** Adds the call's stream to {@code handler}. */
    PeerServerCall(
            PeerServerHandler handler,
            int streamId,
            ServerMethodDefinition<Q, A> method,
            Attributes attributes,
            int messageBytesMax) {
        this.handler = handler;
        this.method = method;
        this.attributes = attributes;
        this.streaming = !method.getMethodDescriptor().getType().serverSendsOneMessage();
        this.stream = handler.addStream(streamId, this, messageBytesMax);
    }

    /**
     * The transport reads a member's RPC only after accepting its hello. Behind a proxy, a
     * connection may carry nothing else.
     */
    @Override
    public void request(int messages) {
        handler.executor.execute(() -> {
            if (getMethodDescriptor().equals(PeerProtocol.ASK)) {
                handler.markVerified();
            }
            stream.request(messages);
        });
    }

    /** The transport accepts a hello by sending the headers of its only streaming method. */
    @Override
    public void sendHeaders(Metadata headers) {
        handler.executor.execute(() -> {
            if (ended) {
                return;
            }
            headersSent = true;
            stream.writeHeaders(PeerHeaders.response(headers), false);
            if (streaming) {
                handler.markVerified();
                stream.flush();
            }
        });
    }

    @Override
    public void sendMessage(A message) {
        handler.executor.execute(() -> {
            if (!ended) {
                stream.writeMessage(getMethodDescriptor().streamResponse(message), streaming);
            }
        });
    }

    @Override
    public void close(Status status, Metadata trailers) {
        handler.executor.execute(() -> end(status, trailers, false));
    }

    private void end(Status status, Metadata trailers, boolean failed) {
        if (ended) {
            return;
        }
        ended = true;
        cancelled = failed;
        stream.discardInput();
        handler.onCallEnded();
        // The caller may be the listener itself, or a failed write.
        handler.executor.executeLater(() -> {
            stream.writeHeaders(PeerHeaders.trailers(status, trailers, headersSent), true);
            stream.flush();
            if (failed) {
                listener.onCancel();
            } else {
                listener.onComplete();
            }
        });
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public boolean isReady() {
        return stream.isReady();
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }

    @Override
    public void onHeaders(Http2Headers headers, boolean endOfStream) {
        if (!started) {
            started = true;
            listener =
                    method.getServerCallHandler().startCall(this, PeerHeaders.toMetadata(headers));
        }
    }

    @Override
    public void onMessage(InputStream message) {
        listener.onMessage(getMethodDescriptor().parseRequest(message));
    }

    @Override
    public void onEndOfMessages() {
        listener.onHalfClose();
    }

    @Override
    public void onReady() {
        if (!ended) {
            listener.onReady();
        }
    }

    @Override
    public void onFailure(Status status) {
        end(status, new Metadata(), true);
    }
}

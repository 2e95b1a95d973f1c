package io.jangada.client;

import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;

/**
 * Detects whether a request was handed to a connection. gRPC traces no message while a call waits
 * for a connection or fails to get one; only then is it certain that nothing was sent.
 */
final class RequestSentTracer extends ClientStreamTracer.Factory {

    /** Written by the connection's event loop, read after the call has ended. */
    private volatile boolean sent;

    private volatile boolean answered;

    boolean wasSent() {
        return sent;
    }

    /**
     * Returns whether the call's status came from the server. A server can reject a call for its
     * headers, before the request is sent.
     */
    boolean wasAnswered() {
        return answered;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
            ClientStreamTracer.StreamInfo info, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void outboundMessage(int sequence) {
                sent = true;
            }

            @Override
            public void inboundTrailers(Metadata trailers) {
                answered = true;
            }
        };
    }
}

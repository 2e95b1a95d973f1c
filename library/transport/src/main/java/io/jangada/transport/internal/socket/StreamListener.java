package io.jangada.transport.internal.socket;

import io.grpc.Status;
import io.jangada.raft.Bytes;
import io.jangada.transport.internal.codec.Headers;

/** The events of a stream, at either end. They come in order, on the connection's event loop. */
public interface StreamListener {
    StreamListener NONE = new StreamListener() {};

    /**
     * Returns false to pause an inbound stream until {@link InboundStream#resume}. A caller returns
     * true.
     */
    default boolean onMessage(Bytes message) {
        return true;
    }

    /** The caller of an inbound stream has sent all its messages, and they are delivered. */
    default void onHalfClosed() {}

    /** The last event, whichever end has closed the stream. The called end learns no reason. */
    default void onClosed(Status status, Headers trailers) {}
}

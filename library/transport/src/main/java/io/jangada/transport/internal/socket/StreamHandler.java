package io.jangada.transport.internal.socket;

import io.jangada.transport.internal.codec.Headers;

/** Serves the inbound streams of one method. */
@FunctionalInterface
public interface StreamHandler {
    /** Called on the connection's event loop. */
    StreamListener onOpened(InboundStream stream, Headers headers);
}

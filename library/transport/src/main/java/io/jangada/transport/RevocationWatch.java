package io.jangada.transport;

import javax.net.ssl.SSLSession;

/** Tells an open TLS connection that the other side's certificate was revoked. */
@FunctionalInterface
public interface RevocationWatch {
    /** Leaves all connections open. */
    RevocationWatch NONE = (session, close) -> () -> {};

    /**
     * Called on a connection's event loop after its handshake.
     *
     * @param close closes the connection; any thread may run it
     * @return runs when the connection has closed
     */
    Runnable watch(SSLSession session, Runnable close);
}

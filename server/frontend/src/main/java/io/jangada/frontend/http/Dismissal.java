package io.jangada.frontend.http;

/** How a server tells an HTTP/2 client to send further requests on another connection. */
public enum Dismissal {
    /** A GOAWAY. With {@code round_robin}, the client uses its other endpoints for a while. */
    AT_ONCE,
    /** A GOAWAY, and the client's next connection fails, so that {@code pick_first} moves on. */
    FAILING_RECONNECT,
    /**
     * A late GOAWAY, so that the client is still reconnecting when it repeats the call after half a
     * second. A client that repeats it sooner gets the GOAWAY then.
     */
    BEFORE_RETRY
}

package io.jangada.client.internal.retry;

/**
 * The way in which one attempt of a call failed.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public enum Failure {
    /**
     * The request certainly had no effect: there was no connection, or the server told the client
     * to use another member.
     */
    NOT_SENT,
    /**
     * The request was sent; the connection was then lost, or the server reported that it is
     * unavailable.
     */
    UNAVAILABLE,
    /** The request was sent, and the attempt timed out. */
    SLOW,
    /** The server rejected the request. It had no effect and never will. */
    REFUSED,
    /** Any other failure, such as a broken stream or an unreadable response. */
    BROKEN
}

package io.jangada.frontend.http;

/** The bytes that a client sends in one call: a request's body, or the messages of a WebSocket. */
public interface RequestSource {
    /** Sets the reader. A handler must do so before it returns. */
    void read(RequestBody.Listener reader);

    void pause();

    /** Continues to deliver the bytes, possibly before this method returns. */
    void resume();

    /** Sets whether the client may be silent, as it may between the requests of a stream. */
    void setIdle(boolean mayBeSilent);
}

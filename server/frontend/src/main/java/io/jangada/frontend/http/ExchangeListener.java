package io.jangada.frontend.http;

import io.netty.buffer.ByteBuf;

/** The call of a service that answers an {@link HttpExchange}. Called on the event loop. */
public interface ExchangeListener {
    /**
     * Offers a body that has arrived in one frame. The listener must not keep the buffer.
     *
     * @return false if it has read nothing, and needs a {@link RequestBody}
     */
    default boolean tryReadWholeBody(ByteBuf data) {
        return false;
    }

    /** The body has to be read in parts, or is late. The listener sets its reader now. */
    default void onBodyOpened(RequestBody body) {}

    /** The exchange is no longer {@linkplain HttpExchange#isYoung young}. */
    void onAged();

    /** The whole response was sent, or the client has gone. */
    void onEnded();
}

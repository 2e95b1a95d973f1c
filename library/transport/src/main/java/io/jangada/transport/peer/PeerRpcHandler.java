package io.jangada.transport.peer;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * Handles the RPCs that other members send with {@link PeerTransport#ask}, outside the Raft
 * protocol.
 */
@FunctionalInterface
public interface PeerRpcHandler {
    /**
     * Handles one request. It is called on a transport thread and must not block. The request
     * begins with the type that the handler serves.
     *
     * @param callback must be called exactly once, on any thread, with the response, or with null
     *     if there is none
     */
    void answer(ServerId from, Bytes request, Consumer<@Nullable Bytes> callback);

    /** A handler that is quick enough for the Raft thread, which saves two changes of thread. */
    @FunctionalInterface
    interface Inline extends PeerRpcHandler {}
}

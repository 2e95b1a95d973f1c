package io.jangada.transport.internal.connection;

import io.grpc.stub.StreamObserver;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.transport.internal.codec.PeerMessages;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * Passes the response of a peer RPC to a callback, or null if the call fails or the response is
 * malformed.
 */
final class AskResponseObserver implements StreamObserver<Bytes> {
    private final Consumer<@Nullable Bytes> callback;
    private @Nullable Bytes content;

    AskResponseObserver(Consumer<@Nullable Bytes> callback) {
        this.callback = callback;
    }

    @Override
    public void onNext(Bytes answer) {
        try {
            content = PeerMessages.decodeContent(answer);
        } catch (Malformed malformed) {
            content = null;
        }
    }

    @Override
    public void onError(Throwable failure) {
        callback.accept(null);
    }

    @Override
    public void onCompleted() {
        callback.accept(content);
    }
}

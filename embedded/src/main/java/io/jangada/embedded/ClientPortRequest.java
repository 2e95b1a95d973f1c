package io.jangada.embedded;

import io.jangada.embedded.internal.remote.ClientResponse;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.transport.Answerer;
import org.jspecify.annotations.Nullable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Asks a peer for the address of its client port. embedded/DESIGN.md has the format. */
final class ClientPortRequest {
    static final Bytes QUESTION = Bytes.owned(new byte[] {2});

    private ClientPortRequest() {}

    /** Answers the peers' question for this member's port, and passes their other requests on. */
    static Answerer answering(@Nullable ClientPortSettings port, Answerer others) {
        return (ServerId from, Bytes request, Consumer<@Nullable Bytes> callback) -> {
            if (request.equals(QUESTION)) {
                callback.accept(port == null ? Bytes.EMPTY : Bytes.utf8(port.address()));
            } else {
                others.answer(from, request, callback);
            }
        };
    }
}

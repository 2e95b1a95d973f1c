package io.jangada.transport.internal.mux;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.concurrent.CompletableFuture;

/** Answers the requests that other hosts send with {@link SharedSockets#ask}. */
@FunctionalInterface
public interface HostRequestHandler {
    /**
     * Called on an event loop, so it must not block. The caller receives the message of a failure.
     *
     * @param caller a trusted certificate, whose names the handler has to check; null without TLS
     */
    CompletableFuture<Bytes> handle(Bytes request, @Nullable X509Certificate caller);
}

package io.jangada.e2e.routes;

import com.google.protobuf.ByteString;

import java.util.concurrent.CompletableFuture;

/**
 * One call of a route.
 *
 * @param body the framed requests
 * @param outcome {@link #OK}, {@link #CUT_OFF} or the member's error. It is known at the end of the
 *     call, or at the first response of a stream
 */
record RouteCall(
        Route route, ByteString body, Behavior behavior, CompletableFuture<String> outcome) {
    static final String OK = "ok";

    /** The stream or the connection ended without a response. */
    static final String CUT_OFF = "cut off";

    enum Behavior {
        COMPLETES,
        WITHHOLDS_LAST_BYTE,
        NEVER_READS
    }

    RouteCall(Route route, ByteString body, Behavior behavior) {
        this(route, body, behavior, new CompletableFuture<>());
    }

    ByteString sentBody() {
        return behavior == Behavior.WITHHOLDS_LAST_BYTE ? body.substring(0, body.size() - 1) : body;
    }

    @Override
    public String toString() {
        return route + " with " + body.size() + " bytes: " + outcome.getNow("no response");
    }
}

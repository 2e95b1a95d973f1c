package io.jangada.frontend.call;

import io.jangada.kv.auth.Caller;

import org.jspecify.annotations.Nullable;

/** Resolves the caller on each use, because a token can expire while a stream is open. */
@FunctionalInterface
public interface CallerSource {
    /** Returns null if the call's token is invalid or has expired. */
    @Nullable Caller caller();
}

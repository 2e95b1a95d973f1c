package io.jangada.node.internal.session;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/** What a session remembers of a request that was applied. Owned by the apply thread. */
final class AppliedRequest {
    /** The log index at which the command was applied. */
    final long index;

    final long fingerprint;
    final Bytes summary;

    /** The encoded result, or null if it was never cached or has been dropped. */
    @Nullable Bytes response;

    AppliedRequest(long index, long fingerprint, Bytes summary, @Nullable Bytes response) {
        this.index = index;
        this.fingerprint = fingerprint;
        this.summary = summary;
        this.response = response;
    }
}

package io.jangada.sim.testkit;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The result of a command, and what a session would cache of it.
 *
 * @param encoded null if the state machine has no codec, or the result is not cacheable
 */
record CheckedResult(Observation value, Bytes summary, @Nullable Bytes encoded) {
    boolean isEncodedLike(CheckedResult other) {
        return summary.equals(other.summary) && Objects.equals(encoded, other.encoded);
    }
}

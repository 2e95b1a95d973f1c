package io.jangada.transport;

import io.jangada.raft.ServerId;

/**
 * A durable record of each peer's <em>incarnation</em>, the random id of its data directory.
 *
 * <p>A peer that returns with a different incarnation has lost its vote and its log. It could vote
 * twice in one term, so the transport refuses it. Implementations must be thread-safe.
 */
public interface Incarnations {
    /** Returns the incarnation recorded for {@code member}, or 0 if there is none. */
    long known(ServerId member);

    /**
     * Records the incarnation of {@code member}, and returns once it is durable. It is called for
     * the first one seen and after a re-admission with another, on a transport thread, and is the
     * only method that may block on the disk.
     *
     * @throws java.io.UncheckedIOException if the write fails; the transport refuses the peer, and
     *     stops the member unless the disk is full
     */
    void remember(ServerId member, long incarnation);
}

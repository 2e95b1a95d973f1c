package io.jangada.simtools.explore.model;

import io.jangada.raft.internal.Output;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/**
 * The effect of one event on one server. It depends only on the server's state and the event, so it
 * is computed once.
 *
 * @param restarted whether the event was a power cut, which only the disk survives
 * @param reads the reads that may now be served
 * @param probes the probes that were hit
 * @param failure the message of the exception that stopped the core, or null
 */
public record ServerTransition(
        ServerState before,
        ServerState after,
        boolean restarted,
        List<ModelMessage> sent,
        List<Output.ReadReady> reads,
        Set<String> probes,
        @Nullable String failure) {

    public boolean advancesCommit() {
        return after.commit > commitBefore();
    }

    long commitBefore() {
        return restarted ? after.disk.snapshot().length : before.commit;
    }

    /** Returns whether this transition can change the history variables. */
    public boolean affectsHistory() {
        return advancesCommit()
                || (after.isLeader() && !before.isLeader())
                || after.disk.term() != before.disk.term()
                || after.disk.vote() != before.disk.vote()
                || sent.stream().anyMatch(letter -> HistoryVariables.candidate(letter) != 0);
    }
}

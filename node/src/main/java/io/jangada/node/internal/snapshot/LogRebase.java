package io.jangada.node.internal.snapshot;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.internal.apply.MachineMismatchException;
import io.jangada.node.internal.protocol.SoleVoterRule;
import io.jangada.raft.Raft;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.util.Set;

/**
 * Decides at a start whether the log has to begin anew after a durable state machine's position.
 *
 * <p>The machine may hold entries that the log lacks. Peers commit them again, but a sole member
 * would give their indexes to new commands, which the machine would skip. Such a member replaces
 * its log with a checkpoint after both, before it campaigns. Members that join later then get the
 * machine's state as a snapshot, since no log leads to it.
 */
final class LogRebase {
    private LogRebase() {}

    /**
     * Returns the checkpoint that must replace the log, or null if the log stays.
     *
     * @param forced see {@link SoleVoterRule#endsWithForcedConfiguration}
     * @throws MachineMismatchException if a sole member cannot have applied {@code stored}
     */
    static @Nullable Snapshot plan(Position stored, Raft raft, boolean forced) {
        Status status = raft.status();
        long last = status.lastLogIndex();
        boolean sole = raft.members().all().equals(Set.of(status.self()));
        boolean snapshotLost = status.snapshotIndex() > status.commitIndex();
        if (!sole || snapshotLost || stored.index() <= status.snapshotIndex()) {
            return null;
        }
        // No machine has applied a forced configuration yet, even if index and term are the same.
        long lastApplicable = forced ? last - 1 : last;
        if (stored.index() <= lastApplicable && raft.term(stored.index()) == stored.term()) {
            return null;
        }
        boolean truncated =
                stored.index() > last
                        && stored.term() >= raft.term(last)
                        && stored.term() <= status.currentTerm();
        if (!truncated && !forced) {
            long index = Math.min(last, stored.index());
            throw new MachineMismatchException(
                    stored,
                    "entry %d of the only member's log has term %d"
                            .formatted(index, raft.term(index)));
        }
        return new Snapshot(
                Math.max(last, stored.index()) + 1, status.currentTerm(), raft.members());
    }
}

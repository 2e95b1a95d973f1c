package io.jangada.node.internal.apply;

import io.jangada.node.ClusterVersion;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Loader;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.budget.MemoryShare;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.EntryContent;
import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.node.session.SessionId;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Applies a stopped member's snapshot and entries to a durable state machine with the {@link
 * EntryApplier} of a running member, on the calling thread.
 *
 * <p>Entries that the machine has stored may be missing, and with them a part of the {@link
 * NodeState}. A session that they may have opened then counts as open, so that its writes are kept.
 */
public final class OfflineApplier<R> {
    private static final int BATCH_BYTES_MAX = 1 << 20;

    /** Any member will do: no proposal has the boot 0 of this one. */
    private static final ServerId SELF = new ServerId(-1);

    private final NodeState own = new NodeState(VersionSupport.DEFAULT, SnapshotPolicy.DEFAULT);
    private final MachineAdapter<R> adapter;
    private final EntryApplier<R> entries;
    private final Set<SessionId> seenSessions = new HashSet<>();

    /** The incomplete commands whose first fragment came after the last missing entry. */
    private final Set<ProposalId> begunCommands = new HashSet<>();

    private Position position = Position.NONE;
    private long lastMissingIndex;
    private long batchBytes;
    private boolean hasAssumedSession;

    /**
     * @param stored what {@code machine} returned when it was opened
     */
    public OfflineApplier(DurableStateMachine<R> machine, Position stored) {
        adapter = new MachineAdapter<>(machine, stored, own);
        PendingProposals<R> none = new PendingProposals<>(1, 1, MemoryShare.UNLIMITED);
        entries = new EntryApplier<>(adapter, own, none, SELF, 0);
    }

    /** Returns the loader for the bytes of a snapshot or checkpoint. Call this before any entry. */
    public Loader restorer(Snapshot snapshot) {
        SnapshotChunkQueue unused = new SnapshotChunkQueue(snapshot, () -> {}, () -> {});
        Loader envelope = SnapshotEnvelope.unwrap(own, adapter.restorer(unused));
        return new Loader() {
            @Override
            public void take(Bytes piece) {
                envelope.take(piece);
            }

            @Override
            public void end() {
                envelope.end();
                entries.onRestored(snapshot);
                position = new Position(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
                commit();
            }
        };
    }

    /**
     * Applies an entry. It follows the previous one, or the machine has stored those between.
     *
     * @return false if the entry cannot be applied, and so no later one
     */
    public boolean apply(long index, long term, Payload payload) {
        Position stored = adapter.stored();
        if (index == stored.index() ? term != stored.term() : conflicts(index, term, stored)) {
            return false;
        }
        skipTo(index - 1);
        EntryContent content = EntryCodec.decode(payload);
        if (lastMissingIndex > 0 && !makeUpForMissing(content) && index > stored.index()) {
            return false;
        }
        var _ = entries.apply(index, payload);
        adapter.replay(index, term);
        position = new Position(index, term);
        batchBytes += payload.size();
        if (batchBytes >= BATCH_BYTES_MAX || adapter.isBatchFull()) {
            commit();
        }
        return true;
    }

    private static boolean conflicts(long index, long term, Position stored) {
        return index < stored.index() ? term > stored.term() : term < stored.term();
    }

    private void skipTo(long index) {
        if (index <= position.index()) {
            return;
        }
        lastMissingIndex = index;
        begunCommands.clear();
        // The missing entries may have raised the version, and a lower one would drop commands.
        own.apply(new NodeCommand.RaiseVersion(ClusterVersion.LATEST, new TreeSet<>()));
        if (index == adapter.stored().index()) {
            position = adapter.stored();
            adapter.replay(index, position.term());
        }
    }

    /** Returns false if {@code content} completes a command whose beginning may be missing. */
    private boolean makeUpForMissing(EntryContent content) {
        if (content instanceof Fragment fragment) {
            if (fragment.offset() == 0) {
                begunCommands.add(fragment.id());
                // A session's request names the session before its command.
                noteSession(EntryCodec.decode(fragment.id(), fragment.part()));
            }
            return fragment.end() < fragment.commandBytes()
                    || begunCommands.contains(fragment.id());
        }
        noteSession(content);
        return true;
    }

    private void noteSession(EntryContent content) {
        if (!(content instanceof EntryContent.InSession inSession)) {
            return;
        }
        if (inSession.command() instanceof SessionCommand.Close close) {
            seenSessions.add(close.id());
        } else if (inSession.command() instanceof SessionCommand.Request request) {
            SessionId id = request.id().session();
            if (id.index() <= lastMissingIndex && seenSessions.add(id)) {
                hasAssumedSession |= own.sessions().openIfAbsent(id);
            }
        }
    }

    private void commit() {
        adapter.publish(position.index(), position.term());
        batchBytes = 0;
    }

    /** Commits what was applied, and returns the position of the machine. */
    public Position finish() {
        skipTo(adapter.stored().index());
        commit();
        return position;
    }

    /** The cluster version at the last entry; the latest one if an entry was missing. */
    public int clusterVersion() {
        return own.clusterVersion();
    }

    /** The last entry that neither the snapshot nor the log has supplied; 0 if there is none. */
    public long lastMissingIndex() {
        return lastMissingIndex;
    }

    /** Whether a request was applied in a session of which only the missing entries knew. */
    public boolean hasAssumedSession() {
        return hasAssumedSession;
    }
}

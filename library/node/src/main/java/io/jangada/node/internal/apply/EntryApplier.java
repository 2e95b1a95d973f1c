package io.jangada.node.internal.apply;

import io.jangada.node.Reason;
import io.jangada.node.SessionOutcome;
import io.jangada.node.StateMachine;
import io.jangada.node.TypedStateMachine;
import io.jangada.node.internal.buffer.ByteQueue;
import io.jangada.node.internal.event.EventLog;
import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.queue.ProposalCompletion;
import io.jangada.node.internal.session.SavedResults;
import io.jangada.node.internal.session.SessionApplier;
import io.jangada.node.internal.timer.TimerApplier;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.EntryContent;
import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.internal.wire.ProposalReader;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Gives one committed entry its effect on the state machine and on the member's {@link NodeState}.
 * It holds the results of this member's proposals until their batch is published. Owned by the
 * apply thread.
 */
public final class EntryApplier<R> {
    /** What an entry was, as far as the rest of its batch depends on that. */
    enum Kind {
        /** A proposal that has left the size of the {@link NodeState} as it was. */
        COMMAND,
        /** A proposal that may have changed the sessions or the timers. */
        STATEFUL_COMMAND,
        /** A command with the sequence number 0, which {@link StateDigests} may expect. */
        MARKER,
        /** Anything but a whole proposal. The driver must learn of it at once. */
        OTHER
    }

    private final MachineAdapter<R> adapter;
    private final StateMachine<R> machine;
    private final NodeState own;
    private final SessionApplier<R> sessions;
    private final TimerApplier timers;
    private final @Nullable SavedResults saved;
    private final PendingProposals<R> proposals;
    private final ServerId self;
    private final long boot;
    private final ProposalReader reader = new ProposalReader();
    private final boolean timed;

    // This member's proposals in the current batch, their replies, and the callers that took them.
    private final List<PendingProposal<R>> applied = new ArrayList<>();
    private final List<SessionOutcome<R>> replies = new ArrayList<>();
    private final List<ProposalCompletion<R>> answered = new ArrayList<>();

    private volatile long duplicates;

    /** The newest fragment of this member's incomplete command after the last batch, or null. */
    private volatile @Nullable Fragment ownFragment;

    EntryApplier(
            MachineAdapter<R> adapter,
            NodeState own,
            PendingProposals<R> proposals,
            ServerId self,
            long boot) {
        this.adapter = adapter;
        this.machine = adapter.machine();
        this.own = own;
        this.saved = adapter.newSavedResults();
        this.sessions = new SessionApplier<>(machine, own.sessions(), saved);
        this.timers = new TimerApplier(machine, saved, adapter.calls());
        this.timed = timers.isTimed();
        own.setTimers(timers.table());
        this.proposals = proposals;
        this.self = self;
        this.boot = boot;
    }

    Kind apply(long index, Payload payload) {
        EventLog events = own.events();
        events.beginEntry(index);
        Kind kind = applyContent(index, payload);
        events.endEntry();
        if (saved != null) {
            if (saved.wasExecuted(index)) { // Also without topics, whose end needs a record.
                events.merge(index, saved.loadPart(index, SavedResults.EVENTS));
            } else if (own.clusterVersion() >= EventLog.CLUSTER_VERSION && events.claimUnsaved()) {
                saved.savePart(SavedResults.EVENTS, ByteQueue.join(events.encodeAfter(index - 1)));
            }
            saved.endEntry(index);
        }
        return kind;
    }

    private Kind applyContent(long index, Payload payload) {
        if (!own.fragments().isEmpty()) {
            own.fragments().discardIdle(index);
        }
        if (!reader.tryRead(payload)) {
            applyOther(index, EntryCodec.decode(payload));
            return Kind.OTHER;
        }
        Bytes command = payload.bytes().slice(ProposalId.BYTES, payload.bytes().size());
        boolean inSession = reader.inSession();
        applyProposal(index, reader.member(), reader.boot(), reader.sequence(), inSession, command);
        if (reader.sequence() == 0 && !inSession) {
            return Kind.MARKER;
        }
        return inSession || timed ? Kind.STATEFUL_COMMAND : Kind.COMMAND;
    }

    private void applyOther(long index, EntryContent content) {
        switch (content) {
            case EntryContent.Proposed _ -> throw new IllegalStateException("an unread proposal");
            case Fragment fragment -> applyFragment(index, fragment);
            case NodeCommand command -> applyNodeCommand(index, command);
            case EntryContent.Configuration(Members members) -> {
                if (own.onConfiguration(members)) {
                    own.lastRemovalIndex = index;
                }
            }
            case EntryContent.NoOp ignored -> {}
            case EntryContent.MalformedFragment ignored -> {}
        }
    }

    private void applyFragment(long index, Fragment fragment) {
        ProposalId id = fragment.id();
        if (id.sequence() <= own.deduplication().highestSequence(id.member(), id.boot())) {
            duplicates = duplicates() + 1;
            return;
        }
        Bytes command = own.fragments().add(index, fragment);
        if (command != null) {
            applyProposal(
                    index, id.member().value(), id.boot(), id.sequence(), id.session(), command);
        }
    }

    private void applyProposal(
            long index,
            long member,
            long itsBoot,
            long sequence,
            boolean inSession,
            Bytes command) {
        if (!own.admit(index, member, itsBoot, sequence)) {
            duplicates = duplicates() + 1;
            return;
        }
        if (index <= own.codecs().usedUntil()) { // This member may have started within the batch.
            requireCodec(index, own.codecs().usedVersion());
        }
        boolean isOwn = itsBoot == boot && member == self.value();
        if (isOwn && adapter.isReplaying()) {
            adapter.requireCoversStored(index - 1);
        }
        if (timed) {
            timers.beginEntry();
        }
        try {
            if (inSession) {
                applyInSession(index, itsBoot, sequence, isOwn, SessionCommand.decode(command));
            } else if (isOwn) {
                R result = machine.apply(index, command);
                hold(sequence, new SessionOutcome.Applied<>(index, result, false));
            } else if (index > adapter.stored().index()) {
                machine.applyWithoutResult(index, command);
            }
        } catch (Throwable thrown) {
            adapter.calls().onFailure("apply", thrown);
            throw thrown;
        }
        if (timed) {
            timers.endEntry(index, own.clusterVersion());
        }
    }

    private void applyInSession(
            long index,
            long itsBoot,
            long sequence,
            boolean isOwn,
            @Nullable SessionCommand command) {
        if (command == null || own.clusterVersion() < SessionCommand.CLUSTER_VERSION) {
            return; // No member proposes this, and every member drops it alike.
        }
        SessionOutcome<R> reply = sessions.apply(index, command, itsBoot, isOwn);
        if (isOwn) {
            hold(sequence, reply);
        } else {
            release(reply);
        }
    }

    /** Keeps a reply until the batch ends, or releases its result if no caller waits for it. */
    private void hold(long sequence, @Nullable SessionOutcome<R> reply) {
        PendingProposal<R> pending = proposals.onApplied(sequence);
        if (pending != null) {
            applied.add(pending);
            replies.add(Objects.requireNonNull(reply));
        } else {
            release(reply);
        }
    }

    private void applyNodeCommand(long index, NodeCommand command) {
        int before = own.clusterVersion();
        own.apply(command);
        if (command instanceof NodeCommand.AdvanceTime time) {
            timers.advance(index, time.millis(), own.clusterVersion());
        } else if (command instanceof NodeCommand.UseCodec use) {
            requireCodec(index, use.codecVersion());
            own.onCodecUsed(index, use);
        }
        if (own.clusterVersion() > before) {
            adapter.announceClusterVersion();
        }
    }

    /** A durable machine skips the commands that it has stored, so it need not read them. */
    private void requireCodec(long index, int needed) {
        int version =
                machine instanceof TypedStateMachine<?, ?> typed
                        ? typed.commandCodec().version()
                        : 1;
        if (version < needed && index > adapter.stored().index()) {
            throw new IllegalStateException(
                    "the commands from index %d on need version %d of the command codec, but this member has version %d; start it with a release that has version %2$d"
                            .formatted(index, needed, version));
        }
    }

    /** Called when a snapshot has taken the place of the entries that it includes. */
    void onRestored(Snapshot snapshot) {
        sessions.onRestored();
        timers.onRestored();
        own.events().onRestored(snapshot.lastIncludedIndex());
        if (saved != null) {
            saved.abandonEntry();
        }
        own.onConfiguration(snapshot.members());
        adapter.announceClusterVersion();
        adapter.replay(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        // The snapshot may contain proposals of this member. They were applied, but their results
        // are unknown here.
        proposals.onSnapshotRestored(own.deduplication().highestSequence(self, boot));
    }

    /** Called when the state machine has published a batch or a restored snapshot. */
    void onPublished() {
        ownFragment = own.fragments().isEmpty() ? null : own.fragments().last(self);
    }

    /** Answers the batch's proposals with their results, or with {@code failure} if not null. */
    void completeProposals(@Nullable Reason failure) {
        if (applied.isEmpty()) {
            return;
        }
        for (int i = 0; i < applied.size(); i++) {
            if (failure != null) {
                applied.get(i).fail(failure);
            }
            ProposalCompletion<R> caller = applied.get(i).claimCompletion();
            if (caller != null && caller.complete(replies.get(i))) {
                answered.add(caller);
            } else {
                release(replies.get(i));
            }
        }
        for (int i = 0; i < answered.size(); i++) {
            answered.get(i).flush();
        }
        applied.clear();
        replies.clear();
        answered.clear();
        proposals.onDelivered();
    }

    /**
     * Releases the result in a reply if it comes from the state machine, and not from the cache.
     */
    private void release(@Nullable SessionOutcome<R> reply) {
        if (reply instanceof SessionOutcome.Applied<R> first
                && !first.repeated()
                && first.result() != null) {
            adapter.releaseResult(first.result());
        }
    }

    /**
     * Returns how many bytes of this boot's proposal {@code sequence} are applied as fragments; 0
     * once it is complete. Any thread.
     */
    public int assembledBytes(long sequence) {
        Fragment last = ownFragment;
        return last != null && last.id().boot() == boot && last.id().sequence() == sequence
                ? last.end()
                : 0;
    }

    public SessionApplier<R> sessions() {
        return sessions;
    }

    public TimerApplier timers() {
        return timers;
    }

    /** The number of boots in the deduplication table. */
    public int trackedBoots() {
        return own.deduplication().size();
    }

    /** The number of commands that were dropped as duplicates or as out of order. Any thread. */
    public long duplicates() {
        return duplicates;
    }
}

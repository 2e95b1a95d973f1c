package io.jangada.node.internal.apply;

import io.jangada.node.ClusterVersion;
import io.jangada.node.Reason;
import io.jangada.node.SessionOutcome;
import io.jangada.node.StateMachine;
import io.jangada.node.TypedStateMachine;
import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.queue.ProposalCompletion;
import io.jangada.node.internal.session.ProposalReply;
import io.jangada.node.internal.session.SavedResults;
import io.jangada.node.internal.session.SessionApplier;
import io.jangada.node.internal.timer.TimerApplier;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.EntryContent;
import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.internal.wire.SessionCommand;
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
    /** An applied proposal of this member. */
    private record Applied<R>(PendingProposal<R> pending, ProposalReply<R> reply) {}

    private final MachineAdapter<R> adapter;
    private final StateMachine<R> machine;
    private final NodeState own;
    private final SessionApplier<R> sessions;
    private final TimerApplier timers;
    private final PendingProposals<R> proposals;
    private final ServerId self;
    private final long boot;
    private final Runnable requestSnapshot;
    private List<Applied<R>> applied = new ArrayList<>();
    private volatile long duplicates;

    /** The newest fragment of this member's incomplete command after the last batch, or null. */
    private volatile @Nullable Fragment ownFragment;

    EntryApplier(
            MachineAdapter<R> adapter,
            NodeState own,
            PendingProposals<R> proposals,
            ServerId self,
            long boot,
            Runnable requestSnapshot) {
        this.adapter = adapter;
        this.machine = adapter.target();
        this.own = own;
        SavedResults saved = adapter.newSavedResults();
        this.sessions = new SessionApplier<>(adapter.machine(), own.sessions(), saved);
        this.timers = new TimerApplier(adapter.machine(), saved, adapter.calls());
        own.setTimers(timers.table());
        this.proposals = proposals;
        this.self = self;
        this.boot = boot;
        this.requestSnapshot = requestSnapshot;
    }

    void apply(long index, EntryContent content) {
        own.fragments().discardIdle(index);
        switch (content) {
            case EntryContent.Proposed proposal -> applyProposal(index, proposal);
            case Fragment fragment -> applyFragment(index, fragment);
            case NodeCommand command -> applyNodeCommand(index, command);
            case EntryContent.Configuration(Members members) -> {
                if (own.onConfiguration(members) && members.all().contains(self)) {
                    // After a restart, only a snapshot proves that the removal was committed.
                    requestSnapshot.run();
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
            applyProposal(index, EntryCodec.decode(id, command));
        }
    }

    private void applyProposal(long index, EntryContent.Proposed proposal) {
        ProposalId id = proposal.id();
        if (!own.deduplication().admit(id)) {
            duplicates = duplicates() + 1;
            return;
        }
        if (index <= own.codecs().usedUntil()) { // This member may have started within the batch.
            requireCodec(index, own.codecs().usedVersion());
        }
        own.fragments().onCommand(id);
        own.onProposal(index, id);
        if (isOwn(id)) {
            adapter.requireCoversStored(index - 1);
        }
        timers.beginEntry();
        try {
            switch (proposal) {
                case EntryContent.Command plain -> applyCommand(index, id, plain.command());
                case EntryContent.InSession session -> applyInSession(index, id, session.command());
            }
        } catch (Throwable thrown) {
            adapter.calls().onFailure("apply", thrown);
            throw thrown;
        }
        timers.endEntry(index, own.clusterVersion());
    }

    private void applyCommand(long index, ProposalId id, Bytes command) {
        if (!isOwn(id)) {
            machine.applyWithoutResult(index, command);
            return;
        }
        hold(id, ProposalReply.applied(index, machine.apply(index, command)));
    }

    private void applyInSession(long index, ProposalId id, @Nullable SessionCommand command) {
        if (command == null || own.clusterVersion() < SessionCommand.CLUSTER_VERSION) {
            return; // No member proposes this, and every member drops it alike.
        }
        hold(id, sessions.apply(index, command, id.boot(), isOwn(id)));
    }

    /** Keeps a reply until the batch ends, or releases its result if no caller waits for it. */
    private void hold(ProposalId id, @Nullable ProposalReply<R> reply) {
        PendingProposal<R> pending = isOwn(id) ? proposals.onApplied(id.sequence()) : null;
        if (pending != null) {
            applied.add(new Applied<>(pending, Objects.requireNonNull(reply)));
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
            announceClusterVersion();
        }
    }

    /** A durable machine skips the commands that it has stored, so it need not read them. */
    private void requireCodec(long index, int needed) {
        int version =
                adapter.machine() instanceof TypedStateMachine<?, ?> typed
                        ? typed.commandCodec().version()
                        : 1;
        if (version < needed && index > adapter.stored().index()) {
            throw new IllegalStateException(
                    "the commands from index %d on need version %d of the command codec, but this member has version %d; start it with a release that has version %2$d"
                            .formatted(index, needed, version));
        }
    }

    private void announceClusterVersion() {
        int version = own.clusterVersion();
        adapter.calls().run("clusterVersionRaised", () -> machine.clusterVersionRaised(version));
    }

    /** Called when a snapshot has taken the place of the entries that it includes. */
    void onRestored(Snapshot snapshot) {
        sessions.onRestored();
        timers.onRestored();
        own.onConfiguration(snapshot.members());
        if (own.clusterVersion() > ClusterVersion.INITIAL) {
            announceClusterVersion();
        }
        adapter.onEntryApplied(snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm());
        // The snapshot may contain proposals of this member. They were applied, but their results
        // are unknown here.
        proposals.onSnapshotRestored(own.deduplication().highestSequence(self, boot));
    }

    /** Called when the state machine has published a batch or a restored snapshot. */
    void onPublished() {
        ownFragment = own.fragments().last(self);
    }

    /** Answers the batch's proposals with their results, or with {@code failure} if not null. */
    void completeProposals(@Nullable Reason failure) {
        List<Applied<R>> batch = applied;
        if (batch.isEmpty()) {
            return;
        }
        applied = new ArrayList<>(batch.size());
        List<ProposalCompletion<R>> answered = new ArrayList<>(batch.size());
        for (Applied<R> each : batch) {
            if (failure != null) {
                each.pending().fail(failure);
            }
            ProposalCompletion<R> caller = each.pending().claimCompletion();
            if (caller != null && caller.complete(each.reply())) {
                answered.add(caller);
            } else {
                release(each.reply());
            }
        }
        answered.forEach(ProposalCompletion::flush);
        proposals.onDelivered();
    }

    private void release(@Nullable ProposalReply<R> reply) {
        R result = firstResult(reply);
        if (result != null) {
            adapter.releaseResult(result);
        }
    }

    /** Returns the result in a reply if it comes from the state machine, and not from the cache. */
    private static <R> @Nullable R firstResult(@Nullable ProposalReply<R> reply) {
        return reply instanceof ProposalReply.Answered<R> answered
                        && answered.outcome()
                                instanceof
                                SessionOutcome.Applied<R>(long index, R result, boolean repeated)
                        && !repeated
                ? result
                : null;
    }

    private boolean isOwn(ProposalId id) {
        return id.boot() == boot && id.member().equals(self);
    }

    /**
     * Returns how many bytes of this boot's proposal {@code sequence} are applied as fragments; 0
     * once it is complete. Any thread.
     */
    public int assembledBytes(long sequence) {
        Fragment last = ownFragment;
        return last != null && isOwn(last.id()) && last.id().sequence() == sequence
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

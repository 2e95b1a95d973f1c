package io.jangada.node.internal.proposal;

import io.jangada.node.Config;
import io.jangada.node.Reason;
import io.jangada.node.internal.apply.NodeState;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.context.MemberContext;
import io.jangada.node.internal.queue.ForwardWindow;
import io.jangada.node.internal.queue.PendingProposal;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.timing.Phase;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Refusal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends this member's proposals to the leader in batches, and resends those that may have been
 * lost. Each batch goes to the local Raft core, which appends it if this member leads and forwards
 * it otherwise. Owned by the driver.
 */
public final class ProposalForwarder<R> {
    private final Config config;
    private final long boot;
    private final NodeState state;
    private final PendingProposals<R> proposals;
    private final ProposalCoordinator<R> coordinator;
    private final FragmentSender fragments;
    private final ForwardWindow window;

    private final ArrayDeque<PendingProposal<R>> unsentQueue = new ArrayDeque<>();

    /** The proposals that the core is being given. Empty between two batches. */
    private final ArrayList<PendingProposal<R>> batch = new ArrayList<>(0);

    /** How many of the newest sent proposals must be resent. */
    private int resendCount;

    /** True if the last batch was not accepted. It is retried at the next tick or leader change. */
    private boolean blocked;

    private @Nullable Refusal rejection;
    private boolean sent;
    private boolean forwarded;

    ProposalForwarder(MemberContext<R> member, ProposalCoordinator<R> coordinator) {
        this.config = member.config();
        this.boot = member.boot();
        this.state = member.applier().state();
        this.proposals = member.proposals();
        this.coordinator = coordinator;
        this.fragments =
                new FragmentSender(
                        config.core(), member.wal(), member.applier().entries()::assembledBytes);
        this.window = new ForwardWindow(member.wal().limits().queueBytesMax());
    }

    /** Resends all sent proposals because they may be lost. Duplicates are harmless. */
    public void resendAll() {
        resendCount = Integer.MAX_VALUE;
        fragments.rewind();
    }

    /**
     * Resends only the newest proposal, for the case that proposals are either lost or the leader
     * is slow. Once it is applied, all older unapplied ones are known to be lost and get new
     * sequence numbers.
     */
    public void resendNewest() {
        resendCount = Math.max(resendCount, 1);
    }

    /** Allows another attempt, after a tick or a leader change. */
    public void unblock() {
        blocked = false;
    }

    /** Called when the core rejects the current batch. */
    public void onRejected(Refusal why) {
        rejection = why;
    }

    /** Called when the current batch was appended to this member's log. */
    public void onAppended() {
        sent = true;
        forwarded = false;
    }

    /** Called when the current batch was given to the transport. */
    public void onForwarded(boolean accepted) {
        sent = accepted;
        forwarded = true;
    }

    /** Whether further proposals have to wait until forwarded ones are applied. */
    public boolean isWindowFull() {
        return window.isFull();
    }

    /** The number of proposals that have not been passed to a leader yet. */
    public int unsentCount() {
        return unsentQueue.size();
    }

    /** The sequence number of the newest unsent proposal, or 0. */
    long lastUnsentSequence() {
        return unsentQueue.isEmpty() ? 0 : unsentQueue.getLast().sequence;
    }

    /** The highest version of the codec that an unsent proposal needs. */
    int neededVersion() {

        int version = 1;
        for (PendingProposal<R> pending : unsentQueue) {
            version = Math.max(version, pending.codecVersion);
        }
        return version;
    }

    /** Tells the listeners of the unsent proposals what holds them back. */
    void enterUnsent(Phase phase) {
        if (proposals.hasHadPhaseListener()) {
            unsentQueue.forEach(pending -> pending.enter(phase));
        }
    }

    /** Queues the new proposals and those that must be resent. */
    void collect() {
        if (resendCount == 0 && !proposals.isAnyOvertaken()) {
            proposals.drainNewTo(unsentQueue);
        } else {
            collectAgain();
        }
    }

    private void collectAgain() {
        if (resendCount == 1) {
            window.allowProbe();
        } else if (resendCount > 1) {
            window.clear();
        }
        unsentQueue.clear();
        PendingProposals.UnsentProposals<R> unsent = proposals.takeUnsent(resendCount);
        unsentQueue.addAll(unsent.pending());
        unsent.unknown().forEach(pending -> pending.fail(Reason.TIMED_OUT));
        resendCount = 0;
    }

    /**
     * Sends the queued proposals while the coordinator allows it. The driver stops sending while
     * its own disk is far behind: the other members can commit without that disk, so nothing else
     * would bound its queue.
     *
     * @param sequenceMax later proposals stay in the queue
     */
    boolean sendBatches(long now, long sequenceMax) {
        boolean worked = false;
        while (!blocked
                && !unsentQueue.isEmpty()
                && unsentQueue.element().sequence <= sequenceMax
                && coordinator.maySend()) {
            if (!(unsentQueue.element().fragmented
                    ? sendFragment(now)
                    : sendBatch(now, sequenceMax))) {
                break;
            }
            worked = true;
        }
        return worked;
    }

    /** Sends the next batch, and returns whether there was progress. */
    private boolean sendBatch(long now, long sequenceMax) {
        window.advance(proposals.appliedSequence(), now);
        if (window.isFull()) {
            return false;
        }
        takeBatch(sequenceMax);
        if (batch.isEmpty()) {
            return false;
        }
        rejection = null;
        sent = false;
        coordinator.stepCommands(encodeBatch());
        boolean worked = sent;
        if (sent) {
            markSent();
        } else {
            worked = requeueBatch();
        }
        batch.clear();
        return worked;
    }

    private List<Payload> encodeBatch() {
        List<Payload> payloads = new ArrayList<>(batch.size());
        int version = 1;
        for (int i = 0; i < batch.size(); i++) {
            PendingProposal<R> pending = batch.get(i);
            byte[] entry =
                    pending.entry == null ? EntryCodec.entryOf(pending.command) : pending.entry;
            pending.entry = null; // A resend may have another id, and a payload never changes.
            payloads.add(
                    EntryCodec.encode(
                            config.self(), boot, pending.sequence, pending.inSession, entry));
            version = Math.max(version, pending.codecVersion);
        }
        return version == 1 ? payloads : withVersion(version, payloads);
    }

    /**
     * Sends the next fragment of the first queued proposal, and returns whether there was progress.
     * The proposal stays first until it is applied or expires: a later one that overtook it would
     * discard its fragments.
     */
    private boolean sendFragment(long now) {
        PendingProposal<R> pending = unsentQueue.element();
        if (proposals.appliedSequence() >= pending.sequence) {
            unsentQueue.remove();
            return true;
        }
        Fragment fragment = fragments.next(idOf(pending), pending.command, now);
        if (fragment == null) {
            return false;
        }
        sent = false;
        coordinator.stepCommands(
                withVersion(pending.codecVersion, List.of(EntryCodec.encode(fragment))));
        if (sent) {
            pending.everSent = true;
            fragments.onSent(fragment);
        }
        if (sent && forwarded) {
            pending.enter(Phase.QUORUM);
        }
        blocked = !sent;
        return sent;
    }

    /** An older codec may decode a newer command, so the log says which version it needs. */
    private List<Payload> withVersion(int codecVersion, List<Payload> commands) {
        if (codecVersion == 1 || state.clusterVersion() < PeerCodecs.CLUSTER_VERSION) {
            return commands;
        }
        List<Payload> marked = new ArrayList<>(commands);
        marked.addFirst(
                EntryCodec.encode(
                        new NodeCommand.UseCodec(
                                PeerCodecs.CLUSTER_VERSION, codecVersion, commands.size())));
        return marked;
    }

    private void markSent() {
        long bytes = 0;
        for (int i = 0; i < batch.size(); i++) {
            PendingProposal<R> pending = batch.get(i);
            pending.sentToLeader = true;
            pending.everSent = true;
            bytes += pending.command.size();
            if (forwarded) {
                pending.enter(Phase.QUORUM);
            }
        }
        if (forwarded) {
            window.add(batch.getLast().sequence, bytes, batch.getLast().deadline);
        }
    }

    private ProposalId idOf(PendingProposal<R> pending) {
        return new ProposalId(config.self(), boot, pending.sequence, pending.inSession);
    }

    /** Handles a batch that was not accepted, and returns whether there was progress. */
    private boolean requeueBatch() {
        boolean busy = rejection == Refusal.BUSY && batch.removeIf(this::failAsBusy);
        batch.reversed().forEach(unsentQueue::addFirst);
        blocked = !busy;
        return busy;
    }

    /**
     * Fails a proposal as busy unless it was sent before, because BUSY promises that it was not
     * applied.
     */
    private boolean failAsBusy(PendingProposal<R> pending) {
        if (pending.everSent) {
            return false;
        }
        PendingProposal<R> taken = proposals.remove(pending.sequence);
        if (taken != null) {
            taken.fail(Reason.BUSY);
        }
        return true;
    }

    /** Takes as many commands and bytes as fit into one message, but at least one command. */
    private void takeBatch(long sequenceMax) {

        long bytes = 0;
        while (batch.size() < config.core().appendEntriesMax()) {
            PendingProposal<R> next = unsentQueue.peek();
            if (next == null || next.fragmented || next.sequence > sequenceMax) {
                break;
            }
            if (next.expired) {
                unsentQueue.remove();
                continue;
            }
            bytes += ProposalId.BYTES + next.command.size();
            if (bytes > config.core().appendBytesMax() && !batch.isEmpty()) {
                break;
            }
            batch.add(unsentQueue.remove());
        }
    }

    public void expire(long now) {
        List<PendingProposal<R>> expired = proposals.expire(now);
        if (!expired.isEmpty()) {
            expired.forEach(pending -> pending.expired = true);
            // Their bytes no longer count against the limit, so drop them even if no leader
            // appears.
            unsentQueue.removeIf(pending -> pending.expired);
        }
        for (PendingProposal<R> pending : expired) {
            Reason unsent = pending.deadline > now ? Reason.BUSY : Reason.NO_LEADER;
            pending.fail(pending.everSent ? Reason.TIMED_OUT : unsent);
        }
    }
}

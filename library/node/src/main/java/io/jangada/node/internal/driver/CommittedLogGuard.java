package io.jangada.node.internal.driver;

import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.node.recovery.Divergence;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps a peer from overwriting entries that this member knows to be committed. Raft rules that
 * out, unless the disk of one of the leader's voters went back in time. The core cannot tell, since
 * it forgets its commit index at a restart. Owned by the driver.
 */
final class CommittedLogGuard {
    private static final long NO_CONFLICT = Long.MAX_VALUE;

    /** Sends a {@link RepairMessage.TermRequest}, or returns false if the peer cannot respond. */
    interface TermRequests {
        boolean send(ServerId peer, long index);
    }

    /** This member's committed proposals. */
    interface Proposals {
        enum Comparison {
            SAME,
            DIFFERENT,
            UNKNOWN,
            PENDING
        }

        /** {@code retry} runs, on any thread, when a read for a pending comparison has ended. */
        Comparison compare(LogPosition entry, long fingerprint, Runnable retry);
    }

    /** Does the log that ends in this term include this committed entry? */
    private record Question(long lastTerm, LogPosition committed) {}

    /** A peer has the proposal with this {@link EntryCodec#fingerprint} in that entry. */
    private record PeerProposal(LogPosition entry, long fingerprint) {}

    final LogPosition committedAtStart;

    private final Raft raft;
    private final LogPosition hint;
    private final LogPosition machine;
    private final LongSupplier firstSuspectIndex;
    private final TermRequests termRequests;
    private final Proposals proposals;
    private final Consumer<Divergence> onDivergence;

    private @Nullable ServerId askedPeer;
    private @Nullable Question asked;
    private Runnable retryAsked = () -> {};

    /** No entries and no snapshot pass while this awaits its comparison. */
    private @Nullable PeerProposal pending;

    /** The last question whose answer has shown no conflict. */
    private @Nullable Question settled;

    /**
     * @param hint the {@link CommitHint} at the start
     * @param machine the position of the durable state machine at the start
     * @param firstSuspectIndex supplies {@link Long#MAX_VALUE} if no entry is suspect
     */
    CommittedLogGuard(
            Raft raft,
            LogPosition hint,
            LogPosition machine,
            LongSupplier firstSuspectIndex,
            TermRequests termRequests,
            Proposals proposals,
            Consumer<Divergence> onDivergence) {
        this.raft = raft;
        this.hint = hint;
        this.machine = machine;
        this.firstSuspectIndex = firstSuspectIndex;
        this.termRequests = termRequests;
        this.proposals = proposals;
        this.onDivergence = onDivergence;
        this.committedAtStart = findCommitted();
    }

    /**
     * A read index covers all that was committed before the start, or else it proves a divergence.
     */
    boolean admitReadIndex(long index) {
        if (index >= committedAtStart.index()) {
            return true;
        }
        onDivergence.accept(new Divergence(index + 1, committedAtStart));
        return false;
    }

    /**
     * Whether {@code message} has to pass {@link #admit}. Entries that continue this member's whole
     * log replace nothing, and a leader whose commit index lies within it hides nothing.
     */
    boolean mayConflict(Message message) {
        if (!(message instanceof Message.AppendEntries append)) {
            return message instanceof Message.InstallSnapshot;
        }
        long last = raft.status().lastLogIndex();
        return pending != null
                || append.prevLogIndex() != last
                || append.prevLogTerm() != raft.term(last)
                || append.leaderCommit() > last;
    }

    /**
     * Returns whether the core may see {@code message}, and reports a divergence that it proves.
     *
     * @param retry delivers the message again, once a message that had to wait can be judged
     */
    boolean admit(ServerId from, Message message, List<Payload> payloads, Runnable retry) {
        // The core rejects a deposed leader.
        return switch (message) {
            case Message.AppendEntries append ->
                    isDeposed(append)
                            || (admitEntries(append)
                                    && admitProposals(from, append, payloads, retry));
            case Message.InstallSnapshot offer ->
                    isDeposed(offer)
                            || admitSnapshot(from, offer.snapshot(), /* isRepair= */ false, retry);
            default -> true;
        };
    }

    /** The same for the repair of a damaged state or log. */
    boolean admit(ServerId from, RepairMessage message) {
        if (message instanceof RepairMessage.TermResponse response) {
            onTermResponse(from, response);
            return false;
        }
        return !(message instanceof RepairMessage.SnapshotResponse(_, Snapshot offer))
                || offer == null
                || admitSnapshot(from, offer, /* isRepair= */ true, () -> {});
    }

    private boolean isDeposed(Message message) {
        return message.term() < raft.status().currentTerm();
    }

    private boolean admitEntries(Message.AppendEntries append) {
        Status status = raft.status();
        // This member's term is at least the one that committed these entries.
        long binding = Math.max(status.commitIndex(), heldUpTo(hint, status));
        long committed = Math.max(binding, heldUpTo(machine, status));
        long base = status.firstLogIndex() - 1;
        Entries entries = append.entries();
        long conflict = compare(append.prevLogIndex(), append.prevLogTerm(), base, committed);
        long last = Math.min(entries.last(), committed);
        for (long index = entries.first(); index <= last && conflict == NO_CONFLICT; index++) {
            conflict = compare(index, entries.term(index), base, committed);
        }
        // The machine may have applied an entry before the term that committed it was durable, so
        // the sender may be a deposed leader. Such a leader cannot commit another entry there.
        if (conflict != NO_CONFLICT && conflict <= Math.max(binding, append.leaderCommit())) {
            onDivergence.accept(new Divergence(conflict, positionAt(committed)));
        }
        return conflict == NO_CONFLICT;
    }

    /**
     * Equal terms prove equal entries only if each term had one election. A second leader of a term
     * sends all its entries, so they can be compared. A leader of a later term sends none that the
     * member seems to have, so the member asks it, unless it is up to date as after a failover.
     */
    private boolean admitProposals(
            ServerId from, Message.AppendEntries append, List<Payload> payloads, Runnable retry) {
        Status status = raft.status();
        if (!comparePending(retry)) {
            return false;
        }
        Entries entries = append.entries();
        long committed = findCommittedIndex(status);
        for (long index = entries.first(); index <= Math.min(entries.last(), committed); index++) {
            long fingerprint =
                    EntryCodec.fingerprint(payloads.get((int) (index - entries.first())));
            if (fingerprint != 0) {
                pending =
                        new PeerProposal(new LogPosition(index, entries.term(index)), fingerprint);
                if (!comparePending(retry)) {
                    return false;
                }
                if (index >= status.firstLogIndex()) {
                    break; // One read is enough.
                }
            }
        }
        if (append.leaderCommit() <= status.lastLogIndex()
                || (settled != null && settled.lastTerm() == append.term())) {
            return true;
        }
        Question question = new Question(append.term(), findCommitted());
        return append.term() <= question.committed().term() || !ask(from, question, retry);
    }

    /** Returns false if the pending proposal differs from this member's, or still may. */
    private boolean comparePending(Runnable retry) {
        PeerProposal proposal = pending;
        if (proposal == null) {
            return true;
        }
        Proposals.Comparison result =
                proposals.compare(proposal.entry(), proposal.fingerprint(), retry);
        if (result == Proposals.Comparison.DIFFERENT) {
            onDivergence.accept(new Divergence(proposal.entry().index(), findCommitted()));
        } else if (result != Proposals.Comparison.PENDING) {
            pending = null;
        }
        return pending == null;
    }

    /**
     * An offer has only its last term, so the sender first has to describe a committed one. A
     * member under repair may go on committing, so it leaves its own term to the leader's entries.
     */
    private boolean admitSnapshot(ServerId from, Snapshot offer, boolean isRepair, Runnable retry) {
        LogPosition committed = findCommitted();
        long index = offer.lastIncludedIndex();
        long term = offer.lastIncludedTerm();
        long conflict = compare(index, term, raft.status().firstLogIndex() - 1, committed.index());
        if (conflict != NO_CONFLICT) {
            onDivergence.accept(new Divergence(conflict, committed));
            return false;
        }
        if (isRepair && term <= committed.term()) {
            return true;
        }
        Question question =
                new Question(
                        term, index < committed.index() ? new LogPosition(index, term) : committed);
        return comparePending(retry) && (question.equals(settled) || !ask(from, question, retry));
    }

    /** Returns whether an answer is to come. If it is lost, the sender repeats its message. */
    private boolean ask(ServerId peer, Question question, Runnable retry) {
        long index = question.committed().index();
        if (index == 0 || !termRequests.send(peer, index)) {
            return false;
        }
        askedPeer = peer;
        asked = question;
        retryAsked = retry;
        return true;
    }

    private void onTermResponse(ServerId from, RepairMessage.TermResponse response) {
        Question question = asked;
        if (question == null
                || !from.equals(askedPeer)
                || question.committed().index() != response.index()) {
            return;
        }
        LogPosition committed = question.committed();
        if (response.entryTerm() == 0 || response.entryTerm() == committed.term()) {
            settled = question;
            if (response.fingerprint() != 0 && response.proposalIndex() <= committed.index()) {
                pending =
                        new PeerProposal(
                                new LogPosition(response.proposalIndex(), committed.term()),
                                response.fingerprint());
            }
            asked = null;
            retryAsked.run();
            retryAsked = () -> {};
        } else {
            long first =
                    response.entryTerm() > committed.term() ? response.first() : committed.index();
            onDivergence.accept(new Divergence(first, findCommitted()));
        }
    }

    /** The last entry of the log that is known to be committed. */
    private LogPosition findCommitted() {
        Status status = raft.status();
        long index = findCommittedIndex(status);
        return index < status.firstLogIndex() - 1 ? LogPosition.START : positionAt(index);
    }

    private long findCommittedIndex(Status status) {
        long held = Math.max(heldUpTo(hint, status), heldUpTo(machine, status));
        return Math.max(status.commitIndex(), held);
    }

    private LogPosition positionAt(long index) {
        return new LogPosition(index, raft.term(index));
    }

    /**
     * The index up to which the log is a prefix of the one that ends at {@code committed}, or 0.
     */
    private long heldUpTo(LogPosition committed, Status status) {
        if (committed.index() <= status.commitIndex()) {
            return 0;
        }
        long trusted = firstSuspectIndex.getAsLong() - 1;
        long index = Math.min(committed.index(), Math.min(trusted, status.lastLogIndex()));
        // Entries of one term come from one leader, whose log only grew (Raft thesis §3.5).
        return index >= status.firstLogIndex() - 1 && raft.term(index) == committed.term()
                ? index
                : 0;
    }

    /** Terms never decrease along a log, so an entry outside the known range can conflict too. */
    private long compare(long index, long term, long base, long committed) {
        if (committed == 0 || committed < base) {
            return NO_CONFLICT;
        }
        boolean conflicts;
        if (index < base) {
            conflicts = term > raft.term(base);
        } else if (index > committed) {
            conflicts = term < raft.term(committed);
        } else {
            conflicts = term != raft.term(index);
        }
        return conflicts && index > 0 ? Math.min(index, committed) : NO_CONFLICT;
    }
}

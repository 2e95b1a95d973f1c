package io.jangada.node.internal.driver;

import io.jangada.node.boot.LogPosition;
import io.jangada.node.internal.protocol.admission.Divergence;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps a leader from overwriting entries that this member knows to be committed. Raft rules that
 * out, unless the disk of one of the leader's voters went back in time. The core cannot tell, since
 * it forgets its commit index at a restart. Owned by the driver.
 */
final class CommittedLogGuard {
    private static final long NO_CONFLICT = Long.MAX_VALUE;

    private final Raft raft;
    private final LogPosition hint;
    private final LogPosition machine;
    private final LogPosition committedAtStart;
    private final LongSupplier firstSuspectIndex;
    private final Consumer<Divergence> onDivergence;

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
            Consumer<Divergence> onDivergence) {
        this.raft = raft;
        this.hint = hint;
        this.machine = machine;
        this.firstSuspectIndex = firstSuspectIndex;
        this.onDivergence = onDivergence;
        Status status = raft.status();
        long index =
                Math.max(
                        status.commitIndex(),
                        Math.max(heldUpTo(hint, status), heldUpTo(machine, status)));
        this.committedAtStart =
                index < status.firstLogIndex() - 1
                        ? LogPosition.START
                        : new LogPosition(index, raft.term(index));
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
     * Returns whether the core may see {@code message}, and reports a divergence that it proves.
     */
    boolean admit(Message message) {
        if (!(message instanceof Message.AppendEntries
                || message instanceof Message.InstallSnapshot)) {
            return true;
        }
        Status status = raft.status();
        if (message.term() < status.currentTerm()) {
            return true; // The core rejects a deposed leader.
        }
        // This member's term is at least the one that committed these entries.
        long binding = Math.max(status.commitIndex(), heldUpTo(hint, status));
        long committed = Math.max(binding, heldUpTo(machine, status));
        long conflict = findConflict(message, committed, status);
        if (conflict == NO_CONFLICT) {
            return true;
        }
        // The machine may have applied an entry before the term that committed it was durable, so
        // the sender may be a deposed leader. Such a leader cannot commit another entry there.
        if (conflict <= binding || conflict <= leaderCommit(message)) {
            LogPosition last = new LogPosition(committed, raft.term(committed));
            onDivergence.accept(new Divergence(conflict, last));
        }
        return false;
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

    /** The lowest index up to {@code committed} at which the sender's log is shown to differ. */
    private long findConflict(Message message, long committed, Status status) {
        long base = status.firstLogIndex() - 1;
        if (committed == 0 || committed < base) {
            return NO_CONFLICT;
        }
        if (message instanceof Message.InstallSnapshot offer) {
            Snapshot snapshot = offer.snapshot();
            return compare(
                    snapshot.lastIncludedIndex(), snapshot.lastIncludedTerm(), base, committed);
        }
        Message.AppendEntries append = (Message.AppendEntries) message;
        Entries entries = append.entries();
        long conflict = compare(append.prevLogIndex(), append.prevLogTerm(), base, committed);
        long last = Math.min(entries.last(), committed);
        for (long index = entries.first(); index <= last && conflict == NO_CONFLICT; index++) {
            conflict = compare(index, entries.term(index), base, committed);
        }
        return conflict;
    }

    /** Terms never decrease along a log, so an entry outside the known range can conflict too. */
    private long compare(long index, long term, long base, long committed) {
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

    private static long leaderCommit(Message message) {
        return message instanceof Message.InstallSnapshot offer
                ? offer.snapshot().lastIncludedIndex()
                : ((Message.AppendEntries) message).leaderCommit();
    }
}

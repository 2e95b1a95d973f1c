package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wal.DamagedEntry;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.node.internal.wire.RepairMessage.Availability;
import io.jangada.node.internal.wire.RepairMessage.EntryRequest;
import io.jangada.node.internal.wire.RepairMessage.EntryResponse;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Raft;
import io.jangada.raft.internal.RepairInput;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.SortedSet;

/**
 * Searches for copies of damaged entries, one range at a time. If none arrives, it decides how to
 * do without: by a snapshot, by discarding an uncommitted entry, or not at all.
 */
final class CopySearch {
    /** Election timeouts without a copy until a leader hands over, and until the first warning. */
    private static final int HAND_OVER_TIMEOUTS = 3;

    /** Election timeouts until a leader steps down, or a member stops because no copy exists. */
    private static final int GIVE_UP_TIMEOUTS = 10;

    private static final long WARNING_INTERVAL_NANOS = 30_000_000_000L;

    private final ProtocolState state;
    private final Raft raft;
    private final DamagedEntries damaged;
    private final RuleTimers timers;
    private @Nullable RepairAttempt current;

    CopySearch(ProtocolState state) {
        this.state = state;
        this.raft = state.raft;
        this.damaged = state.damaged;
        this.timers = state.timers;
    }

    boolean isActive() {
        return current != null;
    }

    boolean isStuck() {
        return current != null && !timers.isRunning(RuleTimer.REPAIR_STUCK);
    }

    long giveUpNanos() {
        return GIVE_UP_TIMEOUTS * state.timeoutNanos;
    }

    /**
     * Asks for copies: first of an entry that keeps this member from voting, then of those that
     * hold up the applier.
     */
    void poll(ProtocolInput.RepairPolled peers, boolean storing) {
        DamagedEntry next = damaged.get(state.facts.firstSuspectIndex());
        next = next == null ? damaged.firstAfter(state.facts.dispatchedIndex()) : next;
        next = next == null ? damaged.firstAfter(0) : next;
        if (next == null || storing) {
            current = null;
            timers.stop(
                    RuleTimer.REPAIR_RETRY,
                    RuleTimer.REPAIR_OVERDUE,
                    RuleTimer.REPAIR_STUCK,
                    RuleTimer.REPAIR_HOPELESS);
            return;
        }
        if (current == null || !current.entry.equals(next)) {
            current = new RepairAttempt(next);
            timers.start(RuleTimer.REPAIR_RETRY, state.timeoutNanos / 2);
            timers.start(RuleTimer.REPAIR_OVERDUE, state.timeoutNanos);
            timers.start(RuleTimer.REPAIR_STUCK, HAND_OVER_TIMEOUTS * state.timeoutNanos);
            state.emit(new ProtocolOutput.FindCopies(requestFor(next)));
        } else if (!timers.isRunning(RuleTimer.REPAIR_RETRY)) {
            timers.start(RuleTimer.REPAIR_RETRY, state.timeoutNanos / 2);
            for (ServerId peer : peers.connected()) {
                state.send(peer, requestFor(next));
            }
            askLeaderToResend(next);
        }
        if (!timers.isRunning(RuleTimer.REPAIR_OVERDUE)) {
            workAround(current);
        }
        stopIfHopeless(current, peers);
    }

    private EntryRequest requestFor(DamagedEntry first) {
        long last = first.index();
        while (last - first.index() + 1 < RepairMessage.ENTRIES_MAX
                && damaged.contains(last + 1, first.term())) {
            last++;
        }
        return new EntryRequest(first.index(), last, first.term());
    }

    /**
     * Makes the leader resend a suspect entry. It may count the entry as acknowledged, and takes a
     * rejection for stale unless that names an index beyond all that it has counted.
     */
    private void askLeaderToResend(DamagedEntry entry) {
        Status status = raft.status();
        ServerId leader = status.leader();
        if (leader != null
                && entry.wasDurable()
                && entry.index() == state.facts.firstSuspectIndex()
                && raft.durableTerm() == status.currentTerm()) {
            long hint = entry.index() - 1;
            Message rejection =
                    new Message.AppendRejected(
                            status.currentTerm(), status.lastLogIndex() + 1, hint, raft.term(hint));
            state.send(leader, new PeerMessage.Core(rejection, List.of()));
        }
    }

    void onConnected(ServerId peer) {
        if (current != null) {
            current.onConnected(peer);
            timers.expire(RuleTimer.REPAIR_RETRY);
        }
    }

    void onResponse(ServerId from, long durableTerm, EntryResponse response) {
        if (current != null
                && response.availability() != Availability.INTACT
                && current.entry.index() == response.first()
                && current.entry.term() == response.entryTerm()) {
            current.onResponse(from, response.availability(), durableTerm);
        }
    }

    /** Does without a copy that no peer has sent. */
    private void workAround(RepairAttempt attempt) {
        Status status = raft.status();
        long index = attempt.entry.index();
        if (isStuck() && !timers.isRunning(RuleTimer.REPAIR_WARNING)) {
            timers.start(RuleTimer.REPAIR_WARNING, WARNING_INTERVAL_NANOS);
            state.emit(new ProtocolOutput.StillMissing(attempt.report(others())));
        }
        if (index <= status.lastApplied()) {
            state.emit(new ProtocolOutput.CompactPast(damaged.lastUpTo(status.lastApplied())));
            return;
        }
        if (status.role() == Standing.LEADER && attempt.isAbsentAtMajority(raft.members())) {
            discardIfUncommitted(attempt);
        }
        if (index > state.facts.dispatchedIndex() && attempt.isAppliedByPeer()) {
            state.emit(new ProtocolOutput.NeedSnapshot(index));
        }
    }

    /** Lets a leader discard the entry that it asks for, if a quorum proves it uncommitted. */
    private void discardIfUncommitted(RepairAttempt attempt) {
        long term = raft.status().currentTerm();
        long index = attempt.entry.index();
        state.repair(new RepairInput.Missing(term, index, attempt.absentIn(term)));
        if (raft.status().lastLogIndex() < index) {
            state.warn(
                    "discarded the damaged log entry %d and all later ones, and stepped down: a majority lacks it, so it was never committed"
                            .formatted(index));
        }
    }

    /**
     * Stops the member once every other member has said that it cannot supply an entry that the
     * state machine needs. The delay lets the others learn the same from this member.
     */
    private void stopIfHopeless(RepairAttempt attempt, ProtocolInput.RepairPolled peers) {
        if (timers.checkLasted(
                RuleTimer.REPAIR_HOPELESS, isHopeless(attempt, peers), giveUpNanos())) {
            state.emit(new ProtocolOutput.GiveUp(attempt.report(others())));
        }
    }

    private boolean isHopeless(RepairAttempt attempt, ProtocolInput.RepairPolled peers) {
        long index = attempt.entry.index();
        return index > state.facts.dispatchedIndex()
                && (index < state.facts.firstSuspectIndex() || isBeyondResend(attempt, peers))
                && !state.isPrefixLost()
                && !peers.snapshotPromised()
                && (index <= raft.status().commitIndex()
                        || !attempt.isAbsentAtMajority(raft.members()))
                && others().stream().allMatch(attempt::cannotHelp);
    }

    /**
     * Whether no leader can resend a suspect entry. The configuration may be what is damaged, so
     * every server that has connected counts too.
     */
    private boolean isBeyondResend(RepairAttempt attempt, ProtocolInput.RepairPolled peers) {
        return attempt.entry.wasDurable()
                && !peers.connected().isEmpty()
                && others().stream().allMatch(attempt::cannotHelp)
                && peers.connected().stream().allMatch(attempt::cannotHelp);
    }

    private SortedSet<ServerId> others() {
        SortedSet<ServerId> others = raft.members().all();
        others.remove(raft.status().self());
        return others;
    }
}

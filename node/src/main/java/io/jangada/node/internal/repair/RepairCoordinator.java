package io.jangada.node.internal.repair;

import io.jangada.node.internal.apply.Applier;
import io.jangada.node.internal.apply.CommitDispatcher;
import io.jangada.node.internal.apply.PatchMailbox;
import io.jangada.node.internal.protocol.DamagedEntries;
import io.jangada.node.internal.protocol.ReadmissionGate;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.snapshot.SnapshotCoordinator;
import io.jangada.node.internal.snapshot.SnapshotWorker;
import io.jangada.node.internal.wire.RepairCodec;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.node.storage.DamagedEntry;
import io.jangada.node.storage.Journal;
import io.jangada.node.storage.Manifest;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Check;
import io.jangada.raft.Entries;
import io.jangada.raft.Input;
import io.jangada.raft.Message;
import io.jangada.raft.Raft;
import io.jangada.raft.RepairInput;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decides how a member recovers from damage to its log or from the loss of its state: by a copy
 * from a peer, by a snapshot, by discarding an uncommitted entry, or not at all. Owned by the
 * driver; any thread may read the counts.
 */
public final class RepairCoordinator {
    private static final System.Logger LOG = System.getLogger(RepairCoordinator.class.getName());

    /** Election timeouts without a copy until a leader hands over, and until the first warning. */
    private static final int HAND_OVER_TIMEOUTS = 3;

    /** Election timeouts until a leader steps down, or a member stops because no copy exists. */
    private static final int GIVE_UP_TIMEOUTS = 10;

    private static final long WARNING_INTERVAL_NANOS = 30_000_000_000L;

    private final Raft raft;
    private final Journal journal;
    private final DriverInbox inbox;
    private final DamagedEntries damaged;
    private final RepairPeers peers;
    private final SnapshotCoordinator snapshots;
    private final CommitDispatcher<?> dispatcher;
    private final LogRepairer repairer;
    private final RepairResponder responder;
    private final SnapshotRequester requester;
    private final RepairTurnExchange turns;
    private final StateRepairer state;
    private final PatchMailbox patches;
    private final long electionTimeoutNanos;

    /** The manifest of a lost snapshot, until the core has been given it or another snapshot. */
    private @Nullable Manifest lostSnapshot;

    private final Stopwatch blockedLeadership = new Stopwatch();
    private final Stopwatch hopeless = new Stopwatch();
    private long nextWarningNanos;
    private boolean warned;

    /** The driver's parts that a repair uses. */
    public record Collaborators(
            Raft raft,
            Journal journal,
            DriverInbox inbox,
            DamagedEntries damaged,
            RepairPeers peers,
            ReadmissionGate readmission,
            SnapshotCoordinator snapshots,
            CommitDispatcher<?> dispatcher,
            Consumer<Input> step,
            Consumer<RepairInput> stepRepair,
            Applier<?> applier,
            Runnable proposeEmptyEntry) {}

    /** Measures for how long a condition has held without a break. */
    private static final class Stopwatch {
        private boolean running;
        private long startNanos;

        long elapsedNanos(boolean condition, long now) {
            startNanos = running && condition ? startNanos : now;
            running = condition;
            return now - startNanos;
        }
    }

    public RepairCoordinator(Collaborators parts, long electionTimeoutNanos) {
        this.raft = parts.raft;
        this.journal = parts.journal;
        this.inbox = parts.inbox;
        this.damaged = parts.damaged;
        this.peers = parts.peers;
        this.snapshots = parts.snapshots;
        this.dispatcher = parts.dispatcher;
        this.electionTimeoutNanos = electionTimeoutNanos;
        long retryNanos = electionTimeoutNanos / 2;
        this.repairer =
                new LogRepairer(raft, journal, inbox, damaged, peers, parts.stepRepair, retryNanos);
        this.responder =
                new RepairResponder(raft, journal, inbox, damaged, peers, parts.readmission);
        this.requester = new SnapshotRequester(raft, peers, snapshots, repairer, retryNanos);
        this.turns = new RepairTurnExchange(peers, electionTimeoutNanos);
        this.state = new StateRepairer(parts, requester, turns, electionTimeoutNanos);
        this.patches = parts.applier.patches();
        this.lostSnapshot = journal.lostSnapshot();
        journal.recoveredDamage().forEach(damaged::add);
    }

    public void onEvent(DriverInbox.RepairEvent event) {
        switch (event) {
            case DriverInbox.EntriesDamaged(long first, long last, String where) ->
                    onDamaged(first, last, where);
            case DriverInbox.OwnCopyRead(var read, var payloads) ->
                    repairer.onOwnCopyRead(read, payloads);
            case DriverInbox.CopiesPersisted(var entries, var payloads, String source) ->
                    repairer.onPersisted(entries, payloads, source);
            case DriverInbox.FetchedForPeer(var to, var request, var read, var payloads) ->
                    responder.onFetched(to, request, read, payloads);
            case DriverInbox.PatchRead(var to, var patch) ->
                    peers.send(to, new RepairMessage.PatchResponse(patch));
            case DriverInbox.PatchRequestChanged() -> {} // The end of this turn sends it.
        }
    }

    private void onDamaged(long first, long last, String where) {
        damaged.countReport();
        Status status = raft.status();
        long from = Math.max(first, status.firstLogIndex());
        long to = Math.min(last, status.lastLogIndex());
        boolean continuesKnownDamage = damaged.get(from - 1) != null;
        boolean isNew = false;
        for (long index = from; index <= to; index++) {
            isNew |= damaged.add(new DamagedEntry(index, raft.term(index), true, false, where));
        }
        if (isNew && !continuesKnownDamage) {
            LOG.log(
                    Level.WARNING,
                    "log entries %d to %d are damaged (%s); repairing them. Check this member's disk"
                            .formatted(from, to, where));
        }
    }

    /** Handles a repair message. Returns false for any other message. */
    public boolean tryHandle(ServerId from, Message message, List<Payload> payloads, long now) {
        if (!RepairCodec.isRepair(message)) {
            return false;
        }
        switch (RepairCodec.decode(payloads)) {
            case RepairMessage.EntryRequest request ->
                    responder.onRequest(from, request, !isStateLost());
            case RepairMessage.EntryResponse response ->
                    repairer.onResponse(from, message.term(), response);
            case RepairMessage.SnapshotRequest(long minIndex) ->
                    peers.send(
                            from,
                            isStateLost() || state.isDamaged()
                                    ? new RepairMessage.SnapshotResponse(null, false)
                                    : snapshots.offerForRepair(from, minIndex, now));
            case RepairMessage.SnapshotResponse response ->
                    requester.onResponse(from, message.term(), response);
            case RepairMessage.TurnRequest() -> turns.onRequest(from, now);
            case RepairMessage.TurnResponse response -> turns.onResponse(from, response);
            case RepairMessage.PatchRequest(var request) -> patches.onRequest(from, request);
            case RepairMessage.PatchResponse(var patch) -> patches.onPatch(patch);
            case null -> {}
        }
        return true;
    }

    /** See {@link LogRepairer#takeFromLeader}. */
    public boolean takeFromLeader(
            ServerId leader, Message.AppendEntries append, List<Payload> payloads) {
        return !damaged.isEmpty() && repairer.takeFromLeader(leader, append, payloads);
    }

    public void onConnected(ServerId peer, long now) {
        repairer.onConnected(peer, now);
        update(now); // The peer's first frame may follow in this turn.
    }

    /** Called after the core has written {@code entries}, which replace any damaged ones. */
    public void onAppended(Entries entries) {
        if (!damaged.isEmpty()) {
            damaged.remove(entries.first(), entries.last());
            damaged.remove(raft.status().lastLogIndex() + 1, Long.MAX_VALUE);
        }
    }

    /** Called when a download is durable. The snapshot may take the place of suspect entries. */
    public void onDownloaded(Snapshot snapshot, long now) {
        long index = snapshot.lastIncludedIndex();
        boolean replacesSuspects = repairer.trustEntriesOf(snapshot);
        if (replacesSuspects) {
            snapshots.installer().needSnapshotFor(index);
        }
        snapshots.installer().onDownloaded(snapshot);
        if (replacesSuspects) {
            snapshots.compactPast(index, now);
            Check.that(
                    raft.status().firstLogIndex() > index,
                    "the entries that a snapshot has replaced were not compacted");
        }
    }

    /** Called when a snapshot has replaced the whole log. */
    public void onLogReset() {
        damaged.remove(0, Long.MAX_VALUE);
    }

    /** Called at the end of each turn. */
    public void update(long now) {
        if (snapshots.strategy().isRebasing()) {
            return;
        }
        if (lostSnapshot != null) {
            continueWithoutState(lostSnapshot);
        }
        if (!damaged.isEmpty()) {
            damaged.remove(0, raft.status().firstLogIndex() - 1);
        }
        repairer.update(now, dispatcher.dispatchedIndex());
        RepairAttempt attempt = repairer.attempt();
        boolean overdue = attempt != null && now - attempt.startedNanos >= electionTimeoutNanos;
        long neededByLog = attempt != null && overdue ? workAround(attempt, now) : 0;
        snapshots.installer().needSnapshotFor(Math.max(neededByLog, state.update(now)));
        stopIfHopeless(attempt, now);
        requester.update(now);
    }

    /**
     * Gives the core the position and the configuration of the lost snapshot. The member then votes
     * and replicates while it waits for its state, so that a majority may lose theirs at once.
     */
    private void continueWithoutState(Manifest lost) {
        if (!isPrefixLost()) {
            lostSnapshot = null;
        } else if (peers.canRepair()) {
            lostSnapshot = null;
            snapshots.installer().continueWithoutState(SnapshotWorker.toSnapshot(lost));
        }
    }

    /**
     * Does without a copy that no peer has sent. Returns the index that a peer's snapshot has to
     * include, or 0 if none is needed.
     */
    private long workAround(RepairAttempt attempt, long now) {
        Status status = raft.status();
        long index = attempt.entry.index();
        warnIfDue(attempt, now);
        if (index <= status.lastApplied()) {
            snapshots.compactPast(damaged.lastUpTo(status.lastApplied()), now);
            return 0;
        }
        if (status.role() == Standing.LEADER && attempt.isAbsentAtMajority(raft.members())) {
            repairer.discardIfUncommitted(attempt);
        }
        return index > dispatcher.dispatchedIndex() && attempt.isAppliedByPeer() ? index : 0;
    }

    private void warnIfDue(RepairAttempt attempt, long now) {
        if (isStuck(attempt, now) && (!warned || now - nextWarningNanos >= 0)) {
            warned = true;
            nextWarningNanos = now + WARNING_INTERVAL_NANOS;
            LOG.log(Level.WARNING, attempt.describe(peers.others()) + "; still asking");
        }
    }

    /**
     * Stops the member once every other member has said that it cannot supply an entry that the
     * state machine needs. The delay lets the others learn the same from this member.
     */
    private void stopIfHopeless(@Nullable RepairAttempt attempt, long now) {
        long elapsed = hopeless.elapsedNanos(attempt != null && isHopeless(attempt), now);
        if (attempt != null && elapsed >= GIVE_UP_TIMEOUTS * electionTimeoutNanos) {
            boolean asked = peers.others().stream().noneMatch(peers::isIncapable);
            inbox.report(
                    new DriverInbox.FatalError(
                            attempt.describe(peers.others())
                                    + (asked
                                            ? "; put back an intact file, or restore the cluster"
                                                    + " from a backup"
                                            : "; start the member again, so that the leader resends"
                                                    + " the entry"),
                            null));
        }
    }

    private boolean isHopeless(RepairAttempt attempt) {
        long index = attempt.entry.index();
        return index > dispatcher.dispatchedIndex()
                && (index < journal.firstSuspectIndex() || isBeyondResend(attempt))
                && !isPrefixLost()
                && !requester.isPromised()
                && (index <= raft.status().commitIndex()
                        || !attempt.isAbsentAtMajority(raft.members()))
                && peers.others().stream()
                        .allMatch(peer -> peers.isIncapable(peer) || attempt.cannotHelp(peer));
    }

    /**
     * Whether no leader can resend a suspect entry. The configuration may be what is damaged, so
     * every server that has connected counts too.
     */
    private boolean isBeyondResend(RepairAttempt attempt) {
        return attempt.entry.wasDurable()
                && !peers.connected().isEmpty()
                && peers.others().stream().allMatch(attempt::cannotHelp)
                && peers.connected().stream().allMatch(attempt::cannotHelp);
    }

    private boolean isStuck(RepairAttempt attempt, long now) {
        return now - attempt.startedNanos >= HAND_OVER_TIMEOUTS * electionTimeoutNanos;
    }

    private boolean isPrefixLost() {
        Status status = raft.status();
        return status.commitIndex() < status.snapshotIndex();
    }

    private boolean isStateLost() {
        return snapshots.installer().isStateLost() || isPrefixLost();
    }

    /** Whether this member cannot apply its log until it is repaired. */
    public boolean isBlocked() {
        return snapshots.installer().isStateLost()
                || state.isOutOfService()
                || damaged.firstAfter(dispatcher.dispatchedIndex()) != null;
    }

    /** Whether another member would make a better leader. */
    public boolean shouldHandOver(long now) {
        RepairAttempt attempt = repairer.attempt();
        return snapshots.installer().isStateLost()
                || state.isOutOfService()
                || (attempt != null && isStuck(attempt, now));
    }

    /** Called at each tick. Returns whether this member has led for too long without a repair. */
    public boolean checkLeadershipFutile(boolean isLeader, long now) {
        boolean blocked =
                isLeader
                        && isBlocked()
                        && !requester.isPromised()
                        && !(state.isHalted() && peers.others().isEmpty());
        return blockedLeadership.elapsedNanos(blocked, now)
                >= GIVE_UP_TIMEOUTS * electionTimeoutNanos;
    }

    /** Whether the member refuses requests until its damaged state is replaced. Any thread. */
    public boolean isReplacingState() {
        return state.isOutOfService();
    }

    /** Whether that is because it cannot apply its next entry. Any thread. */
    public boolean isWaitingForRepair() {
        return state.isHalted();
    }

    /** Whether the member applies nothing until then, so that reads would only time out. */
    public boolean isApplyPaused() {
        return state.isPaused();
    }

    /** The entries that are damaged now. */
    public int damagedCount() {
        return damaged.count();
    }

    public long foundCount() {
        return damaged.foundCount();
    }

    public long repairedCount() {
        return repairer.repairedCount();
    }

    /** Whether the member waits for a snapshot that it has asked its peers for. */
    public boolean awaitsSnapshot() {
        return snapshots.installer().neededIndex() > 0;
    }

    public boolean isSnapshotPromised() {
        return requester.isPromised();
    }
}

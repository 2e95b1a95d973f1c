package io.jangada.node.internal.protocol;

import io.jangada.node.internal.wal.DamagedEntry;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.SortedMap;

/** An event for {@link Protocol#step}. */
public sealed interface ProtocolInput {
    /** The member starts its timers. Recovery has found {@code damaged}. */
    record Started(List<DamagedEntry> damaged) implements ProtocolInput {}

    /** A durable state machine has stored this entry before the start. See {@link LogRebase}. */
    record MachineOpened(long index, long term) implements ProtocolInput {}

    /** The checkpoint of {@link Protocol#pendingRebase} is durable. */
    record RebaseWritten() implements ProtocolInput {}

    /**
     * The state machine takes no snapshots, so {@link Protocol#pendingRebase} cannot be written.
     */
    record RebaseUnsupported() implements ProtocolInput {}

    /** A snapshot has replaced the first entry, and can serve {@link Protocol#hasLostFollowers}. */
    record SnapshotAvailable() implements ProtocolInput {}

    /** Precedes a batch of events. With {@code tick}, the core's timers fire if they are due. */
    record TurnStarted(boolean tick) implements ProtocolInput {}

    /** Follows a batch of events, and starts an early election if one is due. */
    record TimersPolled() implements ProtocolInput {}

    /** Ends a timer and polls, for a caller without a clock. */
    record TimerExpired(RuleTimer timer) implements ProtocolInput {}

    /** A request, a completed write or a timeout for the core, with a proposal's commands. */
    record Core(Input input, List<Payload> payloads) implements ProtocolInput {
        public Core(Input input) {
            this(input, List.of());
        }
    }

    record Received(ServerId from, PeerMessage message) implements ProtocolInput {}

    record ConnectionClosed(ServerId peer) implements ProtocolInput {}

    record ConnectionAccepted(ServerId peer) implements ProtocolInput {}

    /**
     * A read that may rely on the leader's lease.
     *
     * @param now a time after the read arrived, however long the turn has taken
     * @param timeoutsMillis the election timeouts of the peers that have connected; 0 if unreported
     */
    record LeaseRead(long ticket, long now, SortedMap<ServerId, Long> timeoutsMillis)
            implements ProtocolInput {}

    /** Releases a held TimeoutNow if the state machine has caught up. */
    record ApplierPolled() implements ProtocolInput {}

    /** The entry at {@code index} was known to be committed before the restart. */
    record CommitRestored(long index) implements ProtocolInput {}

    /** A durable state machine has stored this entry, and a follower waits for its snapshot. */
    record MachineStored(long index, long term) implements ProtocolInput {}

    /**
     * Lets a leader step down that cannot work.
     *
     * @param diskStalled whether a write has taken too long to keep leading
     * @param worthWaiting whether a repair is on its way, or no other member could lead
     */
    record LeadershipReviewed(boolean diskStalled, boolean worthWaiting) implements ProtocolInput {}

    /**
     * Polls the followers, and lets a leader look for a successor.
     *
     * @param diskBehind whether the others commit without this member's slow disk
     */
    record FitnessReviewed(ExportStatus export, boolean diskBehind, boolean applyStuck)
            implements ProtocolInput {}

    /**
     * A leader has entries to commit, and its commit index stands still.
     *
     * @param index the last index of its log when the wait began
     * @param nanos how long it has waited, on the core's clock
     */
    record CommitStalled(long index, long nanos) implements ProtocolInput {}

    /** No quorum has answered a leader's heartbeats for two election timeouts. */
    record HeartbeatsUnanswered() implements ProtocolInput {}

    /** Asks for a leadership transfer; to the best voter if {@code to} is null. */
    record Transfer(long id, @Nullable ServerId to) implements ProtocolInput {}

    /** Asks whether the new voters of a change have caught up. */
    record ChangeSubmitted(Input.ChangeMembers change) implements ProtocolInput {}

    /** Lets a leader promote a joining learner. */
    record LearnersReviewed() implements ProtocolInput {}

    /**
     * Lets the member go quiet, wake, or wake its peers. Only with {@link
     * ProtocolSettings#quiesces}.
     *
     * @param busy whether the driver has work for which the group must be awake
     * @param unreachable the members to which this one has no connection, by ascending id
     */
    record IdlenessReviewed(boolean busy, List<ServerId> unreachable) implements ProtocolInput {}

    /** An event in the repair of the log or the state. */
    sealed interface Repair extends ProtocolInput {}

    /** A read has met damage. */
    record DamageFound(long first, long last, String where) implements Repair {}

    /** This member has found copies of its own. */
    record CopiesRead(Entries entries, List<Payload> payloads, String source) implements Repair {}

    /** A {@link ProtocolOutput.StoreCopies} is durable. */
    record CopiesStored(Entries entries, List<Payload> payloads, String source) implements Repair {}

    /** Asks which suspect entries may be trusted, given whether peers can supply copies. */
    record SuspectsReviewed(boolean canRepair) implements Repair {}

    /** A durable snapshot ends at a suspect entry that the log is able to trust. */
    record SuspectsCovered(Snapshot snapshot) implements Repair {}

    /** The log has carried out a {@link ProtocolOutput.Trust} up to {@code index}. */
    record SuspectsTrusted(long index) implements Repair {}

    /**
     * Advances the search for copies.
     *
     * @param connected the servers that have connected since the start, members or not
     * @param snapshotPromised whether a peer is preparing or sending a snapshot
     */
    record RepairPolled(List<ServerId> connected, boolean snapshotPromised) implements Repair {}

    /**
     * Advances the replacement of a damaged state.
     *
     * @param halted whether an entry cannot be applied, so that the member has nothing to lose
     * @param patching whether a repair that needs no snapshot is advancing
     * @param outOfSpace whether a download has just filled the disk
     */
    record StateReviewed(
            boolean damaged,
            boolean halted,
            boolean restoring,
            boolean patching,
            long storedIndex,
            RepairPolled peers,
            StateReplacement.Source source,
            long downloadedBytes,
            boolean outOfSpace)
            implements Repair {}

    /**
     * Returns the payloads for an append that this input has caused. A no-op has no bytes, a
     * leader's own configuration entry is encoded here, and all other payloads came with the input.
     */
    default List<Payload> payloadsFor(Output.Append append) {
        Entries entries = append.entries();
        if (append.noop()) {
            return List.of(Payload.NO_OP);
        }
        List<Payload> payloads = this instanceof Core core ? core.payloads() : List.of();
        if (this instanceof Received received
                && received.message() instanceof PeerMessage.Core carrier) {
            payloads = carrier.payloads();
            if (carrier.message() instanceof Message.AppendEntries sent) {
                int skipped = (int) (entries.first() - sent.entries().first());
                return entries.count() == payloads.size() && skipped == 0
                        ? payloads
                        : payloads.subList(skipped, skipped + entries.count());
            }
        }
        return entries.configurations().isEmpty()
                ? payloads
                : entries.configurations().values().stream().map(Payload::of).toList();
    }

    /** From now on, the core's clock runs {@code factor} times slower than the real one. */
    record SlowdownChanged(int factor) implements ProtocolInput {}
}

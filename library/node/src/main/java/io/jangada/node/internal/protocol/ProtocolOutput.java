package io.jangada.node.internal.protocol;

import io.jangada.node.TransferOutcome;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage.EntryRequest;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;

import java.util.List;

/** An effect that {@link Protocol#step} asks for. The driver executes them in order. */
public sealed interface ProtocolOutput {
    /** An output of the core, other than a message. */
    record Core(Output output) implements ProtocolOutput {}

    /** The driver attaches the payloads of an AppendEntries. */
    record Send(ServerId to, PeerMessage message) implements ProtocolOutput {}

    /** A message that was held is to arrive again. */
    record Redeliver(ServerId from, Message message) implements ProtocolOutput {}

    /** A line for the operator's log. */
    record Notice(boolean warning, String text) implements ProtocolOutput {}

    /** The leader has stepped down, because its entries do not reach its followers. */
    record GaveWay() implements ProtocolOutput {}

    /** The outcome of a {@link ProtocolInput.Transfer}. */
    record TransferAnswered(long id, TransferOutcome outcome) implements ProtocolOutput {}

    /** The answer to a {@link ProtocolInput.ChangeSubmitted}. */
    record ChangeReviewed(Input.ChangeMembers change, boolean admitted) implements ProtocolOutput {}

    /** Request the change to {@code next}, which promotes a learner. */
    record Promote(Members next) implements ProtocolOutput {}

    /** Stop the member, because its state machine cannot have stored this entry from this log. */
    record MachineMismatched(long index, long term, String evidence) implements ProtocolOutput {}

    /** An effect in the repair of the log or the state. */
    sealed interface Repair extends ProtocolOutput {}

    /** Look for the entries in memory, or else on disk and at the peers. */
    record FindCopies(EntryRequest request) implements Repair {}

    /** Write copies of damaged entries, then step {@link ProtocolInput.CopiesStored}. */
    record StoreCopies(Entries entries, List<Payload> payloads, String source) implements Repair {}

    /** Answer a peer with the entries of {@code request}, which the log holds. */
    record SendCopies(ServerId to, EntryRequest request) implements Repair {}

    /** End what suspicion the log can, then step {@link ProtocolInput.SuspectsTrusted}. */
    record Trust(long upTo) implements Repair {}

    /** Drop the log up to an applied entry, once a snapshot includes it. */
    record CompactPast(long index) implements Repair {}

    /** Obtain a peer's snapshot that includes {@code index}. It holds until the next poll. */
    record NeedSnapshot(long index) implements Repair {}

    /** Stop the member, because no copy exists. */
    record GiveUp(MissingCopy missing) implements Repair {}

    /** Warn that the search for a copy goes on. */
    record StillMissing(MissingCopy missing) implements Repair {}

    /**
     * What to do about a damaged state until the next review.
     *
     * @param probeIndex ask for the offer of a snapshot that includes this index, unless it is 0
     * @param downloadIndex likewise, but download the snapshot
     * @param needsEntry whether to propose an empty entry
     */
    record ReplaceState(
            StateReplacement.Stage stage, long probeIndex, long downloadIndex, boolean needsEntry)
            implements Repair {}
}

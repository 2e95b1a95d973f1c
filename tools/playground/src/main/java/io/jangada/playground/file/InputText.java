package io.jangada.playground.file;

import io.jangada.playground.timeline.ServerNames;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Input;
import io.jangada.sim.internal.trace.RaftTraceFormatter;

/** Puts the inputs of a core, and the messages that it sends, into words. */
final class InputText {
    private InputText() {}

    static String sent(ServerId to, Message message) {
        return "to " + ServerNames.of(to) + ": " + RaftTraceFormatter.format(message);
    }

    static String of(Input input) {
        return switch (input) {
            case Input.Tick _ -> "A timer expires";
            case Input.ElectionElapsed _ -> "The election timer expires";
            case Input.LeaderSilent _ -> "No leader has been heard for an election timeout";
            case Input.HeartbeatDue _ -> "A heartbeat interval has passed";
            case Input.QuorumSilent _ -> "No majority has responded for an election timeout";
            case Input.Receive(var from, var message) ->
                    "From " + ServerNames.of(from) + ": " + RaftTraceFormatter.format(message);
            case Input.Propose(_, var sizes) ->
                    sizes.count() == 1
                            ? "A command is proposed"
                            : sizes.count() + " commands are proposed";
            case Input.Read(long ticket, _) -> "Read " + ticket + " arrives";
            case Input.HardStatePersisted(var state) ->
                    "Term " + state.currentTerm() + " and its vote are synced";
            case Input.LogPersisted(long write) -> "Log write " + write + " is synced";
            case Input.Applied(long index) -> "The state machine has applied entry " + index;
            case Input.SnapshotTaken(long index) -> "A snapshot up to entry " + index + " is saved";
            case Input.Compact(long upTo) -> "The log may be compacted up to entry " + upTo;
            case Input.SnapshotReceived(var snapshot) ->
                    "A snapshot up to entry " + snapshot.lastIncludedIndex() + " is downloaded";
            case Input.Transfer(_, var to) ->
                    "A leadership transfer to " + ServerNames.of(to) + " is requested";
            case Input.ChangeMembers _ -> "A membership change is requested";
            case Input.Lost(var peer) -> "Messages to " + ServerNames.of(peer) + " may be lost";
        };
    }
}

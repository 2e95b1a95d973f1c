package io.jangada.node.internal.wire;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Message;

import java.util.List;

/** Everything that one member says to another. {@link PeerCodec} maps it to and from a frame. */
public sealed interface PeerMessage {
    /** The term that the message carries. */
    long term();

    /** A case that has a {@link Message} of its own. */
    sealed interface Plain extends PeerMessage {
        Message message();

        default List<Payload> payloads() {
            return List.of();
        }

        @Override
        default long term() {
            return message().term();
        }
    }

    /** A message for the Raft core, other than a heartbeat. */
    record Core(Message message, List<Payload> payloads) implements Plain {}

    /**
     * The leader's heartbeat. To a follower its round is an opaque number, which the core repeats.
     * The decoded response has the leader's own number again.
     *
     * @param leaseWaived whether the leader derives no lease from the response
     */
    record Heartbeat(Message.Heartbeat message, boolean leaseWaived) implements Plain {}

    /** Asks for one chunk of a snapshot. */
    record ChunkRequest(Message.FetchSnapshot message) implements Plain {}

    /** One chunk of a snapshot. It has no payload if the sender lacks the snapshot. */
    record ChunkResponse(Message.SnapshotChunk message, List<Payload> payloads) implements Plain {}

    /** A membership change that a follower forwards to the leader. */
    record ChangeRequest(Message.ChangeMembers message) implements Plain {}

    /** The outcome of a forwarded membership change. */
    record ChangeResponse(Message.ChangeMembersReply message) implements Plain {}

    /** A step in the repair of a log or a state. {@code term} is the sender's durable one. */
    record Repair(long term, RepairMessage message) implements PeerMessage {}

    /** A request or report about the progress of a follower or its leader. */
    record Progress(ProgressMessage message) implements PeerMessage {
        @Override
        public long term() {
            return message.term();
        }
    }

    /** The leader has gone quiet with a log that ends at {@code index}, and so may the receiver. */
    record Quiesce(long term, long index) implements PeerMessage {}

    /** The sender is awake and gets no heartbeats. {@code term} is its durable one. */
    record Wake(long term) implements PeerMessage {}

    /** The leader asks for the receiver's time. */
    record ClockRequest(long term, long round) implements PeerMessage {}

    /** Repeats the request's term and round, and adds the milliseconds since 1970. */
    record ClockResponse(long term, long round, long millis) implements PeerMessage {}

    /** A malformed message, or one of a later release. The receiver ignores it. */
    record Unknown(long term) implements PeerMessage {}
}

package io.jangada.node.internal.wire;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Message;
import io.jangada.raft.Sizes;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Maps a {@link PeerMessage} to the {@link Frame} that a transport carries, and back.
 *
 * <p>Repair, progress, quiescence and clock messages travel as chunks of the snapshot at index 0.
 * The lease waiver is a high bit of a heartbeat's round, which followers of every release repeat
 * unchanged.
 */
public final class PeerCodec {
    /** No snapshot has this index. */
    static final long NO_SNAPSHOT = 0;

    /** At a million rounds a second, a term would reach this number after a thousand years. */
    private static final long LEASE_WAIVED = 1L << 55;

    // These share their range with the types of the repair and progress messages.
    private static final byte QUIESCE = 33;
    private static final byte WAKE = 34;
    private static final byte CLOCK_REQUEST = 36;
    private static final byte CLOCK_RESPONSE = 37;

    private static final int CLOCK_BYTES = 1 + Long.BYTES;

    private PeerCodec() {}

    public static Frame encode(long group, PeerMessage message) {
        if (message instanceof PeerMessage.Heartbeat(var beat, boolean waived)) {
            return new Frame(
                    group, waived ? withRound(beat, beat.round() | LEASE_WAIVED) : beat, List.of());
        }
        return message instanceof PeerMessage.Plain plain
                ? new Frame(group, plain.message(), plain.payloads())
                : encodeCarried(group, message);
    }

    private static Frame encodeCarried(long group, PeerMessage message) {
        return switch (message) {
            case PeerMessage.Repair(long term, var repair) ->
                    RepairCodec.encode(group, term, repair);
            case PeerMessage.Progress(var progress) -> ProgressCodec.encode(group, progress);
            case PeerMessage.Quiesce(long term, long index) -> carry(group, term, index, QUIESCE);
            case PeerMessage.Wake(long term) -> carry(group, term, 0, WAKE);
            case PeerMessage.ClockRequest(long term, long round) ->
                    carry(group, term, round, clockBody(CLOCK_REQUEST, 0));
            case PeerMessage.ClockResponse(long term, long round, long millis) ->
                    carry(group, term, round, clockBody(CLOCK_RESPONSE, millis));
            case PeerMessage.Plain _, PeerMessage.Unknown _ ->
                    throw new IllegalArgumentException("cannot send " + message + " as a chunk");
        };
    }

    /**
     * Returns a chunk for index 0 that names the term, and so travels with the control messages.
     */
    static Frame carry(long group, long term, long offset, byte... body) {
        Message chunk =
                new Message.SnapshotChunk(term, NO_SNAPSHOT, term, offset, Sizes.of(body.length));
        return new Frame(
                group, chunk, List.of(new Payload(Payload.Kind.COMMAND, Bytes.owned(body))));
    }

    private static byte[] clockBody(byte type, long millis) {
        return ByteBuffer.allocate(CLOCK_BYTES).put(type).putLong(millis).array();
    }

    /** Never throws, and copies no entry, command or chunk on its way to the log or a snapshot. */
    @SuppressWarnings("IfChainToSwitch") // A pattern switch would cost a call for each message.
    public static PeerMessage decode(Frame frame) {
        Message message = frame.message();
        List<Payload> payloads = frame.payloads();
        if (message instanceof Message.Heartbeat beat) {
            return new PeerMessage.Heartbeat(beat, (beat.round() & LEASE_WAIVED) != 0);
        } else if (message instanceof Message.HeartbeatReply reply) {
            return new PeerMessage.Core(withoutWaiver(reply), payloads);
        } else if (message instanceof Message.Forward forward && ProgressCodec.isProbe(payloads)) {
            return new PeerMessage.Progress(
                    new ProgressMessage.Probe(forward.term(), payloads.getFirst().size()));
        } else if (message instanceof Message.FetchSnapshot fetch) {
            return fetch.lastIncludedIndex() == NO_SNAPSHOT
                    ? new PeerMessage.Progress(
                            new ProgressMessage.Request(fetch.lastIncludedTerm(), fetch.offset()))
                    : new PeerMessage.ChunkRequest(fetch);
        } else if (message instanceof Message.SnapshotChunk chunk) {
            return chunk.lastIncludedIndex() == NO_SNAPSHOT
                    ? decodeCarried(chunk, payloads)
                    : new PeerMessage.ChunkResponse(chunk, payloads);
        } else if (message instanceof Message.ChangeMembers request) {
            return new PeerMessage.ChangeRequest(request);
        } else if (message instanceof Message.ChangeMembersReply reply) {
            return new PeerMessage.ChangeResponse(reply);
        }
        return new PeerMessage.Core(message, payloads);
    }

    private static PeerMessage decodeCarried(Message.SnapshotChunk chunk, List<Payload> payloads) {
        Bytes body = payloads.isEmpty() ? Bytes.EMPTY : payloads.getFirst().bytes();
        ProgressMessage progress = ProgressCodec.decode(chunk, body.buffer());
        if (progress != null) {
            return new PeerMessage.Progress(progress);
        }
        long term = chunk.term();
        byte type = payloads.size() != 1 || body.isEmpty() ? 0 : body.at(0);
        if (body.size() == 1 && (type == QUIESCE || type == WAKE)) {
            return type == WAKE
                    ? new PeerMessage.Wake(term)
                    : new PeerMessage.Quiesce(term, chunk.offset());
        }
        if (body.size() == CLOCK_BYTES && (type == CLOCK_REQUEST || type == CLOCK_RESPONSE)) {
            return type == CLOCK_REQUEST
                    ? new PeerMessage.ClockRequest(term, chunk.offset())
                    : new PeerMessage.ClockResponse(term, chunk.offset(), body.longAt(1));
        }
        RepairMessage repair = RepairCodec.decode(payloads);
        return repair == null
                ? new PeerMessage.Unknown(term)
                : new PeerMessage.Repair(term, repair);
    }

    /**
     * Returns a heartbeat or its response with the round as the leader's core numbers it, and any
     * other message as it is. What one core sent then equals what the other received.
     */
    public static Message withLeaderRound(Message message) {
        return switch (message) {
            case Message.Heartbeat beat -> withRound(beat, beat.round() & ~LEASE_WAIVED);
            case Message.HeartbeatReply reply -> withoutWaiver(reply);
            default -> message;
        };
    }

    private static Message withoutWaiver(Message.HeartbeatReply reply) {
        return new Message.HeartbeatReply(
                reply.term(), reply.round() & ~LEASE_WAIVED, reply.matchIndex());
    }

    private static Message withRound(Message.Heartbeat beat, long round) {
        return new Message.Heartbeat(beat.term(), beat.matchIndex(), beat.leaderCommit(), round);
    }
}

package io.jangada.node.internal.wire;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Message;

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

    private PeerCodec() {}

    public static Frame encode(long group, PeerMessage message) {
        return switch (message) {
            case PeerMessage.Heartbeat(var beat, boolean waived) ->
                    new Frame(
                            group,
                            waived ? withRound(beat, beat.round() | LEASE_WAIVED) : beat,
                            List.of());
            case PeerMessage.Plain plain -> new Frame(group, plain.message(), plain.payloads());
            case PeerMessage.Repair(long term, var repair) ->
                    RepairCodec.encode(group, term, repair);
            case PeerMessage.Progress(var progress) -> ProgressCodec.encode(group, progress);
            case PeerMessage.Quiesce(long term, long index) ->
                    QuiescenceCodec.encode(group, QuiescenceCodec.QUIESCE, term, index);
            case PeerMessage.Wake(long term) ->
                    QuiescenceCodec.encode(group, QuiescenceCodec.WAKE, term, 0);
            case PeerMessage.ClockRequest(long term, long round) ->
                    ClockCodec.encode(group, ClockCodec.REQUEST, term, round, 0);
            case PeerMessage.ClockResponse(long term, long round, long millis) ->
                    ClockCodec.encode(group, ClockCodec.RESPONSE, term, round, millis);
            case PeerMessage.Unknown unknown ->
                    throw new IllegalArgumentException("cannot send " + unknown);
        };
    }

    /** Never throws, and copies no entry, command or chunk on its way to the log or a snapshot. */
    public static PeerMessage decode(Frame frame) {
        List<Payload> payloads = frame.payloads();
        return switch (frame.message()) {
            case Message.Heartbeat beat ->
                    new PeerMessage.Heartbeat(beat, (beat.round() & LEASE_WAIVED) != 0);
            case Message.HeartbeatReply reply ->
                    new PeerMessage.Core(withLeaderRound(reply), payloads);
            case Message.FetchSnapshot fetch ->
                    fetch.lastIncludedIndex() == NO_SNAPSHOT
                            ? decodeCarried(fetch, payloads)
                            : new PeerMessage.ChunkRequest(fetch);
            case Message.SnapshotChunk chunk ->
                    chunk.lastIncludedIndex() == NO_SNAPSHOT
                            ? decodeCarried(chunk, payloads)
                            : new PeerMessage.ChunkResponse(chunk, payloads);
            case Message.Forward forward -> {
                ProgressMessage probe = ProgressCodec.decodeProbe(forward, payloads);
                yield probe == null
                        ? new PeerMessage.Core(forward, payloads)
                        : new PeerMessage.Progress(probe);
            }
            case Message.ChangeMembers request -> new PeerMessage.ChangeRequest(request);
            case Message.ChangeMembersReply reply -> new PeerMessage.ChangeResponse(reply);
            default -> new PeerMessage.Core(frame.message(), payloads);
        };
    }

    private static PeerMessage decodeCarried(Message carrier, List<Payload> payloads) {
        ProgressMessage progress = ProgressCodec.decode(carrier, payloads);
        if (progress != null) {
            return new PeerMessage.Progress(progress);
        }
        PeerMessage quiescence = QuiescenceCodec.decode(carrier, payloads);
        if (quiescence != null) {
            return quiescence;
        }
        PeerMessage clock = ClockCodec.decode(carrier, payloads);
        if (clock != null) {
            return clock;
        }
        RepairMessage repair = RepairCodec.decode(payloads);
        return repair == null
                ? new PeerMessage.Unknown(carrier.term())
                : new PeerMessage.Repair(carrier.term(), repair);
    }

    /**
     * Returns a heartbeat or its response with the round as the leader's core numbers it, and any
     * other message as it is. What one core sent then equals what the other received.
     */
    public static Message withLeaderRound(Message message) {
        return switch (message) {
            case Message.Heartbeat beat -> withRound(beat, beat.round() & ~LEASE_WAIVED);
            case Message.HeartbeatReply(long term, long round, long match) ->
                    new Message.HeartbeatReply(term, round & ~LEASE_WAIVED, match);
            default -> message;
        };
    }

    private static Message withRound(Message.Heartbeat beat, long round) {
        return new Message.Heartbeat(beat.term(), beat.matchIndex(), beat.leaderCommit(), round);
    }
}

package io.jangada.node.internal.wire;

import io.jangada.node.Frame;
import io.jangada.node.internal.wire.ProgressMessage.Activity;
import io.jangada.node.internal.wire.ProgressMessage.LeaderReport;
import io.jangada.node.internal.wire.ProgressMessage.PeerProgress;
import io.jangada.node.internal.wire.ProgressMessage.Probe;
import io.jangada.node.internal.wire.ProgressMessage.Report;
import io.jangada.node.internal.wire.ProgressMessage.Request;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Message;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Carries a {@link ProgressMessage} as a chunk request or response for index 0, which no snapshot
 * has. Every transport delivers those. A probe is a forward of zeros, which no member would append.
 */
final class ProgressCodec {
    /** Shares its range with the types of the repair messages. */
    private static final byte REPORT = 32;

    private static final byte LEADER_REPORT = 35;

    private static final int REPORT_BYTES = 11;

    private static final int LEADER_REPORT_BYTES = 22;

    /** By their codes on the wire. */
    private static final List<Activity> ACTIVITIES =
            List.of(
                    Activity.UNKNOWN,
                    Activity.WORKING,
                    Activity.IDLE,
                    Activity.UNABLE,
                    Activity.SLOW);

    private ProgressCodec() {}

    static Frame encode(long group, ProgressMessage message) {
        return switch (message) {
            case Request(long term, long sequence) ->
                    new Frame(
                            group,
                            new Message.FetchSnapshot(term, PeerCodec.NO_SNAPSHOT, term, sequence),
                            List.of());
            case Report report -> {
                int activity = ACTIVITIES.indexOf(report.activity());
                byte[] body = new byte[REPORT_BYTES];
                ByteBuffer to = ByteBuffer.wrap(body).put(REPORT).putLong(report.appliedIndex());
                to.put(flag(report.behind())).put((byte) activity);
                yield PeerCodec.carry(group, report.term(), report.sequence(), body);
            }
            case LeaderReport report -> {
                PeerProgress others = report.others();
                byte[] body = new byte[LEADER_REPORT_BYTES];
                ByteBuffer to = ByteBuffer.wrap(body);
                to.put(LEADER_REPORT)
                        .putLong(report.arrivals())
                        .put(flag(report.heard()))
                        .put(flag(report.needsSnapshot()))
                        .put(flag(report.stalled()))
                        .putLong(others.appliedIndex())
                        .put(flag(others.anyKeepsUp()))
                        .put(flag(others.leaderHasSpace()));
                yield PeerCodec.carry(group, report.term(), report.commitIndex(), body);
            }
            case Probe(long term, int bytes) ->
                    new Frame(
                            group,
                            new Message.Forward(term, Sizes.of(bytes)),
                            List.of(
                                    new Payload(
                                            Payload.Kind.COMMAND, Bytes.owned(new byte[bytes]))));
        };
    }

    private static byte flag(boolean value) {
        return (byte) (value ? 1 : 0);
    }

    /** Whether a Forward with these payloads is a probe. */
    static boolean isProbe(List<Payload> payloads) {
        return payloads.size() == 1
                && payloads.getFirst().size() >= Probe.BYTES_MIN
                && payloads.getFirst().bytes().longAt(0) == 0;
    }

    /** Returns null for any other message, and for a malformed one. */
    static @Nullable ProgressMessage decode(Message.SnapshotChunk chunk, ByteBuffer body) {
        // A later release may append fields.
        int size = body.remaining();
        byte type = size > 0 ? body.get() : 0;
        if (type == LEADER_REPORT && size >= LEADER_REPORT_BYTES) {
            return new LeaderReport(
                    chunk.lastIncludedTerm(),
                    chunk.offset(),
                    body.getLong(),
                    body.get() != 0,
                    body.get() != 0,
                    body.get() != 0,
                    new PeerProgress(body.getLong(), body.get() != 0, body.get() != 0));
        }
        return type == REPORT && size >= REPORT_BYTES ? decodeReport(chunk, body) : null;
    }

    private static @Nullable Report decodeReport(Message.SnapshotChunk chunk, ByteBuffer body) {
        long appliedIndex = body.getLong();
        boolean behind = body.get() != 0;
        int code = Byte.toUnsignedInt(body.get());
        Activity activity = code < ACTIVITIES.size() ? ACTIVITIES.get(code) : Activity.WORKING;
        return appliedIndex < 0
                ? null
                : new Report(
                        chunk.lastIncludedTerm(), chunk.offset(), appliedIndex, behind, activity);
    }
}

package io.jangada.node.internal.wire;

import io.jangada.node.Frame;
import io.jangada.node.internal.wire.ProgressMessage.Report;
import io.jangada.node.internal.wire.ProgressMessage.Request;
import io.jangada.node.internal.wire.ProgressMessage.Unsupported;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Message;
import io.jangada.raft.Sizes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Carries a {@link ProgressMessage} as a chunk request or response for index 0, which no snapshot
 * has. Every transport delivers those, and an older release answers that it lacks the snapshot. The
 * leader thus never has to take silence for an older release.
 */
final class ProgressCodec {
    /** Shares its range with the types of the repair messages. */
    private static final byte REPORT = 32;

    private static final int REPORT_BYTES = 10;

    private ProgressCodec() {}

    static Frame encode(long group, ProgressMessage message) {
        return switch (message) {
            case Request(long term, long sequence) ->
                    new Frame(
                            group,
                            new Message.FetchSnapshot(term, PeerCodec.NO_SNAPSHOT, term, sequence),
                            List.of());
            case Unsupported unsupported ->
                    new Frame(group, chunk(unsupported, Sizes.NONE), List.of());
            case Report report -> {
                byte[] body = new byte[REPORT_BYTES];
                ByteBuffer.wrap(body)
                        .put(REPORT)
                        .putLong(report.appliedIndex())
                        .put((byte) (report.behind() ? 1 : 0));
                Payload payload = new Payload(Payload.Kind.COMMAND, Bytes.owned(body));
                yield new Frame(group, chunk(report, Sizes.of(REPORT_BYTES)), List.of(payload));
            }
        };
    }

    private static Message chunk(ProgressMessage response, Sizes sizes) {
        return new Message.SnapshotChunk(
                response.term(),
                PeerCodec.NO_SNAPSHOT,
                response.term(),
                response.sequence(),
                sizes);
    }

    /** Returns null for any other message, and for a malformed one. */
    static @Nullable ProgressMessage decode(Message message, List<Payload> payloads) {
        if (message instanceof Message.FetchSnapshot fetch
                && fetch.lastIncludedIndex() == PeerCodec.NO_SNAPSHOT) {
            return new Request(fetch.lastIncludedTerm(), fetch.offset());
        }
        if (!(message instanceof Message.SnapshotChunk chunk)
                || chunk.lastIncludedIndex() != PeerCodec.NO_SNAPSHOT) {
            return null;
        }
        if (payloads.isEmpty()) {
            return new Unsupported(chunk.lastIncludedTerm(), chunk.offset());
        }
        ByteBuffer body = payloads.getFirst().bytes().buffer();
        // A later release may append fields.
        if (body.remaining() < REPORT_BYTES || body.get() != REPORT) {
            return null;
        }
        long appliedIndex = body.getLong();
        return appliedIndex < 0
                ? null
                : new Report(
                        chunk.lastIncludedTerm(), chunk.offset(), appliedIndex, body.get() != 0);
    }
}

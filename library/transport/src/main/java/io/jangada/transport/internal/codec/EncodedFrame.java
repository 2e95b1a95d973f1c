package io.jangada.transport.internal.codec;

import io.jangada.node.Frame;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Sizes;
import io.jangada.raft.internal.Codec;
import io.jangada.raft.internal.check.Check;
import io.jangada.transport.internal.protocol.PeerProtocol;

import java.util.List;

/**
 * A frame that is ready to be written. Its message is encoded, and its payloads are still shared
 * with the sender.
 *
 * @param bytes the frame's size in a batch
 */
public record EncodedFrame(Frame frame, Bytes message, long bytes) {
    public static EncodedFrame of(Frame frame) {
        Bytes message = Codec.encode(frame.message());
        List<Payload> payloads = frame.payloads();
        Sizes sizes = frame.message().sizes();
        Check.that(
                payloads.size() == sizes.count(),
                "a frame must have one payload for each size in its message");
        long bytes = PeerProtocol.FRAME_HEADER_BYTES + (long) message.size();
        for (int i = 0; i < sizes.count(); i++) {
            Check.that(
                    payloads.get(i).size() == sizes.at(i),
                    "a payload's size must equal the size in its message");
            bytes += PeerProtocol.PAYLOAD_HEADER_BYTES + sizes.at(i);
        }
        return new EncodedFrame(frame, message, bytes);
    }
}

package io.jangada.transport.internal.codec;

import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;

import java.util.List;

/** One gRPC message on a peer stream, holding any number of frames. */
public sealed interface FrameBatch {
    /** A batch to send. {@code bytes} is the size of the frames, without the batch header. */
    record Outgoing(ServerId from, List<EncodedFrame> frames, long bytes) implements FrameBatch {}

    /** A received batch that has not been parsed. gRPC's message size limit bounds its length. */
    record Incoming(Bytes bytes) implements FrameBatch {}
}

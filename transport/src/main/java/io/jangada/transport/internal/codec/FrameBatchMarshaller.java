package io.jangada.transport.internal.codec;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Check;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * The gRPC marshaller for frame batches. The length is known in advance, so a batch is written
 * straight into a socket's buffer, or to gRPC through one small chunk that stays in the CPU cache.
 */
enum FrameBatchMarshaller implements MethodDescriptor.Marshaller<FrameBatch> {
    INSTANCE;

    private static final int CHUNK_BYTES = 16 << 10;

    @Override
    public InputStream stream(FrameBatch batch) {
        return switch (batch) {
            case FrameBatch.Outgoing outgoing -> new BatchInputStream(outgoing);
            case FrameBatch.Incoming incoming ->
                    new ByteArrayInputStream(incoming.bytes().toArray());
        };
    }

    /**
     * Only takes the bytes. {@link FrameReader} validates them later, where an error can close the
     * stream.
     */
    @Override
    public FrameBatch parse(InputStream stream) {
        if (stream instanceof ReceivedMessage message) {
            return new FrameBatch.Incoming(message.bytes());
        }
        try {
            byte[] bytes = new byte[stream instanceof KnownLength ? stream.available() : 0];
            int length = stream.readNBytes(bytes, 0, bytes.length);
            Check.that(length == bytes.length, "gRPC delivered fewer bytes than it announced");
            return new FrameBatch.Incoming(Bytes.owned(bytes));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** A stream that serializes a batch while gRPC drains it. */
    private static final class BatchInputStream extends DrainOnlyStream implements WritableMessage {
        private final FrameBatch.Outgoing batch;
        private boolean drained;

        BatchInputStream(FrameBatch.Outgoing batch) {
            this.batch = batch;
        }

        @Override
        public int available() {
            return drained ? 0 : Math.toIntExact(PeerProtocol.BATCH_HEADER_BYTES + batch.bytes());
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            int bytes = available();
            ChunkedWriter writer = new ChunkedWriter(target, Math.min(bytes, CHUNK_BYTES));
            write(writer);
            writer.flush();
            return bytes;
        }

        @Override
        public void writeTo(ByteBuffer target) throws IOException {
            write(new BufferWriter(target));
        }

        private void write(BatchWriter writer) throws IOException {
            drained = true;
            writer.reserve(PeerProtocol.BATCH_HEADER_BYTES)
                    .put((byte) PeerProtocol.PROTOCOL_VERSION)
                    .putLong(batch.from().value());
            for (EncodedFrame encoded : batch.frames()) {
                write(encoded, writer);
            }
        }

        private static void write(EncodedFrame encoded, BatchWriter writer) throws IOException {
            writer.reserve(PeerProtocol.FRAME_HEADER_BYTES)
                    .putInt((int) encoded.bytes() - 4)
                    .putLong(encoded.frame().group())
                    .putInt(encoded.message().size());
            writer.put(encoded.message());
            for (Payload payload : encoded.frame().payloads()) {
                writer.reserve(PeerProtocol.PAYLOAD_HEADER_BYTES).put((byte) payload.kind().code());
                writer.put(payload.bytes());
            }
        }
    }

    private sealed interface BatchWriter {
        /** Returns a buffer with room for a small header of {@code bytes}. */
        ByteBuffer reserve(int bytes) throws IOException;

        void put(Bytes bytes) throws IOException;
    }

    /** Writes to a buffer that has room for the whole batch. */
    private record BufferWriter(ByteBuffer target) implements BatchWriter {
        @Override
        public ByteBuffer reserve(int bytes) {
            return target;
        }

        @Override
        public void put(Bytes bytes) {
            bytes.writeTo(target);
        }
    }

    /** Buffers small writes in a fixed chunk. */
    private static final class ChunkedWriter implements BatchWriter {
        private final OutputStream target;
        private final byte[] array;
        private final ByteBuffer chunk;

        ChunkedWriter(OutputStream target, int bytes) {
            this.target = target;
            this.array = new byte[bytes];
            this.chunk = ByteBuffer.wrap(array);
        }

        @Override
        public ByteBuffer reserve(int bytes) throws IOException {
            if (chunk.remaining() < bytes) {
                flush();
            }
            return chunk;
        }

        @Override
        public void put(Bytes bytes) throws IOException {
            Bytes rest = bytes;
            while (rest.size() > chunk.remaining()) {
                int fits = chunk.remaining();
                rest.slice(0, fits).writeTo(chunk);
                rest = rest.slice(fits, rest.size());
                flush();
            }
            rest.writeTo(chunk);
        }

        void flush() throws IOException {
            target.write(array, 0, chunk.position());
            chunk.clear();
        }
    }
}

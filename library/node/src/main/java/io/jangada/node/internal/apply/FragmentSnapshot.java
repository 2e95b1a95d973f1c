package io.jangada.node.internal.apply;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.internal.buffer.PrefixedImage;
import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.EntryContent;
import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * Puts the fragments of incomplete commands in front of a {@link SnapshotEnvelope}. Each is a
 * record: its negated length (4 bytes), its log index (8 bytes) and its payload. An envelope starts
 * with a positive length, so a snapshot without fragments is the envelope alone.
 */
final class FragmentSnapshot {
    private FragmentSnapshot() {}

    /** Copies no payload; the thread that reads the result encodes one fragment at a time. */
    static Image wrap(FragmentAssembler assembler, Image envelope) {
        return PrefixedImage.of(
                assembler.held().stream().map(FragmentSnapshot::piece).toList(), envelope);
    }

    private static PrefixedImage.Piece piece(FragmentAssembler.Held held) {
        int payloadBytes = Fragment.HEADER_BYTES + held.fragment().part().size();
        return new PrefixedImage.Piece(
                Integer.BYTES + Long.BYTES + payloadBytes, () -> encode(held));
    }

    private static Bytes encode(FragmentAssembler.Held held) {
        Bytes payload = EntryCodec.encode(held.fragment()).bytes();
        int length = Long.BYTES + payload.size();
        ByteBuffer record = ByteBuffer.allocate(Integer.BYTES + length);
        payload.writeTo(record.putInt(-length).putLong(held.index()));
        return Bytes.owned(record.array());
    }

    /** Returns a restorer that reads the fragments and passes the rest to {@code envelope}. */
    static Loader unwrap(Loader envelope, Consumer<FragmentAssembler> onRestored) {
        return new Restorer(envelope, onRestored);
    }

    private static final class Restorer implements Loader {
        /** The log cannot hold a longer payload. */
        private static final int RECORD_BYTES_MAX = Long.BYTES + (1 << 24);

        private final Loader envelope;
        private final Consumer<FragmentAssembler> onRestored;
        private final FragmentAssembler assembler = new FragmentAssembler();
        private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);

        /** The field that is being read: {@link #length}, or the record that it announced. */
        private ByteBuffer field = length;

        private boolean inRecord;
        private boolean inEnvelope;

        Restorer(Loader envelope, Consumer<FragmentAssembler> onRestored) {
            this.envelope = envelope;
            this.onRestored = onRestored;
        }

        @Override
        public void take(Bytes chunk) {
            Bytes left = chunk;
            while (!inEnvelope && !left.isEmpty()) {
                int part = Math.min(field.remaining(), left.size());
                left.slice(0, part).writeTo(field);
                left = left.slice(part, left.size());
                if (field.hasRemaining()) {
                    return;
                } else if (inRecord) {
                    readRecord();
                } else {
                    readLength();
                }
            }
            if (!left.isEmpty()) {
                envelope.take(left);
            }
        }

        private void readLength() {
            long bytes = -(long) length.getInt(0);
            if (bytes <= 0) {
                inEnvelope = true;
                envelope.take(Bytes.copyOf(length.flip()));
            } else if (bytes <= Long.BYTES + Fragment.HEADER_BYTES || bytes > RECORD_BYTES_MAX) {
                throw malformed("a record has " + bytes + " bytes");
            } else {
                inRecord = true;
                field = ByteBuffer.allocate((int) bytes);
            }
        }

        private void readRecord() {
            long index = field.getLong(0);
            Bytes payload = Bytes.owned(field.array()).slice(Long.BYTES, field.capacity());
            EntryContent content = EntryCodec.decode(new Payload(Payload.Kind.COMMAND, payload));
            if (!(content instanceof Fragment fragment)
                    || assembler.add(index, fragment) != null
                    || !fragment.equals(assembler.last(fragment.id().member()))) {
                throw malformed("the one at index " + index + " continues no incomplete command");
            }
            inRecord = false;
            field = length.clear();
        }

        /** The envelope reports a snapshot that ends before it. */
        @Override
        public void end() {
            envelope.end();
            onRestored.accept(assembler);
        }

        private static IllegalArgumentException malformed(String what) {
            return new IllegalArgumentException("the snapshot's fragments are malformed: " + what);
        }
    }
}

package io.jangada.api.internal;

import com.google.protobuf.ByteString;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * The pipe through which the server's program gives the command line the keys of a backup: a
 * header, the pairs in key order, and an end marker with a CRC32C of all that precedes it. A writer
 * that fails leaves out the marker, so its output never reads as a shorter list. Both ends belong
 * to one release, and nothing is stored in this format.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class PairStream {
    private static final long MAGIC = 0x4a47_5041_4952_5331L; // "JGPAIRS1"
    private static final int BUFFER_BYTES = 64 << 10;

    private PairStream() {}

    /**
     * Where the pairs come from.
     *
     * @param clusterId 0 if the backup does not name its cluster
     */
    public record Header(long clusterId, long revision) {}

    /** A key with its value, and its lease or 0. */
    public record Pair(ByteString key, ByteString value, long lease) {}

    /** Writes a stream. Not thread-safe. */
    public static final class Writer {
        private final CRC32C checksum = new CRC32C();
        private final DataOutputStream out;

        public Writer(OutputStream to, Header header) throws IOException {
            out =
                    new DataOutputStream(
                            new CheckedOutputStream(
                                    new BufferedOutputStream(to, BUFFER_BYTES), checksum));
            out.writeLong(MAGIC);
            out.writeLong(header.clusterId());
            out.writeLong(header.revision());
            out.flush();
        }

        public void write(ByteBuffer key, ByteBuffer value, long lease) throws IOException {
            out.writeBoolean(true);
            writeBytes(key);
            writeBytes(value);
            out.writeLong(lease);
        }

        private void writeBytes(ByteBuffer source) throws IOException {
            byte[] bytes = new byte[source.remaining()];
            source.get(source.position(), bytes);
            out.writeInt(bytes.length);
            out.write(bytes);
        }

        /** States that the pairs are complete. */
        public void end() throws IOException {
            out.writeBoolean(false);
            out.writeLong(checksum.getValue());
            out.flush();
        }
    }

    /** Reads a stream. Its pairs are certain only once {@link #next} has returned null. */
    public static final class Reader {
        private final CRC32C checksum = new CRC32C();
        private final DataInputStream in;
        private final Header header;

        /** Waits for the header. */
        public Reader(InputStream from) throws IOException {
            in =
                    new DataInputStream(
                            new CheckedInputStream(
                                    new BufferedInputStream(from, BUFFER_BYTES), checksum));
            if (in.readLong() != MAGIC) {
                throw corrupt();
            }
            header = new Header(in.readLong(), in.readLong());
        }

        public Header header() {
            return header;
        }

        /**
         * Returns null at the end marker, and must not be called again.
         *
         * @throws EOFException if the stream ends without the marker
         */
        public @Nullable Pair next() throws IOException {
            if (in.readBoolean()) {
                return new Pair(readBytes(), readBytes(), in.readLong());
            }
            long expected = checksum.getValue();
            if (in.readLong() != expected) {
                throw corrupt();
            }
            return null;
        }

        private ByteString readBytes() throws IOException {
            int size = in.readInt();
            if (size < 0) {
                throw corrupt();
            }
            byte[] bytes = in.readNBytes(size); // This allocates only for the bytes that arrive.
            if (bytes.length < size) {
                throw new EOFException();
            }
            return ByteString.copyFrom(bytes);
        }

        private static IOException corrupt() {
            return new IOException("the stream of keys is corrupt");
        }
    }
}

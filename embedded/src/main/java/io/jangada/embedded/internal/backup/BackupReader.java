package io.jangada.embedded.internal.backup;

import io.jangada.node.ClusterVersion;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * Reads a backup in one pass, and checks each block before it returns it. Every method throws
 * {@link InvalidBackupException} for invalid contents.
 */
public final class BackupReader {
    /** The start of a backup of the Jangada server: "jangadaB". */
    private static final long SERVER_MAGIC = 0x6a616e6761646142L;

    private final InputStream in;
    private final MessageDigest digest = BackupLayout.newDigest();
    private final BackupHeader header;
    private long offset;
    private long blockNumber;
    private long stateBytes;
    private @Nullable BackupSummary summary;

    /** Reads the header. The caller closes {@code in}. */
    public BackupReader(InputStream in) throws IOException {
        this.in = new BufferedInputStream(in);
        checkMagic();
        int format = readInt();
        if (format != BackupLayout.FORMAT) {
            throw new InvalidBackupException(
                    "backup format %d is not supported, only %d; use the release that wrote it"
                            .formatted(format, BackupLayout.FORMAT));
        }
        this.header = BackupHeader.decode(readBlock());
        int version = header.clusterVersion();
        if (version < ClusterVersion.INITIAL || version > ClusterVersion.LATEST) {
            throw new InvalidBackupException(
                    "cluster version %d is not supported, only %d to %d; use the release that wrote it"
                            .formatted(version, ClusterVersion.INITIAL, ClusterVersion.LATEST));
        }
    }

    private void checkMagic() throws IOException {
        byte[] start = in.readNBytes(Long.BYTES);
        long magic = start.length == Long.BYTES ? ByteBuffer.wrap(start).getLong() : 0;
        if (magic == SERVER_MAGIC) {
            throw new InvalidBackupException(
                    "the file is a backup of the Jangada server, not of a RaftNode");
        }
        if (magic != BackupLayout.MAGIC) {
            throw new InvalidBackupException("the file is not a backup of a RaftNode");
        }
        digest.update(start);
        offset = start.length;
    }

    public BackupHeader header() {
        return header;
    }

    /** Returns the next piece of the snapshot, or null once the whole file has proved intact. */
    public @Nullable Bytes next() throws IOException {
        if (summary != null) {
            return null;
        }
        Bytes block = readBlock();
        if (!block.isEmpty()) {
            stateBytes += block.size();
            return block;
        }
        byte[] hash = digest.digest();
        if (!MessageDigest.isEqual(hash, read(BackupLayout.HASH_BYTES))) {
            throw new InvalidBackupException("the SHA-256 at the end does not match the contents");
        }
        if (in.read() >= 0) {
            throw new InvalidBackupException(
                    "extra bytes follow the end of the backup at offset " + offset);
        }
        summary = new BackupSummary(header, stateBytes, HexFormat.of().formatHex(hash));
        return null;
    }

    /** Checks the rest of the file, and describes the whole. */
    public BackupSummary finish() throws IOException {
        while (summary == null) {
            next();
        }
        return summary;
    }

    private Bytes readBlock() throws IOException {
        long start = offset;
        int length = readInt();
        if (length >= 0 && length <= BackupLayout.BLOCK_BYTES_MAX) {
            byte[] contents = read(length);
            if (readInt() == BackupLayout.blockCrc(blockNumber++, contents, length)) {
                return Bytes.owned(contents);
            }
        }
        throw new InvalidBackupException("the block at offset " + start + " is corrupt");
    }

    private int readInt() throws IOException {
        return ByteBuffer.wrap(read(Integer.BYTES)).getInt();
    }

    private byte[] read(int length) throws IOException {
        byte[] bytes = new byte[length];
        int found = in.readNBytes(bytes, 0, length);
        offset += found;
        if (found < length) {
            throw new InvalidBackupException("the file is truncated after " + offset + " bytes");
        }
        digest.update(bytes);
        return bytes;
    }
}

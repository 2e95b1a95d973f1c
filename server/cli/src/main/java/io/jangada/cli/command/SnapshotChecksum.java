package io.jangada.cli.command;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;

import io.jangada.cli.text.CommandException;

/** Verifies the SHA-256 at the end of a snapshot that arrives in blobs of any sizes. */
final class SnapshotChecksum {
    private static final int CHECKSUM_BYTES = 32;

    /** The snapshot, without its checksum, is padded to a multiple of this size. */
    private static final int BLOCK_BYTES = 512;

    private final Hasher digest = Hashing.sha256().newHasher();
    private long bytes;

    /** The last bytes, which are not hashed because they may be the checksum. */
    private ByteString tail = ByteString.EMPTY;

    void add(ByteString blob) {
        bytes += blob.size();
        ByteString unhashed = tail.concat(blob);
        int count = Math.max(0, unhashed.size() - CHECKSUM_BYTES);
        unhashed.substring(0, count).asReadOnlyByteBufferList().forEach(digest::putBytes);
        tail = unhashed.substring(count);
    }

    void verify() {
        if (bytes % BLOCK_BYTES != CHECKSUM_BYTES) {
            throw new CommandException("sha256 checksum not found [bytes: " + bytes + "]");
        }
        if (!tail.equals(ByteString.copyFrom(digest.hash().asBytes()))) {
            throw new CommandException(
                    "the downloaded snapshot does not match its sha256 checksum; try again");
        }
    }
}

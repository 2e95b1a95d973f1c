package io.jangada.node.internal.snapshotfile;

import io.jangada.raft.Bytes;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The metadata of a snapshot: its last entry, the cluster configuration, and a checksum for each
 * chunk. Nothing in it is specific to one member, so members can exchange manifests and chunks.
 *
 * @param index index of the last entry that the snapshot includes; positive
 * @param term term of that entry; positive
 * @param members the cluster configuration as the caller encodes it, at most {@link #MEMBERS_MAX}
 *     bytes
 * @param bytes total size of the snapshot data
 * @param chunkBytes size of each chunk except the last
 * @param checksums the CRC32C of each chunk
 */
public record Manifest(
        long index, long term, Bytes members, long bytes, int chunkBytes, List<Integer> checksums) {
    /** The maximum size of the encoded cluster configuration, in bytes. */
    public static final int MEMBERS_MAX = 64 << 10;

    /** The maximum number of chunks; 64 GiB of data with chunks of 1 MiB. */
    public static final int CHUNKS_MAX = 64 << 10;

    public Manifest {
        Check.that(
                index > 0 && term > 0,
                "index and term must be positive, were " + index + " and " + term);
        Check.that(
                members.size() <= MEMBERS_MAX,
                "members must be at most 64 KiB, was " + members.size() + " bytes");
        Check.that(chunkBytes > 0, "chunkBytes must be positive, was " + chunkBytes);
        Check.that(bytes >= 0, "bytes must not be negative, was " + bytes);
        long chunks = ManifestCodec.chunkCount(bytes, chunkBytes);
        Check.that(
                checksums.size() == chunks,
                chunks + " chunks need as many checksums, got " + checksums.size());
        Check.that(
                chunks <= CHUNKS_MAX, "a snapshot must have at most 65536 chunks, had " + chunks);
        checksums = List.copyOf(checksums);
    }

    /** The number of chunks. */
    public int chunks() {
        return checksums.size();
    }

    /** The size in bytes of chunk {@code number}, counted from 0. */
    public int chunkSize(int number) {
        Check.index(number, chunks());
        return (int) Math.min(chunkBytes, bytes - (long) number * chunkBytes);
    }

    /** Encodes this manifest, with a checksum, for the disk or the network. */
    public Bytes encode() {
        return ManifestCodec.encode(this, ManifestCodec.VERSION);
    }

    /** Decodes a manifest; returns null if it is corrupt or has an unknown format version. */
    public static @Nullable Manifest decode(Bytes encoded) {
        return ManifestCodec.decode(encoded, ManifestCodec.VERSION);
    }
}

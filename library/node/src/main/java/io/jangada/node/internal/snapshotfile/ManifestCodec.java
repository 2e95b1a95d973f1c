package io.jangada.node.internal.snapshotfile;

import io.jangada.node.internal.disk.FileLayout;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** The encoding and the checksums of a {@link Manifest}. */
public final class ManifestCodec {
    /** The format of a full snapshot's manifest, which is the only one that members exchange. */
    public static final int VERSION = 1;

    /** The same layout for a checkpoint. A release that would take it for a snapshot refuses it. */
    public static final int CHECKPOINT_VERSION = 2;

    /** The largest chunk size that {@link #decode} accepts. */
    private static final int CHUNK_BYTES_MAX = 16 << 20;

    private static final int MAGIC = 0x4a4e4753;

    private static final int HEADER_BYTES = 48;

    private ManifestCodec() {}

    public static long chunkCount(long bytes, int chunkBytes) {
        return (bytes + chunkBytes - 1) / chunkBytes;
    }

    /** Whether {@code contents} have the size and checksum of chunk {@code number}. */
    public static boolean matchesChunk(Manifest manifest, int number, ByteBuffer contents) {
        return contents.remaining() == manifest.chunkSize(number)
                && crc(contents) == manifest.checksums().get(number);
    }

    static int crc(ByteBuffer contents) {
        CRC32C crc = new CRC32C();
        crc.update(contents.slice());
        return (int) crc.getValue();
    }

    public static Bytes encode(Manifest manifest, int version) {
        Bytes members = manifest.members();
        List<Integer> checksums = manifest.checksums();
        ByteBuffer target =
                ByteBuffer.allocate(HEADER_BYTES + members.size() + 4 * checksums.size() + 4);
        target.putInt(MAGIC).putShort((short) version).putShort((short) 0);
        target.putLong(manifest.index()).putLong(manifest.term()).putLong(manifest.bytes());
        target.putInt(manifest.chunkBytes()).putInt(members.size()).putInt(checksums.size());
        int all = target.position();
        target.putInt(0);
        members.writeTo(target);
        int first = target.position();
        checksums.forEach(target::putInt);
        target.putInt(all, FileLayout.crc(target, first, target.position() - first));
        target.putInt(FileLayout.crc(target, 0, target.position()));
        return Bytes.owned(target.array());
    }

    /** The format version of an encoded manifest, or 0 if it is corrupt. */
    static int version(ByteBuffer source) {
        int end = source.limit() - 4;
        boolean intact =
                end > 6
                        && source.getInt(0) == MAGIC
                        && source.getInt(end) == FileLayout.crc(source, 0, end);
        return intact ? Short.toUnsignedInt(source.getShort(4)) : 0;
    }

    public static @Nullable Manifest decode(Bytes encoded, int version) {
        ByteBuffer source = ByteBuffer.wrap(encoded.toArray());
        if (version(source) != version || source.limit() < HEADER_BYTES + 4) {
            return null;
        }
        int membersBytes = source.getInt(36);
        int count = source.getInt(40);
        long bytes = source.getLong(24);
        int chunkBytes = source.getInt(32);
        if (membersBytes < 0
                || membersBytes > Manifest.MEMBERS_MAX
                || count < 0
                || count > Manifest.CHUNKS_MAX
                || source.limit() != HEADER_BYTES + membersBytes + 4 * count + 4
                || chunkBytes <= 0
                || chunkBytes > CHUNK_BYTES_MAX
                || bytes < 0
                || chunkCount(bytes, chunkBytes) != count
                || source.getLong(8) <= 0
                || source.getLong(16) <= 0
                || source.getInt(44)
                        != FileLayout.crc(source, HEADER_BYTES + membersBytes, 4 * count)) {
            return null;
        }
        List<Integer> checksums = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            checksums.add(source.getInt(HEADER_BYTES + membersBytes + 4 * i));
        }
        Bytes members = encoded.slice(HEADER_BYTES, HEADER_BYTES + membersBytes);
        return new Manifest(
                source.getLong(8), source.getLong(16), members, bytes, chunkBytes, checksums);
    }
}

package io.jangada.backup.bbolt;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Reads a bbolt file without trusting any of its bytes. It holds one record, one path through the
 * tree and one bit for each page in memory. Threads may read it at the same time.
 */
public final class BboltReader implements AutoCloseable {
    /** The largest value that is read. etcd's default limit for a request is 1.5 MiB. */
    public static final int VALUE_BYTES_MAX = 256 << 20;

    /** Larger reads are split, because the JDK copies each through a direct buffer of its size. */
    private static final int READ_BYTES_MAX = 1 << 20;

    /**
     * A record of a bucket. The buffers are big-endian and belong to the visitor.
     *
     * @param offset where the key starts in the file; the value follows it
     */
    public record Entry(long offset, ByteBuffer key, ByteBuffer value) {
        public long valueOffset() {
            return offset + key.limit();
        }
    }

    /** Receives buckets in the order of their names, and their records in the order of the keys. */
    public interface Visitor {
        /** Starts a bucket. Each byte of the name is one character, as in ISO 8859-1. */
        default void bucket(String name) {}

        void entry(String bucket, Entry entry) throws IOException;
    }

    private final Path file;
    private final FileChannel channel;
    private final long fileBytes;
    private final @Nullable BboltMeta first;
    private final @Nullable BboltMeta second;
    private final BboltMeta meta;

    private BboltReader(Path file, FileChannel channel) throws IOException {
        this.file = file;
        this.channel = channel;
        this.fileBytes = channel.size();
        this.first = readMeta(0);
        this.second = first == null ? findSecondMeta() : readMeta(first.pageBytes());
        this.meta = newestMeta();
        if (meta.pageCount() <= BboltFormat.META_PAGES || meta.pageCount() > Integer.MAX_VALUE) {
            throw damaged(
                    metaOffset(),
                    "the meta page gives an invalid page count, "
                            + Long.toUnsignedString(meta.pageCount()));
        }
        if (databaseBytes() > fileBytes) {
            throw damaged(
                    fileBytes,
                    "the file is truncated to %d of %d bytes"
                            .formatted(fileBytes, databaseBytes()));
        }
    }

    /**
     * Opens the file and reads its meta pages.
     *
     * @throws DamagedFileException if neither is valid, or the file is truncated
     */
    public static BboltReader open(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        try {
            return new BboltReader(file, channel);
        } catch (IOException | RuntimeException refused) {
            channel.close();
            throw refused;
        }
    }

    /** Whether {@code file} is a regular file with bbolt's magic number in a meta page. */
    public static boolean isBbolt(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer magic = ByteBuffer.allocate(Integer.BYTES).order(BboltFormat.BYTE_ORDER);
            for (int page : new int[] {0, BboltFormat.DEFAULT_PAGE_BYTES}) {
                if (channel.read(magic.clear(), page + BboltFormat.META_MAGIC_OFFSET)
                                == Integer.BYTES
                        && magic.getInt(0) == BboltFormat.MAGIC) {
                    return true;
                }
            }
            return false;
        }
    }

    private @Nullable BboltMeta readMeta(long offset) throws IOException {
        return offset + BboltFormat.META_BYTES > fileBytes
                ? null
                : BboltMeta.decode(
                        read(offset, BboltFormat.META_BYTES).order(BboltFormat.BYTE_ORDER));
    }

    /** Without the first meta page the page size is unknown, so this tries each. */
    private @Nullable BboltMeta findSecondMeta() throws IOException {
        for (int size = BboltMeta.PAGE_BYTES_MIN; size <= BboltMeta.PAGE_BYTES_MAX; size *= 2) {
            BboltMeta found = readMeta(size);
            if (found != null && found.pageBytes() == size) {
                return found;
            }
        }
        return null;
    }

    private BboltMeta newestMeta() throws IOException {
        if (first != null && (second == null || first.transaction() >= second.transaction())) {
            return first;
        }
        if (second != null) {
            return second;
        }
        throw fileBytes < BboltFormat.META_BYTES
                ? damaged(fileBytes, "the file is truncated to %d bytes".formatted(fileBytes))
                : damaged(0, "both meta pages are corrupt");
    }

    long metaOffset() {
        return meta.equals(first) ? 0 : meta.pageBytes();
    }

    BboltMeta meta() {
        return meta;
    }

    public long fileBytes() {
        return fileBytes;
    }

    /** The size of all pages. A snapshot's hash, or preallocated space, may follow them. */
    public long databaseBytes() {
        return meta.pageCount() * meta.pageBytes();
    }

    /** Whether one meta page is corrupt. If it was the newer one, its transaction is not read. */
    public boolean hasCorruptMetaPage() {
        return first == null || second == null;
    }

    /** Whether a writer has committed a transaction since the file was opened. */
    public boolean hasChanged() throws IOException {
        return !Objects.equals(first, readMeta(0))
                || !Objects.equals(second, readMeta(meta.pageBytes()));
    }

    /**
     * Visits the buckets whose names pass {@code buckets}. The time is linear in the file's size.
     *
     * @throws DamagedFileException if their pages do not form trees with ascending keys
     */
    public void scan(Predicate<String> buckets, Visitor visitor) throws IOException {
        new BboltScan(this).run(buckets, visitor);
    }

    /** Reads {@code size} bytes at {@code offset} into a new big-endian buffer. */
    public ByteBuffer read(long offset, int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        while (bytes.position() < size) {
            bytes.limit(bytes.position() + Math.min(size - bytes.position(), READ_BYTES_MAX));
            if (channel.read(bytes, offset + bytes.position()) < 0) {
                throw damaged(offset + bytes.position(), "the file is truncated");
            }
        }
        return bytes.flip();
    }

    /** Returns an error at {@code offset} of this file. */
    public DamagedFileException damaged(long offset, String what) {
        return new DamagedFileException(file, offset, what);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}

package io.jangada.backup.etcdfile;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;

import io.jangada.backup.BackupStream;
import io.jangada.backup.RestoreSource;
import io.jangada.backup.SnapshotStatus;
import io.jangada.backup.bbolt.BboltReader;
import io.jangada.backup.bbolt.DamagedFileException;
import io.jangada.database.EncodedImage;
import io.jangada.database.ForkRequest;
import io.jangada.database.StoreSize;
import io.jangada.kv.Histories;
import io.jangada.kv.auth.AuthStore;
import io.jangada.member.backup.Sha256;
import io.jangada.node.Image;
import io.jangada.transport.text.ExceptionMessages;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.LongConsumer;

/**
 * A snapshot of etcd 3.4 to 3.7, or the file {@code member/snap/db} of its data directory, that was
 * read to its end and verified. The values stay in the file, and an index of the keys takes
 * temporary disk space until this is closed.
 */
public final class EtcdSnapshotFile implements RestoreSource {
    /** The first cluster version whose snapshots keep the order of the events in a revision. */
    private static final int CLUSTER_VERSION = 2;

    /** The keys are sorted in an eighth of the heap, or this much if that is less. */
    private static final long SORT_MEMORY_BYTES_MAX = 32 << 20;

    private static final int HASH_CHUNK_BYTES = 1 << 16;

    /** What to do about the SHA-256 at the end of the file. */
    public enum HashCheck {
        REQUIRED,
        IF_PRESENT,
        SKIPPED
    }

    private final Path file;
    private final long fileBytes;
    private final long databaseBytes;
    private final boolean hasCorruptMetaPage;
    private final String sha256;
    private final EtcdContents contents;
    private final EncodedImage.State state;

    private EtcdSnapshotFile(
            Path file,
            BboltReader reader,
            HashCheck hashCheck,
            Path temporaryDirectory,
            long sortMemoryBytes,
            LongConsumer onProgress)
            throws IOException {
        this.file = file;
        this.fileBytes = reader.fileBytes();
        this.databaseBytes = reader.databaseBytes();
        this.hasCorruptMetaPage = reader.hasCorruptMetaPage();
        requireHash(file, reader, hashCheck);
        FutureTask<String> hashing = new FutureTask<>(() -> digest(reader, hashCheck));
        Thread.ofPlatform().daemon().name("jangada-hash").start(hashing);
        try {
            this.contents =
                    new EtcdContents(
                            reader,
                            temporaryDirectory,
                            sortMemoryBytes,
                            done -> onProgress.accept((long) (fileBytes * done)));
        } catch (IOException | RuntimeException failed) {
            var _ = await(hashing); // A wrong hash explains whatever else is wrong.
            throw failed;
        }
        try {
            this.sha256 = await(hashing);
            checkUnchanged(file, reader);
        } catch (IOException | RuntimeException failed) {
            contents.close();
            throw failed;
        }
        this.state = contents.state();
    }

    /**
     * Reads and verifies all of {@code file}. The caller must close the result.
     *
     * @param temporaryDirectory where the keys are sorted if they do not fit into memory
     * @param onProgress receives a number that rises to at most the size of the file
     * @throws IOException if the file is invalid; the message gives the file, the offset and what
     *     to do
     */
    public static EtcdSnapshotFile read(
            Path file, HashCheck hashCheck, Path temporaryDirectory, LongConsumer onProgress)
            throws IOException {
        long memoryBytes = Math.min(SORT_MEMORY_BYTES_MAX, Runtime.getRuntime().maxMemory() / 8);
        return read(file, hashCheck, temporaryDirectory, memoryBytes, onProgress);
    }

    static EtcdSnapshotFile read(
            Path file,
            HashCheck hashCheck,
            Path temporaryDirectory,
            long sortMemoryBytes,
            LongConsumer onProgress)
            throws IOException {
        try (BboltReader reader = BboltReader.open(file)) {
            try {
                return new EtcdSnapshotFile(
                        file, reader, hashCheck, temporaryDirectory, sortMemoryBytes, onProgress);
            } catch (DamagedFileException damaged) {
                checkUnchanged(file, reader); // Pages that etcd is rewriting look damaged.
                throw damaged;
            } catch (UncheckedIOException unsorted) {
                throw new IOException(ExceptionMessages.describe(unsorted), unsorted);
            }
        }
    }

    /**
     * Reads only the users and roles of {@code file}, and checks its hash.
     *
     * @throws IOException if either is invalid
     */
    public static AuthStore.State readAuth(Path file) throws IOException {
        EtcdAuthDecoder auth = new EtcdAuthDecoder();
        try (BboltReader reader = BboltReader.open(file)) {
            requireHash(file, reader, HashCheck.REQUIRED);
            var _ = digest(reader, HashCheck.REQUIRED);
            reader.scan(
                    EtcdAuthDecoder.BUCKETS::contains,
                    (bucket, entry) -> {
                        try {
                            auth.add(bucket, entry);
                        } catch (IllegalArgumentException malformed) {
                            throw reader.damaged(
                                    entry.offset(), String.valueOf(malformed.getMessage()));
                        }
                    });
        }
        return auth.state();
    }

    private static void checkUnchanged(Path file, BboltReader reader) throws IOException {
        if (reader.hasChanged()) {
            throw new IOException(
                    file
                            + " changed while it was read; stop etcd first, or use a file from"
                            + " \"etcdctl snapshot save\"");
        }
    }

    private static void requireHash(Path file, BboltReader reader, HashCheck hashCheck)
            throws IOException {
        long size = reader.fileBytes();
        boolean hasHash = EtcdSchema.hasHash(size);
        if (!hasHash && hashCheck == HashCheck.REQUIRED) {
            throw new IOException(
                    ("%s at %d: snapshot missing hash but --skip-hash-check=false; a snapshot"
                                    + " without one is truncated, and etcd's member/snap/db needs"
                                    + " the flag")
                            .formatted(file, size));
        }
        if (!hasHash && hashCheck == HashCheck.IF_PRESENT && size % EtcdSchema.SECTOR_BYTES != 0) {
            throw reader.damaged(size, "the file is truncated, or has extra bytes at its end");
        }
    }

    private static String await(Future<String> hashing) throws IOException {
        try {
            return Uninterruptibles.getUninterruptibly(hashing);
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNull(failed.getCause());
            Throwables.throwIfInstanceOf(cause, IOException.class);
            Throwables.throwIfUnchecked(cause);
            throw new IllegalStateException(cause);
        }
    }

    private static String digest(BboltReader reader, HashCheck hashCheck) throws IOException {
        long size = reader.fileBytes();
        boolean hasHash = EtcdSchema.hasHash(size);
        long end = hasHash ? size - BackupStream.HASH_BYTES : size;
        MessageDigest digest = Sha256.newDigest();
        for (long offset = 0; offset < end; offset += HASH_CHUNK_BYTES) {
            digest.update(reader.read(offset, (int) Math.min(HASH_CHUNK_BYTES, end - offset)));
        }
        String found = HexFormat.of().formatHex(digest.digest());
        if (hasHash && hashCheck != HashCheck.SKIPPED) {
            String stored =
                    HexFormat.of().formatHex(reader.read(end, BackupStream.HASH_BYTES).array());
            if (!stored.equals(found)) {
                throw reader.damaged(end, "expected sha256 %s, got %s".formatted(stored, found));
            }
        }
        return found;
    }

    @Override
    public Path file() {
        return file;
    }

    @Override
    public long bytes() {
        return fileBytes;
    }

    @Override
    public String sha256() {
        return sha256;
    }

    @Override
    public long revision() {
        return state.header().revision();
    }

    @Override
    public long keys() {
        return contents.totals().keys();
    }

    @Override
    public int clusterVersion() {
        return histories().current() == null ? CLUSTER_VERSION : ForkRequest.CLUSTER_VERSION;
    }

    @Override
    public long authRevision() {
        return state.auth().revision();
    }

    @Override
    public Histories histories() {
        return state.header().histories();
    }

    /** Whether etcd has written or used the file. */
    public boolean isFromEtcd() {
        return !contents.isJangadaBackup();
    }

    /** The store apart from its keys. */
    public EncodedImage.State state() {
        return state;
    }

    /**
     * The figures of the etcd release that wrote the file. Before 3.6, its key count is that of the
     * records in all buckets. Since then it is that of the live keys, with the marker of a bump.
     */
    @Override
    public SnapshotStatus status() {
        if (contents.isJangadaBackup()) {
            // The same columns and meanings as for a backup in Jangada's own format.
            return new SnapshotStatus(
                    contents.hash(), revision(), keys(), fileBytes, EtcdSchema.REPORTED_VERSION);
        }
        String version = contents.storageVersion();
        long keys =
                version.isEmpty()
                        ? contents.records()
                        : keys() + (contents.keys().hasBumpMarker() ? 1 : 0);
        return new SnapshotStatus(
                contents.hash(),
                contents.keys().lastRecordRevision(),
                keys,
                databaseBytes,
                version);
    }

    @Override
    public StoreSize storeSize(boolean withHistory) {
        return withHistory ? contents.totals().withHistory() : contents.totals().withoutHistory();
    }

    /** What the operator must know before relying on the restored data; one sentence each. */
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (!EtcdSchema.hasHash(fileBytes)) {
            warnings.add(
                    "the file has no hash: if it is member/snap/db and etcd did not stop cleanly,"
                            + " the last writes are only in etcd's write-ahead log and are not"
                            + " restored");
        }
        if (hasCorruptMetaPage) {
            warnings.add(
                    "one of the file's two meta pages is corrupt, so the last writes may be"
                            + " missing");
        }
        String version = contents.storageVersion();
        if (!version.isEmpty() && !version.matches("3\\.[4-7]\\..*")) {
            warnings.add(
                    "the file has storage version %s; only the data that etcd 3.7 knows is restored"
                            .formatted(version));
        }
        if (contents.hasFoundCorruption()) {
            warnings.add(
                    "etcd had raised the CORRUPT alarm, which is not carried over: its members held"
                            + " different data, so check that this file is from a sound member");
        }
        if (state.header().full()) {
            warnings.add(
                    "etcd had raised the NOSPACE alarm; it stays raised until the store is below"
                            + " 90% of the quota");
        }
        long detached = contents.totals().detachedKeys();
        if (detached > 0) {
            warnings.add(
                    "keys whose lease does not exist are restored without a lease; there are "
                            + detached);
        }
        return warnings;
    }

    @Override
    public Image openSnapshot(LongConsumer onProgress) throws IOException {
        return new EncodedImage(state, new EtcdVersionReader(file, contents, onProgress), true);
    }

    @Override
    public void close() {
        contents.close();
    }
}

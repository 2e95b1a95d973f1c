package io.jangada.embedded.internal;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.storage.BootFile;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.DurableText;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.Recovery;
import io.jangada.transport.IncarnationFile;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * The locked data directory of an embedded member. The file {@code cluster} holds the {@link
 * ClusterRecord}; {@code member/} holds the write-ahead log, the snapshots, the identity and the
 * boots; {@code peers} holds the incarnations of the other members.
 */
public final class DataDirectory implements Closeable {
    /** The file that holds the {@link ClusterRecord}. */
    public static final String CLUSTER = "cluster";

    /** The subdirectory that {@link Recovery} opens. */
    public static final String MEMBER = "member";

    /** The file with the incarnation that each peer reported for its data directory. */
    public static final String PEERS = "peers";

    /** The file with the member's own boots. */
    public static final String BOOTS = MEMBER + "/" + BootFile.FILE;

    /** A marker file that exists while a restore into the directory is unfinished. */
    public static final String RESTORING = "restoring";

    /** How the reason ends if {@link #RESTORING} exists. */
    public static final String UNFINISHED_RESTORE =
            "was not finished; delete the directory and restore again";

    /** How the reason ends if forcing a new cluster was interrupted. */
    public static final String UNFINISHED_FORCE = "call OfflineTools.forceNewCluster again";

    private static final String IDENTITY = "identity";
    private static final int RECORD_BYTES_MAX = 1 << 20;

    private final Path path;

    /** Serves only as the lock, which has to cover the record as well as the storage. */
    private final Disk lock;

    private DataDirectory(Path path, Disk lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Creates the directory if it does not exist, and locks it until {@link #close}.
     *
     * @throws IOException if it is in use, is not writable, or is not a {@code RaftNode}'s
     */
    public static DataDirectory lock(Path path) throws IOException {
        if (Files.exists(path.resolve(IDENTITY))) {
            throw madeByNode(path);
        }
        try {
            Disk disk = FileDisk.open(path);
            disk.lock("process " + ProcessHandle.current().pid());
            return new DataDirectory(path, disk);
        } catch (FileSystemException unusable) {
            throw new IOException("directory " + path + " cannot be used: " + unusable, unusable);
        }
    }

    private static IOException madeByNode(Path path) {
        return new IOException(
                ("directory %s holds a member's storage but no file \"%s\". If Node.open created"
                                + " it, keep opening it with Node.open: RaftNode cannot")
                        .formatted(path, CLUSTER));
    }

    /**
     * Reads the record of the directory at {@code path}, which need not be locked.
     *
     * @return null if the directory is new
     * @throws IOException if the record is corrupt, or is missing from a directory with data
     */
    public static @Nullable ClusterRecord readRecord(Path path) throws IOException {
        requireNoUnfinishedRestore(path);
        Path file = path.resolve(CLUSTER);
        if (!Files.exists(file)) {
            if (Files.exists(path.resolve(MEMBER).resolve(IDENTITY))) {
                throw madeByNode(path);
            }
            return null;
        }
        if (!Files.isRegularFile(file) || Files.size(file) > RECORD_BYTES_MAX) {
            throw new IOException(file + " was not written by RaftNode");
        }
        try {
            return ClusterRecord.decode(
                    new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException | IllegalStateException invalid) {
            throw new IOException(file + " " + invalid.getMessage(), invalid);
        }
    }

    public static void requireNoUnfinishedRestore(Path path) throws IOException {
        // The second name is the marker's while it is being written.
        if (Files.exists(path.resolve(RESTORING))
                || Files.exists(path.resolve(RESTORING + ".new"))) {
            throw new IOException("a restore into " + path + " " + UNFINISHED_RESTORE);
        }
    }

    /** Replaces the node's advice for operators of the server. */
    public static String reword(String reason) {
        return reason.replace("start it once more with --force-new-cluster", UNFINISHED_FORCE)
                .replace(
                        "--initial-cluster-state existing and all members in --initial-cluster",
                        "join")
                .replaceAll("run \"jangada member readmit \\p{XDigit}+\"", "call readmitMember")
                .replaceFirst("^" + BootFile.FILE + ": ", BOOTS + ": ");
    }

    public Path path() {
        return path;
    }

    /** Replaces the record, durably. */
    public void writeRecord(ClusterRecord record) throws IOException {
        DurableText.write(path.resolve(CLUSTER), record.encode());
    }

    /** Opens the storage's subdirectory, and creates it if it does not exist. */
    public Disk openMemberDisk() throws IOException {
        return FileDisk.open(path.resolve(MEMBER));
    }

    /**
     * Recovers the storage. The caller closes its journal.
     *
     * @param openMachine null unless the state machine is durable
     */
    public Opening.Recovered recover(ClusterRecord record, @Nullable Supplier<Position> openMachine)
            throws IOException {
        Disk disk = openMemberDisk();
        Identity expected = record.expectedIdentity();
        boolean alone = record.isOnlyMember();
        Opening opening =
                openMachine == null
                        ? Recovery.open(disk, expected, alone, Limits.DEFAULT)
                        : Recovery.open(disk, expected, alone, Limits.DEFAULT, openMachine);
        return switch (opening) {
            case Opening.Refused(String reason) ->
                    throw new IOException("directory " + path + ": " + reword(reason));
            case Opening.Recovered storage -> storage;
        };
    }

    public IncarnationFile openPeers() throws IOException {
        return IncarnationFile.openOrReset(path.resolve(PEERS));
    }

    /** Releases the lock. */
    @Override
    public void close() throws IOException {
        lock.close();
    }
}

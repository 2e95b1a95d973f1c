package io.jangada.server.datadir;

import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.host.DataDirectory;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.DurableText;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.ReadOnlyDisk;
import io.jangada.node.storage.Recovery;
import io.jangada.server.config.StartupException;
import io.jangada.transport.IncarnationFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Makes {@code member/} the whole state of a data directory, as it is in etcd, whose runbooks
 * delete, move and copy that folder alone.
 *
 * <p>The <em>outer files</em> beside it are derived, and the file {@code incarnation} says from
 * which {@code member/}. A start drops them if it finds another one. Releases up to 0.5.0 write no
 * such file, and keep their only copy of the store and of the bootstrap record there. Those are
 * never deleted: they move into their {@code member/}, or wait for it in {@code replaced-N/}.
 *
 * <p>An instance describes the directory as it was found, and only {@link #arrange} changes it.
 */
public final class DirectoryLayout {
    private static final System.Logger LOG = System.getLogger(DirectoryLayout.class.getName());

    static final String MERGED_ADVICE =
            "if one member/ was copied over another, delete the whole folder and copy it again";

    private static final String INCARNATION = "incarnation";
    private static final String REPLACED = "replaced-";
    private static final String REPLACING = "replaced.tmp";

    /** The bootstrap record moves last, because it identifies the others. */
    private static final List<String> OUTER_FILES =
            List.of(
                    DataDirectory.PEERS,
                    RemovalMarker.FILE,
                    CorruptAlarmFile.FILE,
                    ServerDirectory.RESTORED_FOR_ENGINE,
                    DataDirectory.CLUSTER);

    private final Path directory;
    private final Path member;
    private final StoreLink store;
    private final MirroredText cluster;

    /** Null if {@code member/} is new or its identity is damaged. */
    private final @Nullable Identity identity;

    private final boolean selfContained;
    private final boolean outerFilesDerived;

    public DirectoryLayout(Path directory) {
        this.directory = directory;
        this.member = directory.resolve(DataDirectory.MEMBER);
        this.store = new StoreLink(directory);
        this.cluster = MirroredText.of(directory, DataDirectory.CLUSTER);
        this.identity = readIdentity(member);
        this.selfContained = Files.exists(cluster.original());
        this.outerFilesDerived = Files.exists(directory.resolve(INCARNATION));
    }

    static @Nullable Identity readIdentity(Path member) {
        try (Disk disk = ReadOnlyDisk.open(member, (_, _) -> {})) {
            return Recovery.readIdentity(disk);
        } catch (IOException _) {
            return null; // Recovery reports it.
        }
    }

    /** Returns the bootstrap record of {@code member/}, or null if it has none. */
    public @Nullable ClusterRecord readBootstrap() throws StartupException {
        String text = cluster.readOriginal();
        ClusterRecord original =
                text == null ? null : ServerRecords.parse(cluster.original(), text);
        if (original != null && (identity == null || isOfOwnCluster(original))) {
            return original;
        }
        Path folder = findOuterFiles(false);
        Path mirror = folder == null ? null : folder.resolve(DataDirectory.CLUSTER);
        if (mirror == null || !Files.exists(mirror)) {
            return original;
        }
        // An older release that forces a new cluster updates only the mirror.
        return original == null || isOfOwnCluster(ServerRecords.read(mirror))
                ? ServerRecords.read(mirror)
                : original;
    }

    private boolean isOfOwnCluster(ClusterRecord bootstrap) {
        return identity != null && identity.clusterId() == bootstrap.clusterId();
    }

    /** Whether a release after 0.5.0 has started on this {@code member/}, in this directory. */
    boolean wasStarted() {
        return identity != null && isMarked(directory, identity);
    }

    /** Returns the incarnations of the peers that {@code member/} has accepted. */
    List<Long> readPeerIncarnations() {
        // Outer files that are marked for another member/ say nothing about this one.
        if (outerFilesDerived && !wasStarted()) {
            return List.of();
        }
        try {
            return IncarnationFile.open(directory.resolve(DataDirectory.PEERS)).incarnations();
        } catch (IOException _) {
            return List.of(); // The start reports it.
        }
    }

    /** Whether {@code member/cluster} fails its checksum or cannot be read. */
    public boolean isBootstrapDamaged() {
        return selfContained && cluster.readOriginal() == null;
    }

    /** Returns the store that the next start would open, which need not exist. */
    Path findStore() {
        Path outer = directory.resolve(ServerDirectory.STORE);
        Path inner = member.resolve(ServerDirectory.STORE);
        try {
            if (store.hasInnerStore()) {
                return store.exists() ? outer : inner;
            }
            Path folder = findOuterFiles(selfContained);
            if (folder != null) {
                return folder.resolve(ServerDirectory.STORE);
            }
            return store.isPlainDirectory() ? inner : outer;
        } catch (IOException _) {
            return outer; // Opening it reports the error.
        }
    }

    /** Adds the remedy for a {@code member/} that was copied over another. */
    static String explainMixedFiles(String reason) {
        return reason + "; " + MERGED_ADVICE;
    }

    /** Adds a remedy if {@code member/} may have been moved here without the files beside it. */
    String explainMissingOuterFiles(String reason) {
        if (selfContained || identity == null) {
            return reason;
        }
        return ("%s; %s is from release 0.5.0 or older, which keeps part of the state beside it: if"
                        + " it was moved here alone, put it back, and move that whole data"
                        + " directory in place of this one")
                .formatted(reason, member);
    }

    /**
     * Returns the folder with the outer files of {@code member/}, or null if there is none.
     *
     * @param checkStore whether to open a store to learn its owner
     */
    private @Nullable Path findOuterFiles(boolean checkStore) {
        if (identity == null) {
            return isMemberNew() ? null : directory;
        }
        if (isMarked(directory, identity)) {
            return directory;
        }
        if (selfContained && checkStore) {
            // An older release may have been the first to start on a restored directory.
            return storeOwnership(directory) == StoreOwner.Ownership.OWN ? directory : null;
        }
        List<Path> folders = new ArrayList<>();
        for (String name : list(directory)) {
            if (name.startsWith(REPLACED)) {
                folders.add(directory.resolve(name));
            }
        }
        folders.add(outerFilesDerived ? folders.size() : 0, directory);
        for (Path folder : folders) {
            StoreOwner.Ownership ownership =
                    checkStore ? storeOwnership(folder) : StoreOwner.Ownership.UNKNOWN;
            if (ownership == StoreOwner.Ownership.OWN
                    || (ownership == StoreOwner.Ownership.UNKNOWN
                            && mayNameMember(folder.resolve(DataDirectory.CLUSTER), identity))) {
                return folder;
            }
        }
        // Releases before 0.3.0 write no bootstrap record.
        return Files.exists(cluster.mirror()) ? null : directory;
    }

    private boolean isMemberNew() {
        return Files.notExists(member, LinkOption.NOFOLLOW_LINKS)
                || (Files.isDirectory(member)
                        && Files.isReadable(member)
                        && list(member).stream()
                                .noneMatch(name -> name.matches("identity|vote|segment-.*")));
    }

    private static boolean mayNameMember(Path bootstrap, Identity identity) {
        try {
            return ServerRecords.read(bootstrap).memberId().equals(identity.memberId());
        } catch (StartupException _) {
            return Files.exists(bootstrap);
        }
    }

    private StoreOwner.Ownership storeOwnership(Path folder) {
        Path path = folder.resolve(ServerDirectory.STORE);
        return identity != null && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                ? StoreOwner.inspect(path, identity)
                : StoreOwner.Ownership.UNKNOWN;
    }

    /**
     * Leaves only outer files that belong to {@code member/}, and moves its store into it. After a
     * crash, the next call continues.
     */
    void arrange() throws IOException, StartupException {
        if (identity == null) {
            if (isMemberNew()) {
                clearOuterFiles();
            }
        } else if (!isMarked(directory, identity) || store.isPlainDirectory()) {
            try (Disk disk = FileDisk.open(member)) {
                disk.lock("member " + identity.memberId());
                gatherOuterFiles();
            }
        }
    }

    private void gatherOuterFiles() throws IOException, StartupException {
        Path source = findOuterFiles(true);
        if (source == null) {
            clearOuterFiles();
            return;
        }
        if (!source.equals(directory)) {
            // Without a record, the files here are the first of those that are returning.
            if (outerFilesDerived || Files.exists(cluster.mirror())) {
                clearOuterFiles();
            }
            move(List.of(ServerDirectory.STORE), source, directory);
            move(OUTER_FILES, source, directory);
            if (list(source).isEmpty()) {
                Files.delete(source);
            }
        }
        if (store.isPlainDirectory() && store.hasInnerStore()) {
            setAside(List.of()); // A copy that followed the link has the store twice.
        } else if (store.canMoveIn() && storeOwnership(directory) != StoreOwner.Ownership.FOREIGN) {
            store.moveIn();
        }
    }

    /** Removes outer files that do not belong to {@code member/}. */
    private void clearOuterFiles() throws IOException {
        boolean hasOnlyRecord =
                !outerFilesDerived
                        && Files.exists(cluster.mirror())
                        && !Objects.equals(cluster.readOriginal(), cluster.readMirror());
        if (hasOnlyRecord
                || store.isPlainDirectory()
                || Files.exists(directory.resolve(REPLACING))) {
            setAside(OUTER_FILES);
        }
        boolean deleted =
                store.exists() && Files.deleteIfExists(directory.resolve(ServerDirectory.STORE));
        for (String name : OUTER_FILES) {
            deleted |= Files.deleteIfExists(directory.resolve(name));
        }
        if (deleted) {
            DurableText.force(directory);
        }
        if (Files.deleteIfExists(directory.resolve(INCARNATION))) {
            LOG.log(Level.WARNING, member + " was deleted or replaced since the last start");
        }
    }

    /** Moves {@code files}, and an outer store, into a new folder. */
    private void setAside(List<String> files) throws IOException {
        Path staging = directory.resolve(REPLACING);
        FileDisk.create(staging.toAbsolutePath());
        if (store.isPlainDirectory()) {
            move(List.of(ServerDirectory.STORE), directory, staging);
        }
        move(files, directory, staging);
        int number = 1;
        while (Files.exists(directory.resolve(REPLACED + number))) {
            number++;
        }
        Path target = Files.move(staging, directory.resolve(REPLACED + number));
        DurableText.force(directory);
        LOG.log(
                Level.WARNING,
                "moved files that %s does not use to %s; delete them unless an earlier member/ is to be put back"
                        .formatted(member, target));
    }

    private static void move(List<String> names, Path from, Path to) throws IOException {
        for (String name : names) {
            if (Files.exists(from.resolve(name))) {
                Files.move(from.resolve(name), to.resolve(name), StandardCopyOption.ATOMIC_MOVE);
                DurableText.force(to);
                DurableText.force(from);
            }
        }
    }

    /** Records that the outer files of {@code directory} belong to {@code identity}. */
    static void mark(Path directory, Identity identity) throws IOException {
        if (!isMarked(directory, identity)) {
            DurableText.write(directory.resolve(INCARNATION), markOf(identity));
        }
    }

    private static boolean isMarked(Path directory, Identity identity) {
        return markOf(identity).equals(MirroredText.tryRead(directory.resolve(INCARNATION)));
    }

    private static String markOf(Identity identity) {
        return Long.toHexString(identity.incarnation()) + "\n";
    }

    /** Whether the directory is empty but for what a deleted {@code member/} leaves behind. */
    boolean hasOnlyOuterFiles() throws IOException {
        boolean wasDataDirectory =
                outerFilesDerived
                        || String.valueOf(cluster.readMirror()).startsWith("jangada cluster ");
        boolean isStoreRemovable = store.exists() || store.isPlainDirectory();
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> String.valueOf(entry.getFileName()))
                    .filter(name -> !name.equals(ServerRestore.REPLAY_FOLDER))
                    .allMatch(name ->
                            wasDataDirectory
                                    && (OUTER_FILES.contains(name)
                                            || name.equals(INCARNATION)
                                            || name.startsWith(REPLACED)
                                            || (name.equals(ServerDirectory.STORE)
                                                    && isStoreRemovable)));
        }
    }

    private static List<String> list(Path folder) {
        String[] names = folder.toFile().list();
        return names == null ? List.of() : Stream.of(names).sorted().toList();
    }
}

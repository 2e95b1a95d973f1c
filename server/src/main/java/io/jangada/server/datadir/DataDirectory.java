package io.jangada.server.datadir;

import io.jangada.database.DurableDatabase;
import io.jangada.node.Chance;
import io.jangada.node.PeerHandshake;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.storage.Manifest;
import io.jangada.node.storage.Opening;
import io.jangada.node.storage.Recovery;
import io.jangada.raft.Codec;
import io.jangada.raft.Malformed;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.memory.MemoryBudget;
import io.jangada.server.memory.RaftShare;
import io.jangada.transport.IncarnationFile;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/**
 * A member's opened and locked data directory. {@code member/} holds all its state, and {@link
 * DirectoryLayout} explains the files beside it.
 */
public record DataDirectory(
        ClusterBootstrap bootstrap,
        Opening.Recovered storage,
        IncarnationFile peers,
        BootGuard bootGuard) {
    /** The flight recorder's file, relative to the data directory. */
    public static final String BLACK_BOX = "member/blackbox";

    /** The file that holds the {@link ClusterBootstrap}. */
    public static final String CLUSTER = "cluster";

    /** The subdirectory with the whole state of the member. */
    public static final String MEMBER = "member";

    /** The path of the storage engine, normally a {@link StoreLink}. */
    public static final String STORE = "store";

    /** A marker file that exists while a restore into the directory is unfinished. */
    public static final String RESTORING = "restoring";

    /** A marker file that a restore leaves if the first start loads the store into the engine. */
    static final String RESTORED_FOR_ENGINE = "restored-for-engine";

    /** The file with the incarnation that each peer reported for its data directory. */
    public static final String PEERS = "peers";

    private static final String IDENTITY = "member/identity";

    private static final String FORCED_AGAIN_WARNING =
            "--force-new-cluster has no effect: it was already applied, and the member has not been"
                    + " started without it since; remove the flag";

    private static final System.Logger LOG = System.getLogger(DataDirectory.class.getName());

    /** Like {@link #open(ServerConfig, StoreDirectory)}, but closes the store again. */
    public static DataDirectory open(ServerConfig config) throws StartupException {
        try (StoreDirectory store = new StoreDirectory(config, null)) {
            return open(config, store);
        }
    }

    /**
     * Opens or creates the directory of the member that {@code config} describes, locks it, and
     * opens {@code store}, which the caller closes in any case.
     */
    public static DataDirectory open(ServerConfig config, StoreDirectory store)
            throws StartupException {
        Path directory = config.dataDir();
        if (hasUnfinishedRestore(directory)) {
            throw new StartupException(
                    "data directory "
                            + directory
                            + ": a restore into it was not finished; delete it and restore again");
        }
        new EtcdPlaceholders(directory).check();
        if (config.forceNewCluster() && !Files.exists(directory.resolve(IDENTITY))) {
            throw new StartupException(
                    "--force-new-cluster needs the data of an existing member, but data directory "
                            + directory
                            + " has none");
        }
        DirectoryLayout found = new DirectoryLayout(directory);
        change(directory, found::arrange);
        ClusterBootstrap stored = new DirectoryLayout(directory).readBootstrap();
        boolean isRestart = stored != null; // If not, the peers are about to confirm the member.
        ClusterBootstrap bootstrap = checkOrCreateBootstrap(config, stored);
        boolean forceNow =
                config.forceNewCluster() && bootstrap.mode() != ClusterBootstrap.Mode.FORCED;
        if (!forceNow) {
            RemovalMarker.check(directory, bootstrap);
        }
        if (config.forceNewCluster() && !forceNow) {
            LOG.log(Level.WARNING, FORCED_AGAIN_WARNING);
        }
        boolean mayCreateStore =
                config.maxClusterVersion() >= DurableDatabase.ENGINE_CLUSTER_VERSION;
        change(directory, () -> new StoreLink(directory).create(mayCreateStore));
        Opening recovery;
        try {
            MonitoredDisk disk =
                    new MonitoredDisk(
                            FileDisk.open(directory.resolve(MEMBER)), store::headroomBytes);
            recovery =
                    forceNow
                            ? Recovery.forceNewCluster(
                                    disk,
                                    expectedIdentity(bootstrap),
                                    ForceNewCluster.of(bootstrap, config),
                                    walLimits(),
                                    () -> store.open(disk, false))
                            : Recovery.open(
                                    disk,
                                    expectedIdentity(bootstrap),
                                    bootstrap.isOnlyMember(),
                                    walLimits(),
                                    () -> store.open(disk, true));
            disk.endRecovery();
        } catch (StoreDirectory.Refusal refused) {
            throw refused.reason;
        } catch (IOException unusable) {
            throw new StartupException("data directory " + directory + " cannot be used", unusable);
        }
        return switch (recovery) {
            case Opening.Refused(String reason) ->
                    throw new StartupException(
                            "data directory "
                                    + directory
                                    + ": "
                                    + LostLogAdvice.append(
                                            found.explainRefusal(store.explainRefusal(reason)),
                                            directory,
                                            bootstrap));
            case Opening.Recovered storage -> {
                completeOpen(store, bootstrap, storage);
                storage.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
                if (isRestart
                        && bootstrap.mode() == ClusterBootstrap.Mode.JOINED
                        && !isInStoredConfiguration(storage, bootstrap.memberId())) {
                    checkStillMember(bootstrap, config, storage);
                }
                ClusterBootstrap current = updatedBootstrap(bootstrap, config, storage);
                RestoredDirectoryCheck.warnings(current, config, storage)
                        .forEach(warning -> LOG.log(Level.WARNING, warning));
                rewriteDerivedFiles(directory, current, storage);
                yield new DataDirectory(
                        current, storage, openPeers(directory), openBootGuard(directory, storage));
            }
        };
    }

    /** Whether {@code directory} holds a member. */
    public static boolean hasMember(Path directory) {
        return Files.exists(directory.resolve(MEMBER).resolve(CLUSTER))
                || Files.exists(directory.resolve(IDENTITY));
    }

    /** Releases up to 0.5.0 keep the marker only beside {@code member/}. */
    public static boolean hasUnfinishedRestore(Path directory) {
        return Files.exists(directory.resolve(MEMBER).resolve(RESTORING))
                || Files.exists(directory.resolve(RESTORING));
    }

    /** Writes the small files that are outdated, missing or damaged. */
    private static void rewriteDerivedFiles(
            Path directory, ClusterBootstrap bootstrap, Opening.Recovered storage)
            throws StartupException {
        if (new DirectoryLayout(directory).isBootstrapDamaged()) {
            LOG.log(
                    Level.WARNING,
                    directory.resolve(MEMBER).resolve(CLUSTER) + " is damaged; writing it again");
        }
        try {
            change(
                    directory,
                    () -> {
                        // First, because a member/ that has its own record disowns unmarked files.
                        DirectoryLayout.mark(directory, storage.identity());
                        CorruptAlarmFile alarm = new CorruptAlarmFile(directory);
                        alarm.write(alarm.read());
                        bootstrap.write(directory);
                        new EtcdPlaceholders(directory).write(storage.identity().incarnation());
                    });
        } catch (StartupException failed) {
            throw unlock(storage, failed);
        }
    }

    /** Scales the WAL's queue and cache down to the heap. */
    private static Limits walLimits() {
        Limits defaults = Limits.DEFAULT;
        RaftShare share = MemoryBudget.current().raftShare();
        return new Limits(
                defaults.segmentBytes(),
                defaults.identifierBytes(),
                defaults.payloadBytesMax(),
                Math.min(defaults.queueBytesMax(), share.unwrittenBytes()),
                defaults.batchBytesMax(),
                Math.min(defaults.recentBytesMax(), share.cachedBytes()),
                defaults.fetchesMax(),
                defaults.chunkBytes());
    }

    private static void completeOpen(
            StoreDirectory store, ClusterBootstrap bootstrap, Opening.Recovered storage)
            throws StartupException {
        try {
            store.completeOpen(
                    storage.identity(), hasOtherVoters(bootstrap, storage) || !storage.isLost());
        } catch (StartupException refused) {
            throw unlock(storage, refused);
        }
    }

    /** Releases the directory of a member that does not start, and returns {@code refused}. */
    private static StartupException unlock(Opening.Recovered storage, StartupException refused) {
        try {
            storage.journal().close();
        } catch (IOException unclosed) {
            refused.addSuppressed(unclosed);
        }
        return refused;
    }

    private static boolean hasOtherVoters(ClusterBootstrap bootstrap, Opening.Recovered storage) {
        Members latest = latestMembers(storage);
        if (latest == null) { // Recovery accepts a lost snapshot only if it knows of peers.
            return storage.isLost() || !bootstrap.isOnlyMember();
        }
        return latest.voters().stream().anyMatch(voter -> !voter.equals(bootstrap.memberId()));
    }

    /** Returns the number of members, learners included, at the time of the start. */
    public int memberCount() {
        Members latest = latestMembers(storage);
        return latest == null ? bootstrap.knownMembers().size() : latest.all().size();
    }

    private static @Nullable Members latestMembers(Opening.Recovered storage) {
        SortedMap<Long, Members> logged = storage.log().configurations();
        return logged.isEmpty() ? snapshotMembers(storage) : logged.get(logged.lastKey());
    }

    private static @Nullable Members snapshotMembers(Opening.Recovered storage) {
        Manifest snapshot = storage.snapshot();
        try {
            return snapshot == null ? null : Codec.decodeMembers(snapshot.members());
        } catch (Malformed malformed) {
            throw new IllegalStateException(
                    "recovery accepted a malformed configuration in the snapshot", malformed);
        }
    }

    private static BootGuard openBootGuard(Path directory, Opening.Recovered storage)
            throws StartupException {
        try {
            return BootGuard.open(
                    storage.journal().disk(),
                    storage.identity(),
                    Chance.system()::bits,
                    System::nanoTime);
        } catch (IOException unusable) {
            throw unlock(
                    storage,
                    new StartupException(
                            "data directory " + directory + ": " + unusable.getMessage()));
        }
    }

    /** Opens the file of peer incarnations in {@code directory}. */
    private static IncarnationFile openPeers(Path directory) throws StartupException {
        Path file = directory.resolve(PEERS);
        try {
            return IncarnationFile.openOrReset(file);
        } catch (IOException damaged) {
            throw new StartupException(file + " cannot be read", damaged);
        }
    }

    /**
     * A log index at which this member was in the configuration, or {@link PeerHandshake#NO_INDEX}.
     * A server that joins learns its ID only from a committed configuration, so the entry that
     * added it is committed.
     */
    public long addedAtIndex() {
        if (bootstrap.mode() == ClusterBootstrap.Mode.BEGUN) {
            return 0;
        }
        return storage.firstIndexWith(bootstrap.memberId());
    }

    /** Whether a configuration in the log or in the snapshot contains {@code member}. */
    private static boolean isInStoredConfiguration(Opening.Recovered storage, ServerId member) {
        SortedMap<Long, Members> logged = storage.log().configurations();
        Members snapshot = snapshotMembers(storage);
        return logged.values().stream().anyMatch(members -> members.all().contains(member))
                || (snapshot != null && snapshot.all().contains(member));
    }

    private static void checkStillMember(
            ClusterBootstrap bootstrap, ServerConfig config, Opening.Recovered storage)
            throws StartupException {
        try {
            bootstrap.checkStillMember(config.dataDir(), config.security().peers());
        } catch (StartupException removed) {
            throw unlock(storage, removed);
        }
    }

    /**
     * Brings the bootstrap record up to date. {@code --force-new-cluster} rewrites the identity
     * first, so a different cluster ID there means that the member was forced.
     */
    private static ClusterBootstrap updatedBootstrap(
            ClusterBootstrap bootstrap, ServerConfig config, Opening.Recovered storage) {
        if (storage.identity().clusterId() != bootstrap.clusterId()) {
            SortedMap<Long, Members> known = storage.log().configurations();
            Members latest = known.isEmpty() ? null : known.get(known.lastKey());
            List<String> urls = ForceNewCluster.peerUrls(bootstrap, config, latest);
            return bootstrap.afterForceNewCluster(storage.identity(), config.name(), urls);
        }
        return bootstrap.mode() == ClusterBootstrap.Mode.FORCED && !config.forceNewCluster()
                ? bootstrap.afterNormalStart()
                : bootstrap;
    }

    /**
     * Checks or creates the bootstrap record. It is durable on return, unless the directory is from
     * a version without the file {@code cluster}.
     */
    private static ClusterBootstrap checkOrCreateBootstrap(
            ServerConfig config, @Nullable ClusterBootstrap stored) throws StartupException {
        if (stored != null) {
            checkMatchesFlags(stored, config);
            return stored;
        }
        if (Files.exists(config.dataDir().resolve(IDENTITY))) {
            return ClusterBootstrap.ofInitialMember(
                    config); // Recovery compares this with the stored identity.
        }
        ClusterBootstrap bootstrap =
                config.existing()
                        ? ClusterBootstrap.join(config)
                        : ClusterBootstrap.foundOrRejoin(config);
        change(config.dataDir(), () -> bootstrap.write(config.dataDir()));
        return bootstrap;
    }

    private interface FileChange {
        void run() throws IOException, StartupException;
    }

    private static void change(Path directory, FileChange change) throws StartupException {
        try {
            change.run();
        } catch (Disk.InUse running) {
            throw new StartupException("data directory " + directory + ": " + running.getMessage());
        } catch (IOException failed) {
            throw new StartupException("data directory " + directory + " cannot be used", failed);
        }
    }

    /**
     * Rejects the data directory of another member, as far as the flags can show that. The flags do
     * not determine the ID of a member that joined, and with {@code existing} they describe the
     * current cluster instead of the initial one.
     */
    private static void checkMatchesFlags(ClusterBootstrap bootstrap, ServerConfig config)
            throws StartupException {
        if (bootstrap.mode() != ClusterBootstrap.Mode.BEGUN
                || config.existing()
                || RestoredDirectoryCheck.accepts(bootstrap, config)) {
            return;
        }
        ClusterBootstrap fromFlags =
                ClusterBootstrap.ofInitialMember(config, bootstrap.restoreDigest());
        if (!bootstrap.memberId().equals(fromFlags.memberId())) {
            String difference =
                    bootstrap.clusterId() == fromFlags.clusterId()
                            ? "member %s, not %s"
                                    .formatted(bootstrap.memberId(), fromFlags.memberId())
                            : "cluster %x, not %x"
                                    .formatted(bootstrap.clusterId(), fromFlags.clusterId());
            throw new StartupException(
                    "data directory %s belongs to %s; if the membership has changed since, start the member"
                                    .formatted(config.dataDir(), difference)
                            + " with --initial-cluster-state existing");
        }
    }

    private static Identity expectedIdentity(ClusterBootstrap bootstrap) {
        return Identity.expected(
                bootstrap.clusterId(),
                bootstrap.memberId(),
                Chance.system().bits(),
                bootstrap.initialCluster());
    }
}

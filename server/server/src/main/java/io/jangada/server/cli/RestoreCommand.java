package io.jangada.server.cli;

import io.jangada.api.internal.ProgressLine;
import io.jangada.backup.BackupFile;
import io.jangada.backup.RestoreSource;
import io.jangada.backup.archive.RestorePoint;
import io.jangada.backup.etcdfile.EtcdSnapshotFile;
import io.jangada.backup.etcdfile.EtcdSnapshotFile.HashCheck;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.offline.BackupRestorer;
import io.jangada.kv.History;
import io.jangada.node.ClusterVersion;
import io.jangada.server.cli.ToolArguments.Option;
import io.jangada.server.config.DataLocation;
import io.jangada.server.config.InitialCluster;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ScratchDirectory;
import io.jangada.server.datadir.ServerRestore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** {@code jangada snapshot restore FILE}. */
@SuppressWarnings("SystemOut")
final class RestoreCommand {
    private static final Option FROM =
            Option.of(
                    "--from",
                    "TARGET",
                    "Restore from a continuous backup instead of a file: the directory or"
                            + " s3://BUCKET/PREFIX of --backup-to, or one timeline in it.");
    private static final Option TO_TIME =
            Option.of("--to-time", "TIME", RestorePointOptions.TIME_DESCRIPTION);
    private static final Option TO_REVISION =
            Option.of("--to-revision", "N", RestorePointOptions.REVISION_DESCRIPTION);
    private static final Option NAME =
            Option.of("--name", "NAME", "Name of this member (default: default).");
    private static final Option DATA_DIR =
            Option.of(
                    "--data-dir",
                    "DIR",
                    "Data directory to create; must be empty or absent (default: NAME.jangada).");
    private static final Option WAL_DIR = Option.of("--wal-dir", "DIR", "");
    private static final Option CLUSTER =
            Option.of(
                    "--initial-cluster",
                    "LIST",
                    "All members of the new cluster, as name=URL,name=URL (default:"
                            + " default=http://localhost:2380).");
    private static final Option TOKEN =
            Option.of(
                    "--initial-cluster-token",
                    "TEXT",
                    "Cluster token of the new cluster (default: etcd-cluster).");
    private static final Option PEER_URLS =
            Option.of(
                    "--initial-advertise-peer-urls",
                    "URLS",
                    "Peer URLs of this member (default: http://localhost:2380).");
    private static final Option SKIP_HASH_CHECK =
            Option.of(
                    "--skip-hash-check",
                    "",
                    "Do not verify the SHA-256 at the end of the file. The other checksums are"
                            + " still verified. Required for etcd's member/snap/db.");
    private static final Option BUMP_REVISION =
            Option.of(
                    "--bump-revision",
                    "N",
                    "Increase the revision by exactly N, as etcd does, in place of the jump"
                            + " (default: 0).");
    private static final Option MARK_COMPACTED =
            Option.of(
                    "--mark-compacted",
                    "",
                    "Compact the history at the bumped revision. Required if --bump-revision is"
                            + " above 0, and not allowed otherwise.");
    private static final Option KEEP_REVISIONS =
            Option.of(
                    "--keep-revisions",
                    "",
                    "Continue at the backup's revision instead of jumping. For tests and forensics:"
                            + " a client that has seen later revisions is misled.");
    private static final Option CLUSTER_VERSION =
            Option.of(
                    "--max-cluster-version",
                    "N",
                    "Cluster version at which the new cluster starts (default: "
                            + ClusterVersion.LATEST
                            + ").");

    /** A restore prints no table, and has no database file to map into memory. */
    private static final Option IGNORED =
            new Option("VALUE", "", List.of("-w", "--write-out", "--initial-memory-map-size"));

    private static final List<Option> OPTIONS =
            List.of(
                    SnapshotCommand.KEY_FILE,
                    FROM,
                    TO_TIME,
                    TO_REVISION,
                    NAME,
                    DATA_DIR,
                    WAL_DIR,
                    CLUSTER,
                    TOKEN,
                    PEER_URLS,
                    SKIP_HASH_CHECK,
                    BUMP_REVISION,
                    MARK_COMPACTED,
                    KEEP_REVISIONS,
                    CLUSTER_VERSION,
                    IGNORED,
                    SnapshotCommand.HELP,
                    SnapshotCommand.CONNECTION_FLAGS,
                    SnapshotCommand.CONNECTION_SWITCHES);

    private static final String DESCRIPTION =
            "Creates the data directory of one member of a new cluster from a backup.%nRun it once"
                    + " for each member, with the same file and the same --initial-cluster.";

    private static final String EXAMPLES =
            """
              jangada snapshot restore backup.db --data-dir new.jangada
              jangada snapshot restore --from /mnt/backups --to-time 2030-01-31T12:00:00Z
              jangada snapshot restore backup.db --name a --data-dir a.jangada \\
                --initial-cluster a=http://10.0.0.1:2380,b=http://10.0.0.2:2380 \\
                --initial-advertise-peer-urls http://10.0.0.1:2380\
            """;

    private final ToolArguments arguments;
    private final BackupKeyOption keys;
    private final RestorePointOptions moment;
    private final @Nullable String from;
    private final boolean keepRevisions;
    private final int clusterVersion;

    RestoreCommand(List<String> words) throws StartupException {
        arguments = new ToolArguments(OPTIONS, words);
        keys = new BackupKeyOption(arguments.text(SnapshotCommand.KEY_FILE, ""));
        moment = new RestorePointOptions(arguments.text(TO_TIME), arguments.text(TO_REVISION));
        from = arguments.text(FROM);
        keepRevisions = arguments.isOn(KEEP_REVISIONS);
        clusterVersion = parseClusterVersion(arguments.text(CLUSTER_VERSION));
    }

    private static int parseClusterVersion(@Nullable String text) throws StartupException {
        int version = -1;
        try {
            version = text == null ? ClusterVersion.LATEST : Integer.parseInt(text);
        } catch (NumberFormatException _) {
            // Reported below.
        }
        if (version < ServerFlags.CLUSTER_VERSION_MIN || version > ClusterVersion.LATEST) {
            throw new StartupException(
                    "--max-cluster-version must be from %d to %d, was %s"
                            .formatted(
                                    ServerFlags.CLUSTER_VERSION_MIN, ClusterVersion.LATEST, text));
        }
        return version;
    }

    void run() throws StartupException {
        if (arguments.isOn(SnapshotCommand.HELP)) {
            ToolHelp.print(
                    "snapshot restore", DESCRIPTION, SnapshotCommand.FILE, OPTIONS, EXAMPLES);
            return;
        }
        Path file = from == null ? SnapshotCommand.file(arguments, "restore") : null;
        if (from != null && !arguments.operands().isEmpty()) {
            throw new StartupException("give either a backup file or --from, not both");
        }
        if (from == null && moment.isSet()) {
            throw new StartupException("--to-time and --to-revision need --from");
        }
        long revisionBump = parseRevisionBump();
        if (!arguments.text(WAL_DIR, "").isEmpty()) {
            throw new StartupException(
                    "--wal-dir is not supported; remove it, since the write-ahead log is always"
                            + " in the data directory");
        }
        String dataDir = arguments.text(DATA_DIR);
        if (dataDir != null && dataDir.isEmpty()) {
            throw new StartupException("--data-dir is empty; give it a value or remove it");
        }
        String name = arguments.text(NAME, "");
        String member = name.isEmpty() ? "default" : name;
        Path directory =
                DataLocation.path(
                        "data-dir", dataDir == null ? member + DataLocation.SUFFIX : dataDir);
        InitialCluster members = members(member);
        ServerRestore.checkEmpty(directory);
        BackupKeyOption.FileAction restore =
                backup -> restoreFile(backup, directory, members, member, revisionBump);
        boolean existed = Files.exists(directory, LinkOption.NOFOLLOW_LINKS);
        try {
            if (file != null) {
                keys.withPlaintext(file, () -> createScratch(directory), restore);
            } else {
                replay(Objects.requireNonNull(from), directory, restore);
            }
        } finally {
            if (!existed) {
                directory.toFile().delete(); // It is empty only after a refusal.
            }
        }
    }

    /** The data directory's disk is known to be large, and may hold plaintext. */
    private static ScratchDirectory createScratch(Path directory) throws IOException {
        return ScratchDirectory.at(directory.toAbsolutePath().resolve(ServerRestore.REPLAY_FOLDER));
    }

    /** Turns the moment into a backup file. */
    private void replay(String location, Path directory, BackupKeyOption.FileAction restore)
            throws StartupException {
        RestorePoint point = moment.point();
        try (BackupLocation backup = new BackupLocation(location, keys.read());
                ScratchDirectory scratch = createScratch(directory)) {
            Path file = scratch.resolve("continuous-backup.db");
            backup.export(point, scratch, file);
            restore.run(file);
        } catch (IOException failed) {
            throw new StartupException("cannot create data directory " + directory, failed);
        }
    }

    private void restoreFile(
            Path file, Path directory, InitialCluster members, String member, long revisionBump)
            throws StartupException {
        RestoreSpaceCheck space = RestoreSpaceCheck.of(directory);
        if (revisionBump == 0) {
            space.require(BackupFile.statedSnapshotBytes(file));
        }
        HashCheck hashCheck =
                arguments.isOn(SKIP_HASH_CHECK) ? HashCheck.SKIPPED : HashCheck.REQUIRED;
        // The data disk is the one that is known to be large, and not to be memory.
        Path temporary = BackupRestorer.nearestExisting(directory);
        try (RestoreSource backup = SnapshotCommand.read(file, hashCheck, temporary)) {
            restore(
                    new ServerRestore(
                            directory,
                            members,
                            member,
                            backup,
                            revisionBump,
                            clusterVersion,
                            cause(backup),
                            keepRevisions),
                    space);
        }
    }

    private History.Cause cause(RestoreSource backup) {
        if (from != null) {
            return History.Cause.RESTORED_TO_MOMENT;
        }
        return backup instanceof EtcdSnapshotFile etcd && etcd.isFromEtcd()
                ? History.Cause.IMPORTED
                : History.Cause.RESTORED;
    }

    private static void restore(ServerRestore restore, RestoreSpaceCheck space)
            throws StartupException {
        RestoreSource backup = restore.backup();
        Path directory = restore.directory();
        long revision = revision(restore);
        restore.checkClusterVersion();
        space.require(restore);
        RestoreReport report = new RestoreReport(restore);
        report.warnings(ServerConfig.DEFAULT_QUOTA_BYTES, space)
                .forEach(warning -> System.err.println("jangada: warning: " + warning));
        ClusterRecord bootstrap;
        try (ProgressLine progress = ProgressLine.onStderr()) {
            bootstrap = restore.run(progress.percentage("restoring " + directory, backup.bytes()));
        }
        System.out.printf(
                "Restored %d keys at revision %d to %s%n", backup.keys(), revision, directory);
        report.details().forEach(System.out::println);
        if (restore.jumps()) {
            System.out.println("The revision jumps at the first start, so that none is used twice");
        }
        System.out.printf(
                "Member %s of the new cluster %x: start it with the flags that it was restored"
                        + " with%n",
                bootstrap.memberId(), bootstrap.clusterId());
    }

    /** A restore connects to nothing, so https URLs need no certificates here. */
    private InitialCluster members(String member) throws StartupException {
        String peerUrls = arguments.text(PEER_URLS, "");
        String token = arguments.text(TOKEN, "");
        String cluster = arguments.text(CLUSTER, "default=http://localhost:2380");
        String urls = peerUrls.isEmpty() ? "http://localhost:2380" : peerUrls;
        List<MemberUrl> own = MemberUrl.parseList("initial-advertise-peer-urls", urls);
        String seed = token.isEmpty() ? "etcd-cluster" : token;
        InitialCluster members =
                cluster.isEmpty()
                        ? new InitialCluster(new TreeMap<>(Map.of(member, own)), seed)
                        : InitialCluster.parse("initial-cluster", cluster, seed);
        members.requireMember(member, members.canonicalUrls(member, own));
        return members;
    }

    private static long revision(ServerRestore restore) throws StartupException {
        try {
            return restore.revision();
        } catch (IllegalArgumentException tooLarge) {
            throw new StartupException("--bump-revision: " + tooLarge.getMessage());
        }
    }

    private long parseRevisionBump() throws StartupException {
        String bumpRevision = arguments.text(BUMP_REVISION, "0");
        long revisionBump = -1;
        try {
            revisionBump = Long.parseLong(bumpRevision);
        } catch (NumberFormatException notANumber) {
            // Reported below.
        }
        if (revisionBump < 0) {
            throw new StartupException(
                    "--bump-revision must be a non-negative integer, was \"" + bumpRevision + "\"");
        }
        if (revisionBump > 0 != arguments.isOn(MARK_COMPACTED)) {
            throw new StartupException("--mark-compacted required if --revision-bump > 0");
        }
        if (revisionBump > 0 && keepRevisions) {
            throw new StartupException("give either --bump-revision or --keep-revisions, not both");
        }
        return revisionBump;
    }
}

package io.jangada.server.cli;

import io.jangada.api.internal.ByteSize;
import io.jangada.api.internal.ProgressLine;
import io.jangada.backup.BackupFile;
import io.jangada.backup.RestoreSource;
import io.jangada.backup.archive.RestorePoint;
import io.jangada.backup.bbolt.BboltReader;
import io.jangada.backup.etcdfile.EtcdSnapshotFile;
import io.jangada.backup.etcdfile.EtcdSnapshotFile.HashCheck;
import io.jangada.embedded.internal.host.ClusterRecord;
import io.jangada.embedded.internal.offline.BackupRestorer;
import io.jangada.kv.History;
import io.jangada.node.ClusterVersion;
import io.jangada.server.config.DataLocation;
import io.jangada.server.config.InitialCluster;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ScratchDirectory;
import io.jangada.server.datadir.ServerRestore;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;

/**
 * {@code jangada snapshot status|restore FILE}: the backup commands that need no running cluster.
 * {@code snapshot save} belongs to the client.
 */
@Command(
        name = "snapshot",
        description = "Inspects a backup file, or restores a data directory from it.",
        subcommands = {SnapshotCommand.StatusCommand.class, SnapshotCommand.RestoreCommand.class},
        mixinStandardHelpOptions = true)
@SuppressWarnings("SystemOut")
public final class SnapshotCommand implements Callable<Integer> {
    @Override
    public Integer call() throws StartupException {
        throw new StartupException("snapshot needs a subcommand: save, status or restore");
    }

    /** The file argument of both subcommands. Its error messages are etcdutl's. */
    static final class BackupFileArgument {
        @Parameters(
                arity = "0..*",
                paramLabel = "FILE",
                description =
                        "File written by \"snapshot save\" from Jangada, or from etcd 3.4 to 3.6.")
        private List<String> arguments = new ArrayList<>();

        /** etcdctl takes its connection flags with every command, and scripts pass them. */
        @Option(
                names = {
                    "--endpoints",
                    "--cacert",
                    "--cert",
                    "--key",
                    "--user",
                    "--password",
                    "--command-timeout",
                    "--dial-timeout",
                    "--keepalive-time",
                    "--keepalive-timeout",
                    "--max-request-bytes",
                    "--max-recv-bytes"
                },
                hidden = true)
        @SuppressWarnings("UnusedVariable")
        private String ignoredValue = "";

        @Option(
                names = {
                    "--insecure-transport",
                    "--insecure-skip-tls-verify",
                    "--insecure-discovery",
                    "--hex",
                    "--debug"
                },
                hidden = true)
        @SuppressWarnings("UnusedVariable")
        private boolean ignoredSwitch;

        private void rejectUnknownFlags() throws StartupException {
            for (String argument : arguments) {
                if (argument.startsWith("-")) {
                    throw new StartupException("unknown flag: " + argument.split("=", 2)[0]);
                }
            }
        }

        void requireNone() throws StartupException {
            rejectUnknownFlags();
            if (!arguments.isEmpty()) {
                throw new StartupException("give either a backup file or --from, not both");
            }
        }

        Path file(String command) throws StartupException {
            rejectUnknownFlags();
            if (arguments.size() != 1) {
                throw new StartupException(
                        "snapshot " + command + " requires exactly one argument");
            }
            return Path.of(arguments.getFirst());
        }
    }

    /**
     * Reads a file in either format, which its first bytes tell apart. The caller must close it.
     *
     * @param temporaryDirectory where the keys of a large file in etcd's format are sorted
     */
    static RestoreSource read(Path file, HashCheck hashCheck, Path temporaryDirectory)
            throws StartupException {
        try (ProgressLine progress = ProgressLine.onStderr()) {
            LongConsumer onProgress = progress.percentage("checking " + file, Files.size(file));
            return !BackupFile.hasMagicNumber(file) && BboltReader.isBbolt(file)
                    ? EtcdSnapshotFile.read(file, hashCheck, temporaryDirectory, onProgress)
                    : BackupFile.read(file, hashCheck != HashCheck.SKIPPED, onProgress);
        } catch (OutOfMemoryError _) {
            throw new StartupException(
                    ("%s: its leases, users or largest record do not fit into a heap of %s; enlarge"
                                    + " the heap, for example with JANGADA_JAVA_OPTS=-Xmx2g")
                            .formatted(file, ByteSize.format(Runtime.getRuntime().maxMemory())));
        } catch (AccessDeniedException _) {
            throw new StartupException(file + ": permission denied");
        } catch (NoSuchFileException missing) {
            throw new StartupException(file + ": no such file" + adviceForMissing(file));
        } catch (IOException refused) {
            throw new StartupException(String.valueOf(refused.getMessage()));
        }
    }

    /** etcd's runbooks take {@code member/snap/db} of a stopped member as a backup. */
    private static String adviceForMissing(Path file) {
        return file.endsWith("snap/db") && Files.exists(file.resolve("../../identity").normalize())
                ? "; a Jangada member has no single database file: start it, which needs no quorum,"
                        + " and run \"jangada snapshot save FILE\" against it"
                : "";
    }

    /** {@code TMPDIR} or the JVM's temporary directory; {@code fallback} if that is read-only. */
    static Path temporaryDirectory(Path fallback) {
        String variable = System.getenv().getOrDefault("TMPDIR", "");
        Path usual = Path.of(variable.isEmpty() ? System.getProperty("java.io.tmpdir") : variable);
        return Files.isWritable(usual) ? usual : fallback;
    }

    /** {@code jangada snapshot status FILE}. */
    @Command(
            name = "status",
            description = {
                "Verifies a backup file and prints a summary of it:",
                "hash, revision, total keys, total size, version."
            },
            footer = {"", "Examples:", "  jangada snapshot status backup.db -w table"},
            sortOptions = false,
            mixinStandardHelpOptions = true)
    static final class StatusCommand implements Callable<Integer> {
        @Mixin private BackupFileArgument argument = new BackupFileArgument();
        @Mixin private BackupKeyOption keys = new BackupKeyOption();

        @Option(
                names = {"-w", "--write-out"},
                paramLabel = "FORMAT",
                description = "Output format: simple, json, table or fields (default: simple).")
        private String format = "simple";

        @Override
        public Integer call() throws StartupException {
            Path file = argument.file("status");
            if (!BackupStatusFormatter.FORMATS.contains(format)) {
                throw new StartupException("unsupported output format");
            }
            Path temporary = temporaryDirectory(BackupRestorer.nearestExisting(file));
            keys.withPlaintext(
                    file,
                    () -> ScratchDirectory.in(temporary),
                    plain -> {
                        try (RestoreSource backup = read(plain, HashCheck.IF_PRESENT, temporary)) {
                            System.out.print(BackupStatusFormatter.format(backup.status(), format));
                        }
                    });
            return 0;
        }
    }

    /** {@code jangada snapshot restore FILE}. */
    @Command(
            name = "restore",
            description = {
                "Creates the data directory of one member of a new cluster from a backup.",
                "Run it once for each member, with the same file and the same --initial-cluster."
            },
            footer = {
                "",
                "Examples:",
                "  jangada snapshot restore backup.db --data-dir new.jangada",
                "  jangada snapshot restore --from /mnt/backups --to-time 2030-01-31T12:00:00Z",
                "  jangada snapshot restore backup.db --name a --data-dir a.jangada \\",
                "    --initial-cluster a=http://10.0.0.1:2380,b=http://10.0.0.2:2380 \\",
                "    --initial-advertise-peer-urls http://10.0.0.1:2380"
            },
            sortOptions = false,
            mixinStandardHelpOptions = true)
    static final class RestoreCommand implements Callable<Integer> {
        @Mixin private BackupFileArgument argument = new BackupFileArgument();
        @Mixin private BackupKeyOption keys = new BackupKeyOption();

        @Option(
                names = "--from",
                paramLabel = "TARGET",
                description =
                        "Restore from a continuous backup instead of a file: the directory or"
                                + " s3://BUCKET/PREFIX of --backup-to, or one timeline in it.")
        private @Nullable String from;

        @Mixin private RestorePointOptions moment = new RestorePointOptions();

        /** A restore prints no table, and has no database file to map into memory. */
        @Option(
                names = {"-w", "--write-out", "--initial-memory-map-size"},
                hidden = true)
        @SuppressWarnings("UnusedVariable")
        private String ignored = "";

        @Option(
                names = "--name",
                paramLabel = "NAME",
                description = "Name of this member (default: default).")
        private String name = "default";

        @Option(
                names = "--data-dir",
                paramLabel = "DIR",
                description =
                        "Data directory to create; must be empty or absent (default:"
                                + " NAME.jangada).")
        private @Nullable String dataDir;

        @Option(names = "--wal-dir", hidden = true)
        private String walDir = "";

        @Option(
                names = "--initial-cluster",
                paramLabel = "LIST",
                description =
                        "All members of the new cluster, as name=URL,name=URL (default:"
                                + " default=http://localhost:2380).")
        private String cluster = "default=http://localhost:2380";

        @Option(
                names = "--initial-cluster-token",
                paramLabel = "TEXT",
                description = "Cluster token of the new cluster (default: etcd-cluster).")
        private String token = "etcd-cluster";

        @Option(
                names = "--initial-advertise-peer-urls",
                paramLabel = "URLS",
                description = "Peer URLs of this member (default: http://localhost:2380).")
        private String peerUrls = "http://localhost:2380";

        @Option(
                names = "--skip-hash-check",
                description =
                        "Do not verify the SHA-256 at the end of the file. The other checksums are"
                                + " still verified. Required for etcd's member/snap/db.")
        private boolean skipHashCheck;

        @Option(
                names = "--bump-revision",
                paramLabel = "N",
                description =
                        "Increase the revision by exactly N, as etcd does, in place of the jump"
                                + " (default: 0).")
        private String bumpRevision = "0";

        @Option(
                names = "--mark-compacted",
                description = {
                    "Compact the history at the bumped revision.",
                    "Required if --bump-revision is above 0, and not allowed otherwise."
                })
        private boolean markCompacted;

        @Option(
                names = "--keep-revisions",
                description =
                        "Continue at the backup's revision instead of jumping. For tests and"
                                + " forensics: a client that has seen later revisions is misled.")
        private boolean keepRevisions;

        @Option(
                names = "--max-cluster-version",
                paramLabel = "N",
                description =
                        "Cluster version at which the new cluster starts (default: "
                                + ClusterVersion.LATEST
                                + ").")
        private int clusterVersion = ClusterVersion.LATEST;

        @Override
        public Integer call() throws StartupException {
            Path file = from == null ? argument.file("restore") : null;
            if (from != null) {
                argument.requireNone();
            } else if (moment.isSet()) {
                throw new StartupException("--to-time and --to-revision need --from");
            }
            long revisionBump = parseRevisionBump();
            if (clusterVersion < ServerFlags.CLUSTER_VERSION_MIN
                    || clusterVersion > ClusterVersion.LATEST) {
                throw new StartupException(
                        "--max-cluster-version must be from %d to %d, was %d"
                                .formatted(
                                        ServerFlags.CLUSTER_VERSION_MIN,
                                        ClusterVersion.LATEST,
                                        clusterVersion));
            }
            if (!walDir.isEmpty()) {
                throw new StartupException(
                        "--wal-dir is not supported; remove it, since the write-ahead log is always"
                                + " in the data directory");
            }
            if (dataDir != null && dataDir.isEmpty()) {
                throw new StartupException("--data-dir is empty; give it a value or remove it");
            }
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
            return 0;
        }

        /** The data directory's disk is known to be large, and may hold plaintext. */
        private static ScratchDirectory createScratch(Path directory) throws IOException {
            return ScratchDirectory.at(
                    directory.toAbsolutePath().resolve(ServerRestore.REPLAY_FOLDER));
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
            HashCheck hashCheck = skipHashCheck ? HashCheck.SKIPPED : HashCheck.REQUIRED;
            // The data disk is the one that is known to be large, and not to be memory.
            Path temporary = BackupRestorer.nearestExisting(directory);
            try (RestoreSource backup = read(file, hashCheck, temporary)) {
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
                bootstrap =
                        restore.run(progress.percentage("restoring " + directory, backup.bytes()));
            }
            System.out.printf(
                    "Restored %d keys at revision %d to %s%n", backup.keys(), revision, directory);
            report.details().forEach(System.out::println);
            if (restore.jumps()) {
                System.out.println(
                        "The revision jumps at the first start, so that none is used twice");
            }
            System.out.printf(
                    "Member %s of the new cluster %x: start it with the flags that it was restored"
                            + " with%n",
                    bootstrap.memberId(), bootstrap.clusterId());
        }

        /** A restore connects to nothing, so https URLs need no certificates here. */
        private InitialCluster members(String member) throws StartupException {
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
            long revisionBump = -1;
            try {
                revisionBump = Long.parseLong(bumpRevision);
            } catch (NumberFormatException notANumber) {
                // Reported below.
            }
            if (revisionBump < 0) {
                throw new StartupException(
                        "--bump-revision must be a non-negative integer, was \""
                                + bumpRevision
                                + "\"");
            }
            if (revisionBump > 0 != markCompacted) {
                throw new StartupException("--mark-compacted required if --revision-bump > 0");
            }
            if (revisionBump > 0 && keepRevisions) {
                throw new StartupException(
                        "give either --bump-revision or --keep-revisions, not both");
            }
            return revisionBump;
        }
    }
}

package io.jangada.server.config;

import io.jangada.backup.BackupFormat;
import io.jangada.database.consistency.CheckPolicy;
import io.jangada.database.internal.timer.AutoCompaction;
import io.jangada.frontend.memory.HeapSizing;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.kubernetes.StatefulSetConfig;
import io.jangada.node.ReadMode;
import io.jangada.node.SnapshotPolicy;
import io.jangada.server.etcd.rpc.UserRateLimiter;
import io.jangada.server.etcd.state.ClusterQuota;
import io.jangada.server.etcd.state.JwtTokens;
import io.jangada.standby.etcd.SourceSettings;

import org.jspecify.annotations.Nullable;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The validated, immutable configuration of one member.
 *
 * @param dataDir holds the write-ahead log, the vote, the snapshots and the member's identity
 * @param listenClientUrls serve gRPC, {@code /health}, {@code /version} and {@code /metrics}
 * @param advertiseClientUrls this member's client URLs in the member list
 * @param advertisePeerUrls this member's peer URLs in the member list
 * @param cluster the initial members of the cluster
 * @param existing whether the cluster already exists, so that {@code cluster} only lists peers to
 *     contact
 * @param statefulSet null unless the members follow the pods of a StatefulSet
 * @param strictReconfigCheck whether membership changes that could cost the cluster its quorum are
 *     rejected
 * @param learnersMax the maximum number of learners
 * @param leaderPriority a leader transfers leadership to an up-to-date member with a higher
 *     priority
 * @param readMode how linearizable reads are confirmed
 * @param maxClusterVersion the highest cluster version to which this member lets the cluster rise
 * @param forceNewCluster whether the member leaves its cluster and becomes a cluster of one with
 *     its data
 * @param keepRevisions whether the cluster that is forced continues without a jump
 * @param heartbeatMillis the interval between a leader's heartbeats
 * @param electionMillis election timeouts are randomized between this value and twice it
 * @param snapshots when snapshots are taken, and how much log is kept
 * @param scrubInterval the pause before each pass that reads the log or the store back; zero turns
 *     scrubbing off
 * @param consistencyChecks when this member has the members' stores compared
 * @param memoryBudgetBytes the configured {@link MemoryBudget}, or 0 if none is set
 * @param quotaBytes the quota that this member asks for; see {@link ClusterQuota}
 * @param txnOpsMax the maximum number of compares, or of operations in one branch, of a transaction
 * @param requestBytesMax the maximum size of one command in the log
 * @param security the TLS settings for clients and peers
 * @param streamsMax the maximum number of concurrent calls on one client connection
 * @param keepaliveInterval how long a client connection may be idle before the server pings it;
 *     zero disables pings
 * @param http the settings of the HTTP endpoints other than gRPC
 * @param listenMetricsUrls additional URLs that serve only metrics and health
 * @param watchProgressInterval how long a watcher that requested progress notifications is idle
 *     before it gets one
 * @param compaction the auto-compaction policy, or null to keep all history
 * @param backupFormat the format of a backup whose client asks for none
 * @param continuousBackup null if the member has no backup target
 * @param signedTokens the JWT settings, or null for simple tokens, which go through the log
 * @param tokenTtl how long an unused simple token stays valid
 * @param bcryptCost the base-2 logarithm of the number of bcrypt rounds
 * @param userRate the rate limit for each user on this member
 * @param extensiveMetrics whether {@code --metrics=extensive} was given
 * @param tracing null if tracing is off
 * @param log the level, format and outputs of the log
 * @param audit null if the member has no audit log
 * @param slowRequests when a request is logged as slow
 * @param warnings one line for each setting that was ignored or adjusted
 */
public record ServerConfig(
        String name,
        Path dataDir,
        List<MemberUrl> listenPeerUrls,
        List<MemberUrl> listenClientUrls,
        List<MemberUrl> advertisePeerUrls,
        List<MemberUrl> advertiseClientUrls,
        InitialCluster cluster,
        boolean existing,
        @Nullable StatefulSetConfig statefulSet,
        boolean strictReconfigCheck,
        int learnersMax,
        int leaderPriority,
        ReadMode readMode,
        int maxClusterVersion,
        boolean forceNewCluster,
        boolean keepRevisions,
        int heartbeatMillis,
        int electionMillis,
        SnapshotPolicy snapshots,
        Duration scrubInterval,
        CheckPolicy consistencyChecks,
        long memoryBudgetBytes,
        long quotaBytes,
        int txnOpsMax,
        int requestBytesMax,
        SecurityConfig security,
        long streamsMax,
        Duration keepaliveInterval,
        HttpConfig http,
        List<MemberUrl> listenMetricsUrls,
        Duration watchProgressInterval,
        AutoCompaction.@Nullable Policy compaction,
        BackupFormat backupFormat,
        @Nullable ContinuousBackupConfig continuousBackup,
        SourceSettings source,
        boolean followForward,
        @Nullable JwtTokens signedTokens,
        Duration tokenTtl,
        int bcryptCost,
        UserRateLimiter.Rate userRate,
        boolean extensiveMetrics,
        @Nullable TracingConfig tracing,
        LogSettings log,
        @Nullable AuditConfig audit,
        SlowRequestConfig slowRequests,
        List<String> warnings) {
    /** The same default as in etcd. */
    public static final long DEFAULT_QUOTA_BYTES = 2L << 30;

    private static final int ELECTION_PER_HEARTBEAT_MIN = 5;

    /**
     * gRPC accepts this much more than the largest command, so that a slightly oversized request
     * gets etcd's error instead of gRPC's.
     */
    private static final int REQUEST_OVERHEAD_BYTES = 512 << 10;

    /** Builds and validates the configuration that {@code flags} describe. */
    public static ServerConfig of(Flags flags, ExistingData data) throws StartupException {
        String name = flags.text(ServerFlags.NAME);
        List<MemberUrl> advertisePeers = flags.get(ServerFlags.INITIAL_ADVERTISE_PEER_URLS);
        String reads = flags.get(ServerFlags.LINEARIZABLE_READS);
        Path directory = DataLocation.dataDirectory(flags, data);
        List<MemberUrl> listenPeers = flags.get(ServerFlags.LISTEN_PEER_URLS);
        List<MemberUrl> listenClients = flags.get(ServerFlags.LISTEN_CLIENT_URLS);
        List<MemberUrl> advertiseClients = readAdvertiseClientUrls(flags);
        List<MemberUrl> metrics = flags.get(ServerFlags.LISTEN_METRICS_URLS);
        HttpConfig web = HttpConfig.of(flags);
        boolean hasMember = data.hasMember(directory);
        List<String> warnings = new ArrayList<>(flags.warnings());
        Protections.check(flags, hasMember, warnings);
        ResourceFlags resources = new ResourceFlags(flags, warnings);
        InitialCluster cluster = cluster(flags, name, advertisePeers, hasMember, warnings);
        // Check first, because a self-signed certificate is written into the directory below.
        data.checkForeignData(flags, directory, warnings);
        FilePermissionCheck.checkDataDirectory(directory, flags.get(ServerFlags.SECURE), warnings);
        long quota = resources.quotaBytes();
        int electionMillis = flags.get(ServerFlags.ELECTION_TIMEOUT, warnings).intValue();
        ServerConfig config =
                new ServerConfig(
                        name,
                        directory,
                        listenPeers,
                        listenClients,
                        cluster.canonicalUrls(name, advertisePeers),
                        advertiseClients,
                        cluster,
                        flags.get(ServerFlags.INITIAL_CLUSTER_STATE).equals("existing")
                                || data.hasMatchingMember(flags, directory, cluster, warnings),
                        StatefulSetFlags.read(flags),
                        flags.get(ServerFlags.STRICT_RECONFIG_CHECK),
                        flags.get(ServerFlags.MAX_LEARNERS, warnings).intValue(),
                        flags.get(ServerFlags.LEADER_PRIORITY, warnings).intValue(),
                        reads.equals("lease") ? ReadMode.LEASE : ReadMode.READ_INDEX,
                        flags.get(ServerFlags.MAX_CLUSTER_VERSION, warnings).intValue(),
                        flags.get(ServerFlags.FORCE_NEW_CLUSTER),
                        flags.get(ServerFlags.KEEP_REVISIONS),
                        flags.get(ServerFlags.HEARTBEAT_INTERVAL, warnings).intValue(),
                        electionMillis,
                        snapshots(flags, warnings),
                        flags.get(ServerFlags.SCRUB_INTERVAL, warnings),
                        ConsistencyCheckFlags.read(flags, electionMillis, warnings),
                        resources.memoryBudgetBytes(
                                HeapSizing.limitBytes(), HeapSizing.derivedHeapBytes() > 0),
                        quota == 0 ? DEFAULT_QUOTA_BYTES : quota,
                        flags.get(ServerFlags.MAX_TXN_OPS, warnings).intValue(),
                        resources.requestBytesMax(Runtime.getRuntime().maxMemory()),
                        SecurityConfig.of(flags, directory, warnings),
                        flags.get(ServerFlags.MAX_CONCURRENT_STREAMS, warnings),
                        flags.get(ServerFlags.GRPC_KEEPALIVE_INTERVAL, warnings),
                        web,
                        metrics,
                        flags.get(ServerFlags.WATCH_PROGRESS_NOTIFY_INTERVAL, warnings),
                        resources.compaction(),
                        backupFormat(flags),
                        ContinuousBackupConfig.of(flags, directory, warnings),
                        StandbyFlags.read(flags, warnings),
                        flags.get(ServerFlags.FOLLOW_FORWARD),
                        AuthTokenFlag.read(flags, warnings),
                        Duration.ofSeconds(flags.get(ServerFlags.AUTH_TOKEN_TTL, warnings)),
                        flags.get(ServerFlags.BCRYPT_COST, warnings).intValue(),
                        userRate(flags, warnings),
                        hasExtensiveMetrics(flags, warnings),
                        TracingConfig.of(flags, warnings),
                        LogSettings.of(flags),
                        AuditConfig.of(flags, warnings),
                        SlowRequestConfig.of(flags, warnings),
                        List.copyOf(warnings));
        config.validate(hasMember);
        return config;
    }

    /** The maximum size of one incoming gRPC message, in bytes. */
    public int receiveBytesMax() {
        return requestBytesMax + REQUEST_OVERHEAD_BYTES;
    }

    /** The number of servers that accept clients, each on its own ports. */
    public int clientServerCount() {
        return 1 + (http.urls().isEmpty() ? 0 : 1) + (listenMetricsUrls.isEmpty() ? 0 : 1);
    }

    private void validate(boolean hasMember) throws StartupException {
        if (electionMillis < ELECTION_PER_HEARTBEAT_MIN * heartbeatMillis) {
            throw new StartupException(
                    "--election-timeout "
                            + electionMillis
                            + " must be at least 5 times --heartbeat-interval "
                            + heartbeatMillis);
        }
        if (existing && hasMember) {
            return; // The data directory overrides the --initial-* flags.
        }
        cluster.requireMember(name, advertisePeerUrls);
    }

    private static BackupFormat backupFormat(Flags flags) throws StartupException {
        String name = flags.get(ServerFlags.BACKUP_FORMAT);
        return Objects.requireNonNull(BackupFormat.named(name));
    }

    private static InitialCluster cluster(
            Flags flags,
            String name,
            List<MemberUrl> advertisePeers,
            boolean hasMember,
            List<String> warnings)
            throws StartupException {
        String token = flags.text(ServerFlags.INITIAL_CLUSTER_TOKEN);
        String text = flags.text(ServerFlags.INITIAL_CLUSTER);
        // For a member with a name, etcd cannot tell the default written out from an absent flag.
        boolean isDefault =
                text.equals(ServerFlags.INITIAL_CLUSTER.defaultValue()) && !name.equals("default");
        if (flags.isSet(ServerFlags.INITIAL_CLUSTER) && !isDefault) {
            try {
                return InitialCluster.parse(ServerFlags.INITIAL_CLUSTER.name(), text, token);
            } catch (StartupException malformed) {
                if (!hasMember) {
                    throw malformed;
                }
                warnings.add(malformed.userMessage() + "; a member that has data does not need it");
            }
        }
        return new InitialCluster(new TreeMap<>(Map.of(name, advertisePeers)), token);
    }

    /** etcd takes any other value as basic. */
    private static boolean hasExtensiveMetrics(Flags flags, List<String> warnings) {
        String text = flags.text(ServerFlags.METRICS);
        boolean extensiveMetrics = text.equalsIgnoreCase("extensive");
        if (!extensiveMetrics && !text.equalsIgnoreCase("basic")) {
            warnings.add("--metrics " + text + " is neither basic nor extensive; using basic");
        }
        return extensiveMetrics;
    }

    private static List<MemberUrl> readAdvertiseClientUrls(Flags flags) throws StartupException {
        if (flags.isSet(ServerFlags.LISTEN_CLIENT_URLS)
                && !flags.isSet(ServerFlags.ADVERTISE_CLIENT_URLS)) {
            throw new StartupException(
                    "--advertise-client-urls is required when --listen-client-urls is set");
        }
        return flags.get(ServerFlags.ADVERTISE_CLIENT_URLS);
    }

    private static UserRateLimiter.Rate userRate(Flags flags, List<String> warnings)
            throws StartupException {
        return new UserRateLimiter.Rate(
                flags.get(ServerFlags.USER_REQUESTS_PER_SECOND, warnings),
                flags.get(ServerFlags.USER_BYTES_PER_SECOND, warnings));
    }

    public static Path path(String flag, String text) throws StartupException {
        try {
            return Path.of(text);
        } catch (InvalidPathException malformed) {
            throw new StartupException("--" + flag + ": " + malformed.getReason());
        }
    }

    private static SnapshotPolicy snapshots(Flags flags, List<String> warnings)
            throws StartupException {
        SnapshotPolicy defaults = SnapshotPolicy.DEFAULT;
        return new SnapshotPolicy(
                flags.get(ServerFlags.SNAPSHOT_BYTES, warnings),
                flags.get(ServerFlags.SNAPSHOT_COUNT, warnings),
                defaults.time(),
                defaults.keepBytes(),
                flags.get(ServerFlags.SNAPSHOT_CATCHUP_ENTRIES, warnings),
                defaults.bytesPerSecond(),
                defaults.fetchTimeout());
    }
}

package io.jangada.server.config;

import io.jangada.database.consistency.CheckPolicy;
import io.jangada.node.ReadMode;
import io.jangada.node.SnapshotPolicy;
import io.jangada.server.backup.BackupFormat;
import io.jangada.server.etcd.kv.AutoCompaction;
import io.jangada.server.etcd.rpc.UserRateLimiter;
import io.jangada.server.etcd.state.ClusterQuota;
import io.jangada.server.etcd.state.JwtTokens;
import io.jangada.server.memory.HeapSizing;
import io.jangada.server.memory.MemoryBudget;

import org.jspecify.annotations.Nullable;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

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
 * @param strictReconfigCheck whether membership changes that could cost the cluster its quorum are
 *     rejected
 * @param learnersMax the maximum number of learners
 * @param leaderPriority a leader transfers leadership to an up-to-date member with a higher
 *     priority
 * @param readMode how linearizable reads are confirmed
 * @param maxClusterVersion the highest cluster version to which this member lets the cluster rise
 * @param forceNewCluster whether the member leaves its cluster and becomes a cluster of one with
 *     its data
 * @param heartbeatMillis the interval between a leader's heartbeats
 * @param electionMillis election timeouts are randomized between this value and twice it
 * @param snapshots when snapshots are taken, and how much log is kept
 * @param scrubInterval the pause before each pass that reads the log or the store back; zero turns
 *     scrubbing off
 * @param consistencyChecks when this member has the members' stores compared
 * @param memoryBudgetBytes the configured {@link MemoryBudget}, or 0 if none is set
 * @param quotaBytes the quota that this member asks for; see {@link ClusterQuota}
 * @param isQuotaSet whether a flag sets that quota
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
 * @param signedTokens the JWT settings, or null for simple tokens, which go through the log
 * @param tokenTtl how long an unused simple token stays valid
 * @param bcryptCost the base-2 logarithm of the number of bcrypt rounds
 * @param userRate the rate limit for each user on this member
 * @param extensiveMetrics whether {@code --metrics=extensive} was given
 * @param log the level, format and outputs of the log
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
        boolean strictReconfigCheck,
        int learnersMax,
        int leaderPriority,
        ReadMode readMode,
        int maxClusterVersion,
        boolean forceNewCluster,
        int heartbeatMillis,
        int electionMillis,
        SnapshotPolicy snapshots,
        Duration scrubInterval,
        CheckPolicy consistencyChecks,
        long memoryBudgetBytes,
        long quotaBytes,
        boolean isQuotaSet,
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
        @Nullable JwtTokens signedTokens,
        Duration tokenTtl,
        int bcryptCost,
        UserRateLimiter.Rate userRate,
        boolean extensiveMetrics,
        LogSettings log,
        List<String> warnings) {

    /** The default of {@code --listen-client-urls} and {@code --advertise-client-urls}. */
    static final String DEFAULT_CLIENT_URL = "http://localhost:2379";

    /** The same default as in etcd. */
    public static final long DEFAULT_QUOTA_BYTES = 2L << 30;

    private static final String DEFAULT_CLUSTER = "default=http://localhost:2380";

    private static final int PRIORITY_MAX = 1000;
    private static final int ELECTION_MILLIS_MAX = 50_000;

    private static final int ELECTION_PER_HEARTBEAT_MIN = 5;

    /**
     * gRPC accepts this much more than the largest command, so that a slightly oversized request
     * gets etcd's error instead of gRPC's.
     */
    private static final int REQUEST_OVERHEAD_BYTES = 512 << 10;

    /** Builds and validates the configuration that {@code flags} describe. */
    public static ServerConfig of(Flags flags, ExistingData data) throws StartupException {
        String name = flags.text("name", "default");
        List<MemberUrl> advertisePeers =
                urls(flags, "initial-advertise-peer-urls", "http://localhost:2380");
        String reads =
                choice(flags, "linearizable-reads", "read-index", List.of("read-index", "lease"));
        Path directory = path("data-dir", flags.text("data-dir", name + ".jangada"));
        List<MemberUrl> listenPeers = urls(flags, "listen-peer-urls", "http://localhost:2380");
        List<MemberUrl> listenClients = urls(flags, "listen-client-urls", DEFAULT_CLIENT_URL);
        List<MemberUrl> advertiseClients = readAdvertiseClientUrls(flags);
        List<MemberUrl> metrics = urls(flags, "listen-metrics-urls");
        HttpConfig web = HttpConfig.of(flags);
        List<MemberUrl> more = Stream.concat(metrics.stream(), web.urls().stream()).toList();
        boolean hasMember = data.hasMember(directory);
        List<String> warnings = initialWarnings(flags, hasMember);
        NumericFlags numbers = new NumericFlags(flags, warnings);
        InitialCluster cluster = cluster(flags, name, advertisePeers, hasMember, warnings);
        // Check first, because a self-signed certificate is written into the directory below.
        data.checkForeignData(flags, directory, warnings);
        FilePermissionCheck.checkDataDirectory(directory, flags.isEnabled("secure"), warnings);
        SecurityConfig.Urls all =
                new SecurityConfig.Urls(
                        listenClients, more, advertiseClients, listenPeers, advertisePeers);
        long quota = numbers.quotaBytes();
        int electionMillis =
                (int) numbers.inRange("election-timeout", 1000, 1, ELECTION_MILLIS_MAX);
        ServerConfig config =
                new ServerConfig(
                        name,
                        directory,
                        listenPeers,
                        listenClients,
                        cluster.canonicalUrls(name, advertisePeers),
                        advertiseClients,
                        cluster,
                        existing(flags, data, directory, cluster, warnings),
                        flags.isEnabled("strict-reconfig-check", true),
                        numbers.learnersMax(),
                        (int) numbers.inRange("leader-priority", 0, 0, PRIORITY_MAX),
                        reads.equals("lease") ? ReadMode.LEASE : ReadMode.READ_INDEX,
                        numbers.maxClusterVersion(),
                        flags.isEnabled("force-new-cluster"),
                        (int) numbers.inRange("heartbeat-interval", 100, 1, ELECTION_MILLIS_MAX),
                        electionMillis,
                        snapshots(numbers),
                        numbers.scrubInterval(),
                        ConsistencyCheckFlags.read(flags, electionMillis, warnings),
                        numbers.memoryBudgetBytes(
                                HeapSizing.limitBytes(), HeapSizing.derivedHeapBytes() > 0),
                        quota == 0 ? DEFAULT_QUOTA_BYTES : quota,
                        quota != 0,
                        (int) numbers.clamped("max-txn-ops", 128, 1, Integer.MAX_VALUE),
                        numbers.requestBytesMax(Runtime.getRuntime().maxMemory()),
                        SecurityConfig.of(flags, directory, all, warnings),
                        numbers.streamsMax(),
                        numbers.keepaliveInterval(),
                        web,
                        metrics,
                        numbers.watchProgressInterval(),
                        numbers.compaction(),
                        backupFormat(flags),
                        AuthTokenFlag.read(flags, warnings),
                        numbers.tokenTtl(),
                        numbers.bcryptCost(),
                        userRate(numbers),
                        hasExtensiveMetrics(flags, warnings),
                        LogSettings.of(flags),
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
        List<MemberUrl> initial = cluster.peerUrls().get(name);
        if (initial == null) {
            throw new StartupException(
                    "--initial-cluster "
                            + cluster
                            + " does not contain this member's name, "
                            + name);
        }
        if (!initial.equals(advertisePeerUrls)) {
            throw new StartupException(
                    "--initial-cluster has "
                            + MemberUrl.join(initial)
                            + " for "
                            + name
                            + ", but --initial-advertise-peer-urls is "
                            + MemberUrl.join(advertisePeerUrls));
        }
    }

    /**
     * Whether the cluster exists: the flag says so, or the data directory holds a member with the
     * name and the token of these flags.
     */
    private static boolean existing(
            Flags flags,
            ExistingData data,
            Path directory,
            InitialCluster cluster,
            List<String> warnings)
            throws StartupException {
        String state = choice(flags, "initial-cluster-state", "new", List.of("new", "existing"));
        return state.equals("existing")
                || data.hasMatchingMember(flags, directory, cluster, warnings);
    }

    /**
     * Refuses a new member whose critical settings are not understood. A member that has data only
     * warns, so that an upgrade does not stop it.
     */
    private static List<String> initialWarnings(Flags flags, boolean hasMember)
            throws StartupException {
        if (!flags.notUnderstood().isEmpty() && !hasMember) {
            throw new StartupException(
                    flags.notUnderstood().getFirst()
                            + "; correct or remove it, since it may affect security or the location"
                            + " of data");
        }
        List<String> warnings = new ArrayList<>(flags.warnings());
        warnings.addAll(flags.notUnderstood());
        return warnings;
    }

    private static BackupFormat backupFormat(Flags flags) throws StartupException {
        String name = choice(flags, "backup-format", "auto", BackupFormat.names());
        return Objects.requireNonNull(BackupFormat.named(name));
    }

    private static InitialCluster cluster(
            Flags flags,
            String name,
            List<MemberUrl> advertisePeers,
            boolean hasMember,
            List<String> warnings)
            throws StartupException {
        String token = flags.text("initial-cluster-token", "etcd-cluster");
        String text = flags.text("initial-cluster", DEFAULT_CLUSTER);
        // For a member with a name, etcd cannot tell the default written out from an absent flag.
        boolean isDefault = text.equals(DEFAULT_CLUSTER) && !name.equals("default");
        if (flags.isSet("initial-cluster") && !isDefault) {
            try {
                return InitialCluster.parse("initial-cluster", text, token);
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
        String text = flags.text("metrics", "basic");
        boolean extensiveMetrics = text.equalsIgnoreCase("extensive");
        if (!extensiveMetrics && !text.equalsIgnoreCase("basic")) {
            warnings.add("--metrics " + text + " is neither basic nor extensive; using basic");
        }
        return extensiveMetrics;
    }

    private static List<MemberUrl> readAdvertiseClientUrls(Flags flags) throws StartupException {
        if (flags.isSet("listen-client-urls") && !flags.isSet("advertise-client-urls")) {
            throw new StartupException(
                    "--advertise-client-urls is required when --listen-client-urls is set");
        }
        return urls(flags, "advertise-client-urls", DEFAULT_CLIENT_URL);
    }

    /** Returns the URLs of the flag {@code name}, or an empty list if it is not set. */
    static List<MemberUrl> urls(Flags flags, String name) throws StartupException {
        return flags.isSet(name) ? urls(flags, name, "") : List.of();
    }

    private static UserRateLimiter.Rate userRate(NumericFlags numbers) throws StartupException {
        return new UserRateLimiter.Rate(
                numbers.inRange("user-requests-per-second", 0, 0, (1L << 32) - 1),
                numbers.inRange("user-bytes-per-second", 0, 0, Long.MAX_VALUE));
    }

    public static Path path(String flag, String text) throws StartupException {
        try {
            return Path.of(text);
        } catch (InvalidPathException malformed) {
            throw new StartupException("--" + flag + ": " + malformed.getReason());
        }
    }

    private static List<MemberUrl> urls(Flags flags, String name, String fallback)
            throws StartupException {
        List<MemberUrl> urls = MemberUrl.parseList(name, flags.text(name, fallback));
        // Templates repeat a URL when the address of the host is the loopback address.
        return name.startsWith("listen-") ? urls.stream().distinct().toList() : urls;
    }

    private static SnapshotPolicy snapshots(NumericFlags numbers) throws StartupException {
        SnapshotPolicy defaults = SnapshotPolicy.DEFAULT;
        long entries = numbers.clamped("snapshot-count", 0, 0, Long.MAX_VALUE);
        return new SnapshotPolicy(
                numbers.inRange("snapshot-bytes", defaults.bytes(), 1, Long.MAX_VALUE),
                entries == 0 ? defaults.entries() : entries,
                defaults.time(),
                defaults.keepBytes(),
                numbers.clamped(
                        "snapshot-catchup-entries", defaults.keepEntries(), 0, Long.MAX_VALUE),
                defaults.bytesPerSecond(),
                defaults.fetchTimeout());
    }

    static String choice(Flags flags, String name, String fallback, List<String> choices)
            throws StartupException {
        String text = flags.text(name, fallback).toLowerCase(Locale.ROOT);
        if (!choices.contains(text)) {
            throw new StartupException(
                    "--" + name + ": \"" + text + "\" is not one of " + String.join(", ", choices));
        }
        return text;
    }
}

package io.jangada.server.config;

import static io.jangada.server.config.FlagType.FILE;
import static io.jangada.server.config.FlagType.LISTEN_URLS;
import static io.jangada.server.config.FlagType.SWITCH;
import static io.jangada.server.config.FlagType.URLS;
import static io.jangada.server.config.FlagType.clamped;
import static io.jangada.server.config.FlagType.clampedInterval;
import static io.jangada.server.config.FlagType.defaultBelowRange;
import static io.jangada.server.config.FlagType.durationInRange;
import static io.jangada.server.config.FlagType.inRange;
import static io.jangada.server.config.FlagType.interval;
import static io.jangada.server.config.FlagType.oneOf;
import static io.jangada.server.config.FlagType.positive;
import static io.jangada.server.config.FlagType.signedCount;
import static io.jangada.server.config.FlagType.strictInterval;
import static io.jangada.server.config.FlagType.text;

import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.node.ClusterVersion;
import io.jangada.node.SnapshotPolicy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Declares each supported flag: its name, type, bounds, default and help. The command line, the
 * {@code ETCD_*} variables, the keys of the configuration file, {@code server --help} and
 * docs/reference/configuration.md all follow from these declarations.
 */
public final class ServerFlags {
    private static final String CLIENT_URL = "http://localhost:2379";
    private static final String PEER_URL = "http://localhost:2380";

    /** The largest stream limit that HTTP/2 can announce. */
    private static final long STREAMS_MAX = (1L << 32) - 1;

    /** A larger request could hardly reach all members within the request timeout. */
    private static final int REQUEST_BYTES_MAX = 64 << 20;

    /** gRPC raises a shorter interval to this in etcd, too. */
    private static final Duration KEEPALIVE_MIN = Duration.ofSeconds(1);

    static final Duration INTERVAL_MIN = Duration.ofMillis(100);
    private static final Duration INTERVAL_MAX = Duration.ofDays(365);

    private static final Group MEMBER = new Group("Member");
    private static final Group CLUSTER = new Group("Cluster");
    private static final Group LIMITS = new Group("Storage and limits");
    private static final Group BACKUP = new Group("Continuous backup");
    private static final Group STANDBY = new Group("Standby");
    private static final Group HTTP = new Group("HTTP");
    private static final Group AUTH = new Group("Authentication");
    private static final Group TLS = new Group("Client TLS");
    private static final Group PEER_TLS = new Group("Peer TLS");
    private static final Group MONITORING = new Group("Logging and metrics");
    private static final Group TRACING = new Group("Tracing");

    /** The sections of the help, in order. */
    public static final List<Group> GROUPS =
            List.of(
                    MEMBER,
                    CLUSTER,
                    LIMITS,
                    BACKUP,
                    STANDBY,
                    HTTP,
                    AUTH,
                    TLS,
                    PEER_TLS,
                    MONITORING,
                    TRACING);

    public static final Flag<String> CONFIG_FILE =
            MEMBER.flag("config-file", FILE)
                    .help(
                            "Also read settings from this YAML file. A flag or variable that"
                                    + " contradicts it is refused.");
    public static final Flag<String> NAME =
            MEMBER.flag("name", text("NAME"), "default")
                    .help(
                            "Name of this member, as it appears in --initial-cluster and in the"
                                    + " member list.");
    public static final Flag<String> DATA_DIR =
            MEMBER.flag("data-dir", text("DIR"))
                    .shownAs("NAME.jangada")
                    .help(
                            "Directory for the write-ahead log, the snapshots and the member's"
                                    + " identity. It is created if it does not exist.");
    public static final Flag<List<MemberUrl>> LISTEN_CLIENT_URLS =
            MEMBER.flag("listen-client-urls", LISTEN_URLS, CLIENT_URL)
                    .help("URLs to listen on for clients. Requires --advertise-client-urls.");
    public static final Flag<List<MemberUrl>> ADVERTISE_CLIENT_URLS =
            MEMBER.flag("advertise-client-urls", URLS, CLIENT_URL)
                    .help("Client URLs of this member to publish in the member list.");
    public static final Flag<List<MemberUrl>> LISTEN_PEER_URLS =
            MEMBER.flag("listen-peer-urls", LISTEN_URLS, PEER_URL)
                    .help(
                            "URLs to listen on for the other members. Either all or none of them"
                                    + " use TLS.");
    public static final Flag<List<MemberUrl>> INITIAL_ADVERTISE_PEER_URLS =
            MEMBER.flag("initial-advertise-peer-urls", URLS, PEER_URL)
                    .help(
                            "URLs at which the other members connect to this one. Must match its"
                                    + " entry in --initial-cluster.");
    public static final Flag<String> INITIAL_CLUSTER =
            CLUSTER.flag("initial-cluster", text("LIST"), "default=" + PEER_URL)
                    .shownAs("this member alone")
                    .help(
                            "Members of the cluster at this member's first start, as"
                                + " name=URL,name=URL. The same flags give the same IDs as in etcd."
                                + " A restart needs none of the --initial-* flags.");
    public static final Flag<String> INITIAL_CLUSTER_STATE =
            CLUSTER.flag("initial-cluster-state", oneOf("new", "existing"), "new")
                    .help(
                            "Whether the first start bootstraps a new cluster, or joins an existing"
                                    + " one after \"member add\".");
    public static final Flag<String> INITIAL_CLUSTER_TOKEN =
            CLUSTER.flag("initial-cluster-token", text("TEXT"), "etcd-cluster")
                    .help(
                            "Text from which the cluster and member IDs are derived. Give each"
                                    + " cluster its own.");
    public static final Flag<String> KUBERNETES_STATEFULSET =
            CLUSTER.flag("kubernetes-statefulset", text("NAMESPACE/NAME"))
                    .help(
                            "Keep the members equal to the pods of this StatefulSet, and replace"
                                    + " one that has lost its data. The Helm chart sets it. Not in"
                                    + " etcd.");
    public static final Flag<String> KUBERNETES_CREDENTIALS =
            CLUSTER.flag(
                            "kubernetes-credentials",
                            text("DIR"),
                            "/var/run/secrets/kubernetes.io/serviceaccount")
                    .help(
                            "Directory with the files token and ca.crt for the Kubernetes API. Not"
                                    + " in etcd.");
    public static final Flag<Boolean> STRICT_RECONFIG_CHECK =
            CLUSTER.flag("strict-reconfig-check", SWITCH, true)
                    .help("Reject membership changes that could cost the cluster its quorum.");
    public static final Flag<Long> MAX_LEARNERS =
            CLUSTER.flag("max-learners", signedCount(Integer.MAX_VALUE), 1)
                    .help("Maximum number of learners (non-voting members) in the cluster.");
    public static final Flag<Long> LEADER_PRIORITY =
            CLUSTER.flag("leader-priority", inRange("N", 0, 1000), 0)
                    .help(
                            "Priority of this member for leadership, from 0 to 1000. A leader"
                                + " transfers leadership to a member with a higher priority that"
                                + " has kept up for ten seconds. Not in etcd.");
    public static final Flag<String> LINEARIZABLE_READS =
            CLUSTER.flag("linearizable-reads", oneOf("read-index", "lease"), "read-index")
                    .help(
                            "How the leader confirms a linearizable read: with a heartbeat round"
                                + " (read-index), or with a leader lease. A lease is faster, but"
                                + " relies on bounded clock drift and on the same"
                                + " --election-timeout on all members. Not in etcd.");

    public static final Flag<Long> MAX_CLUSTER_VERSION =
            CLUSTER.flag(
                            "max-cluster-version",
                            new FlagType<>("N", ServerFlags::parseMaxClusterVersion),
                            ClusterVersion.LATEST)
                    .help(
                            "Keep the cluster version from rising above this, so that the members"
                                + " can go back to an older release. It cannot lower a version that"
                                + " has risen. Not in etcd.");
    public static final Flag<Boolean> FORCE_NEW_CLUSTER =
            CLUSTER.flag("force-new-cluster", SWITCH, false)
                    .help(
                            "Turn this member and its data into a new single-member cluster with a"
                                + " new cluster ID. Use it only when the quorum is lost for good.");
    public static final Flag<Boolean> KEEP_REVISIONS =
            CLUSTER.flag("keep-revisions", SWITCH, false)
                    .help(
                            "With --force-new-cluster, continue at the next revision instead of"
                                + " jumping. For tests and forensics: a client that has seen later"
                                + " revisions is misled. Not in etcd.");
    public static final Flag<Long> HEARTBEAT_INTERVAL =
            CLUSTER.flag("heartbeat-interval", inRange("MS", 1, 50_000), 100)
                    .help("Interval between the leader's heartbeats, in milliseconds.");
    public static final Flag<Long> ELECTION_TIMEOUT =
            CLUSTER.flag("election-timeout", inRange("MS", 1, 50_000), 1000)
                    .help(
                            "Time without a heartbeat after which a follower starts an election, in"
                                + " milliseconds. It is randomized up to twice this value. Must be"
                                + " at least 5 times --heartbeat-interval, and at most 50000.");
    public static final Flag<Long> SNAPSHOT_COUNT =
            LIMITS.flag(
                            "snapshot-count",
                            clamped("COUNT", 0, Long.MAX_VALUE).defaultAt(0L),
                            SnapshotPolicy.DEFAULT.entries())
                    .help("Take a snapshot after this many log entries.");
    public static final Flag<Long> SNAPSHOT_BYTES =
            LIMITS.flag(
                            "snapshot-bytes",
                            inRange("BYTES", 1, Long.MAX_VALUE),
                            SnapshotPolicy.DEFAULT.bytes())
                    .shownAs("%s, which is 256 MiB")
                    .help(
                            "Take a snapshot after this many bytes of log, even if --snapshot-count"
                                + " is not reached. A member takes one after 32 MiB at the latest,"
                                + " also by default. Not in etcd.");
    public static final Flag<Long> SNAPSHOT_CATCHUP_ENTRIES =
            LIMITS.flag(
                            "snapshot-catchup-entries",
                            clamped("COUNT", 0, Long.MAX_VALUE),
                            SnapshotPolicy.DEFAULT.keepEntries())
                    .help(
                            "Maximum number of log entries to keep after a snapshot, so that slow"
                                + " followers can catch up without one. At most 32 MiB are kept.");
    public static final Flag<Duration> SCRUB_INTERVAL =
            LIMITS.flag("scrub-interval", strictInterval(INTERVAL_MIN, INTERVAL_MAX), "10m")
                    .help(
                            "Pause before each pass that reads the log or the store back from disk,"
                                + " to find damage while other members can repair it; 0 turns that"
                                + " off. Not in etcd.");
    public static final Flag<Duration> CORRUPT_CHECK_TIME =
            LIMITS.flag("corrupt-check-time", clampedInterval(INTERVAL_MIN, INTERVAL_MAX), "1h")
                    .help(
                            "Time between two comparisons of the members' stores while this member"
                                    + " leads; 0 turns them off. In etcd they are off by default.");
    public static final Flag<Boolean> INITIAL_CORRUPT_CHECK =
            LIMITS.flag("initial-corrupt-check", SWITCH, false)
                    .help(
                            "After a start, serve no clients until the members have compared their"
                                    + " stores.");
    public static final Flag<Boolean> COMPACT_HASH_CHECK_ENABLED =
            LIMITS.flag("compact-hash-check-enabled", SWITCH, false)
                    .help(
                            "Also compare the members' stores after a compaction, while this member"
                                    + " leads.");
    public static final Flag<Duration> COMPACT_HASH_CHECK_TIME =
            LIMITS.flag(
                            "compact-hash-check-time",
                            clampedInterval(INTERVAL_MIN, INTERVAL_MAX),
                            "1m")
                    .help("Least time between two comparisons for --compact-hash-check-enabled.");
    public static final Flag<String> FEATURE_GATES =
            LIMITS.flag("feature-gates", text("GATES"))
                    .help(
                            "InitialCorruptCheck=true is --initial-corrupt-check, and"
                                + " CompactHashCheck=true is --compact-hash-check-enabled. Other"
                                + " gates have no effect.");
    public static final Flag<Long> MEMORY_BUDGET_BYTES =
            LIMITS.flag(MemoryBudget.FLAG, clamped("BYTES", 0, Long.MAX_VALUE), 0)
                    .shownAs(
                            "the memory limit of the member's own container or service, or"
                                    + " 536870912, which is 512 MiB")
                    .help(
                            "Memory of the whole process, whatever the size of the store: heap,"
                                + " network buffers, the storage engine's caches and the JVM. At"
                                + " least 268435456, which is 256 MiB. Not in etcd.");
    public static final Flag<Long> QUOTA_BACKEND_BYTES =
            LIMITS.flag(
                            "quota-backend-bytes",
                            inRange("BYTES", Long.MIN_VALUE, Long.MAX_VALUE),
                            ServerConfig.DEFAULT_QUOTA_BYTES)
                    .shownAs("%s, which is 2 GiB")
                    .help(
                            "Raise the NOSPACE alarm and reject writes when the store exceeds this"
                                + " size; a negative value means no quota. The lowest value among"
                                + " the members applies to all.");
    public static final Flag<Long> MAX_TXN_OPS =
            LIMITS.flag("max-txn-ops", clamped("COUNT", 1, Integer.MAX_VALUE), 128)
                    .help(
                            "Maximum number of compares, or of operations in one branch, of a"
                                    + " transaction.");
    public static final Flag<Long> MAX_REQUEST_BYTES =
            LIMITS.flag("max-request-bytes", clamped("BYTES", 1, REQUEST_BYTES_MAX), 1_572_864)
                    .shownAs("%s, which is 1.5 MiB")
                    .help(
                            "Maximum size of a client request: at most 67108864, which is 64 MiB."
                                    + " Above 4000000 it needs a heap of 20 times the value; the"
                                    + " default --memory-budget-bytes allows 10 MiB.");
    public static final Flag<Long> MAX_CONCURRENT_STREAMS =
            LIMITS.flag(
                            "max-concurrent-streams",
                            clamped("COUNT", 0, STREAMS_MAX)
                                    .map(count -> count == 0 ? STREAMS_MAX : count),
                            0)
                    .help(
                            "Maximum number of concurrent calls on one client connection; 0 means"
                                    + " no limit.");
    public static final Flag<Duration> GRPC_KEEPALIVE_INTERVAL =
            LIMITS.flag("grpc-keepalive-interval", interval(KEEPALIVE_MIN), "2h")
                    .help(
                            "Ping a client whose connection has been idle this long, and close the"
                                    + " connection if it does not respond within the same time; 0"
                                    + " disables pings.");
    public static final Flag<Duration> WATCH_PROGRESS_NOTIFY_INTERVAL =
            LIMITS.flag(
                            "watch-progress-notify-interval",
                            interval(INTERVAL_MIN).defaultAt(Duration.ZERO),
                            "10m")
                    .help(
                            "Interval between progress notifications to an idle watcher that"
                                    + " requested them.");
    public static final Flag<String> AUTO_COMPACTION_RETENTION =
            LIMITS.flag("auto-compaction-retention", text("TIME|COUNT"), "0")
                    .help(
                            "History to keep when compacting automatically: a duration or a number"
                                + " of hours in periodic mode, a number of revisions in revision"
                                + " mode; 0 disables auto-compaction.");
    public static final Flag<String> AUTO_COMPACTION_MODE =
            LIMITS.flag("auto-compaction-mode", oneOf("periodic", "revision"), "periodic")
                    .help(
                            "Whether --auto-compaction-retention is a time (periodic) or a number"
                                    + " of revisions.");
    public static final Flag<String> BACKUP_FORMAT =
            LIMITS.flag("backup-format", oneOf("auto", "etcd", "jangada"), "auto")
                    .help(
                            "File format of the backups that \"snapshot save\" receives. auto means"
                                + " etcd, or jangada if etcd's format cannot hold the store. Not in"
                                + " etcd.");
    public static final Flag<String> FOLLOW =
            STANDBY.flag("follow", text("ENDPOINTS"))
                    .help(
                            "Start a new cluster as a read-only standby of the etcd or Jangada at"
                                    + " these client URLs. Give every member the same ones. Not in"
                                    + " etcd.");
    public static final Flag<Boolean> FOLLOW_FORWARD =
            STANDBY.flag("follow-forward", SWITCH, false)
                    .help(
                            "While the cluster is a standby, forward writes and lease renewals to"
                                + " its source instead of refusing them. Give it to every member."
                                + " Not in etcd.");
    public static final Flag<String> FOLLOW_CACERT =
            STANDBY.flag("follow-cacert", FILE)
                    .help(
                            "CA certificates (PEM) that verify the source, in place of the JDK's."
                                + " Like the next flags, it also serves a cluster that becomes a"
                                + " standby by a switchover or a rejoin. Not in etcd.");
    public static final Flag<String> FOLLOW_CERT =
            STANDBY.flag("follow-cert", FILE)
                    .help("Client certificate (PEM) for the source. Not in etcd.");
    public static final Flag<String> FOLLOW_KEY =
            STANDBY.flag("follow-key", FILE)
                    .help("Private key (PEM) for --follow-cert. Not in etcd.");
    public static final Flag<String> FOLLOW_USER =
            STANDBY.flag("follow-user", text("NAME[:PASSWORD]"))
                    .help(
                            "Log in to the source as this user, which needs the role root. Not in"
                                    + " etcd.");
    public static final Flag<String> FOLLOW_PASSWORD_FILE =
            STANDBY.flag("follow-password-file", FILE)
                    .help("File whose first line is the password of --follow-user. Not in etcd.");
    public static final Flag<String> BACKUP_TO =
            BACKUP.flag("backup-to", text("DIR|s3://BUCKET/PREFIX"))
                    .help(
                            "Keep a full backup and the changes since in this place. Give every"
                                    + " member the same one. Not in etcd.");
    public static final Flag<String> BACKUP_KEY_FILE =
            BACKUP.flag("backup-key-file", FILE)
                    .help(
                            "Encrypt the continuous backup with the first key in this file. Its"
                                    + " other keys only decrypt. Not in etcd.");
    public static final Flag<Duration> BACKUP_RETENTION =
            BACKUP.flag(
                            "backup-retention",
                            durationInRange(Duration.ofSeconds(1), Duration.ofDays(36_500)),
                            "168h")
                    .help(
                            "How far back every moment stays restorable. Older files are deleted."
                                    + " Not in etcd.");
    public static final Flag<Duration> BACKUP_FULL_INTERVAL =
            BACKUP.flag(
                            "backup-full-interval",
                            durationInRange(Duration.ofSeconds(1), INTERVAL_MAX),
                            "24h")
                    .help(
                            "Time between full backups. A restore replays the changes since the"
                                    + " last one. Not in etcd.");
    public static final Flag<Long> BACKUP_SPOOL_BYTES =
            BACKUP.flag("backup-spool-bytes", inRange("BYTES", 1 << 20, 64L << 30), 256 << 20)
                    .help(
                            "Disk space on each member for the newest changes, which bridge an"
                                    + " outage of the target. Not in etcd.");
    public static final Flag<List<MemberUrl>> LISTEN_CLIENT_HTTP_URLS =
            HTTP.flag("listen-client-http-urls", LISTEN_URLS)
                    .help(
                            "Serve the JSON gateway, the console, health and metrics at these URLs,"
                                    + " and only gRPC at --listen-client-urls.");
    public static final Flag<Boolean> ENABLE_GRPC_GATEWAY =
            HTTP.flag("enable-grpc-gateway", SWITCH, true)
                    .help("Serve the API as JSON over HTTP under /v3/.");
    public static final Flag<Boolean> ENABLE_CONSOLE =
            HTTP.flag("enable-console", SWITCH, true)
                    .help(
                            "Serve the web console at /console. Without --enable-grpc-gateway it"
                                    + " shows only the cluster view. Not in etcd.");
    public static final Flag<Boolean> CONSOLE_CERT_LOGIN =
            HTTP.flag("console-cert-login", SWITCH, false)
                    .help(
                            "With --client-cert-auth or --secure, let the console accept a client"
                                + " certificate as a login. Unsafe behind a proxy that presents its"
                                + " own certificate. Not in etcd.");
    public static final Flag<String> CORS =
            HTTP.flag("cors", text("ORIGINS"), "")
                    .help(
                            "Origins of other web pages that may call the member (CORS), such as"
                                    + " https://app.example, or * for all.");
    public static final Flag<String> HOST_WHITELIST =
            HTTP.flag("host-whitelist", text("HOSTS"), "")
                    .help(
                            "Host names to accept in HTTP requests without TLS, besides IP"
                                + " addresses, localhost and the hosts of the member's URLs, or *"
                                + " for all. A defence against DNS rebinding.");

    public static final Flag<String> AUTH_TOKEN =
            AUTH.flag("auth-token", text("KIND"), "simple")
                    .help(
                            "Type of the authentication tokens: simple, or JWT with etcd's options,"
                                    + " as in"
                                    + " jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m.");
    public static final Flag<Long> AUTH_TOKEN_TTL =
            AUTH.flag("auth-token-ttl", clamped("SECONDS", 0, 1 << 30).defaultAt(0L), 300)
                    .help(
                            "Time after which an unused simple token expires, or a JWT without the"
                                    + " option ttl.");
    public static final Flag<Long> BCRYPT_COST =
            AUTH.flag("bcrypt-cost", defaultBelowRange("COST", 4, 31), 10)
                    .help("Cost factor for hashing passwords with bcrypt, from 4 to 31.");
    public static final Flag<Boolean> STATUS_REQUIRES_LOGIN =
            AUTH.flag("status-requires-login", SWITCH, true)
                    .help(
                            "Once authentication is enabled, require a login for the status, the"
                                + " member list, the alarms and the console, as etcd does. Unless"
                                + " the flag is given, Patroni still gets the client URLs. Not in"
                                + " etcd.");
    public static final Flag<Long> USER_REQUESTS_PER_SECOND =
            AUTH.flag("user-requests-per-second", inRange("COUNT", 0, (1L << 32) - 1), 0)
                    .help(
                            "Maximum number of requests per second that this member accepts from"
                                    + " one user; 0 means no limit. Not in etcd.");
    public static final Flag<Long> USER_BYTES_PER_SECOND =
            AUTH.flag("user-bytes-per-second", inRange("BYTES", 0, Long.MAX_VALUE), 0)
                    .help(
                            "Maximum number of request bytes per second that this member accepts"
                                    + " from one user; 0 means no limit. Not in etcd.");
    public static final Flag<String> CERT_FILE =
            TLS.flag("cert-file", FILE)
                    .help(
                            "TLS certificate (PEM) presented to clients at https URLs. Like all"
                                    + " certificate, key and CRL files, it is reloaded when it"
                                    + " changes.");
    public static final Flag<String> KEY_FILE =
            TLS.flag("key-file", FILE).help("Private key (PEM) for --cert-file.");
    public static final Flag<String> TRUSTED_CA_FILE =
            TLS.flag("trusted-ca-file", FILE)
                    .help(
                            "CA certificates (PEM) for verifying clients. If set, every client must"
                                    + " present a certificate signed by one of them.");
    public static final Flag<Boolean> CLIENT_CERT_AUTH =
            TLS.flag("client-cert-auth", SWITCH, false)
                    .help(
                            "Require a client certificate, and use its common name as the user"
                                    + " name.");
    public static final Flag<String> CLIENT_CRL_FILE =
            TLS.flag("client-crl-file", FILE)
                    .help("Certificate revocation list (CRL) for client certificates.");
    public static final Flag<String> CLIENT_CERT_ALLOWED_CN =
            TLS.flag("client-cert-allowed-cn", text("NAMES"))
                    .help(
                            "Accept only client certificates with one of these common names. etcd"
                                    + " has this setting only in its configuration file, as"
                                    + " allowed-cn.");
    public static final Flag<String> CLIENT_CERT_ALLOWED_HOSTNAME =
            TLS.flag("client-cert-allowed-hostname", text("HOSTS"))
                    .help(
                            "Accept only client certificates that are valid for one of these host"
                                    + " names.");
    public static final Flag<Boolean> AUTO_TLS =
            TLS.flag("auto-tls", SWITCH, false)
                    .help(
                            "Create a self-signed certificate for the client URLs if --cert-file is"
                                    + " not set.");
    public static final Flag<String> TLS_MIN_VERSION =
            TLS.flag("tls-min-version", new FlagType<>("VERSION", CipherFlags::version), "TLS1.2")
                    .shownAs("%s; TLS1.3 with --secure")
                    .help("Lowest TLS version for clients and peers: TLS1.2 or TLS1.3.");
    public static final Flag<String> TLS_MAX_VERSION =
            TLS.flag("tls-max-version", new FlagType<>("VERSION", CipherFlags::version), "TLS1.3")
                    .help("Highest TLS version for clients and peers: TLS1.2 or TLS1.3.");
    public static final Flag<String> CIPHER_SUITES =
            TLS.flag("cipher-suites", text("NAMES"))
                    .shownAs("the JDK's defaults")
                    .help(
                            "TLS 1.2 cipher suites for clients and peers, by their IANA names."
                                + " Suites that the JDK has disabled are skipped with a warning.");
    public static final Flag<Long> SELF_SIGNED_CERT_VALIDITY =
            TLS.flag("self-signed-cert-validity", positive("YEARS", 100), 1)
                    .help(
                            "Validity of the certificates that --auto-tls and --peer-auto-tls"
                                    + " create, from 1 to 100 years.");
    public static final Flag<Boolean> SECURE =
            TLS.flag("secure", SWITCH, false)
                    .help(
                            "Enforce the strictest settings: only https URLs, TLS 1.3, certificates"
                                + " from all clients and peers, and no world-accessible keys or"
                                + " data directory. A client's common name is its user name, and"
                                + " only root is served until authentication is enabled. Not in"
                                + " etcd.");
    public static final Flag<String> PEER_CERT_FILE =
            PEER_TLS.flag("peer-cert-file", FILE)
                    .help("TLS certificate (PEM) presented to the other members at https URLs.");
    public static final Flag<String> PEER_KEY_FILE =
            PEER_TLS.flag("peer-key-file", FILE).help("Private key (PEM) for --peer-cert-file.");
    public static final Flag<String> PEER_CLIENT_CERT_FILE =
            PEER_TLS.flag("peer-client-cert-file", FILE)
                    .shownAs("same as --peer-cert-file")
                    .help(
                            "TLS certificate (PEM) presented when this member connects to another"
                                    + " one.");
    public static final Flag<String> PEER_CLIENT_KEY_FILE =
            PEER_TLS.flag("peer-client-key-file", FILE)
                    .help("Private key (PEM) for --peer-client-cert-file.");
    public static final Flag<String> PEER_TRUSTED_CA_FILE =
            PEER_TLS.flag("peer-trusted-ca-file", FILE)
                    .help(
                            "CA certificates (PEM) for verifying the other members. If set, a"
                                + " member that connects must present a certificate signed by one"
                                + " of them.");
    public static final Flag<Boolean> PEER_CLIENT_CERT_AUTH =
            PEER_TLS.flag("peer-client-cert-auth", SWITCH, false)
                    .help("Require a certificate from every member that connects to this one.");
    public static final Flag<String> PEER_CRL_FILE =
            PEER_TLS.flag("peer-crl-file", FILE)
                    .help("Certificate revocation list (CRL) for peer certificates.");
    public static final Flag<String> PEER_CERT_ALLOWED_CN =
            PEER_TLS.flag("peer-cert-allowed-cn", text("NAMES"))
                    .help("Accept only peer certificates with one of these common names.");
    public static final Flag<String> PEER_CERT_ALLOWED_HOSTNAME =
            PEER_TLS.flag("peer-cert-allowed-hostname", text("HOSTS"))
                    .help(
                            "Accept only peer certificates that are valid for one of these host"
                                    + " names.");
    public static final Flag<Boolean> PEER_SKIP_CLIENT_SAN_VERIFICATION =
            PEER_TLS.flag("peer-skip-client-san-verification", SWITCH, false)
                    .help(
                            "Do not check that a connecting member's certificate is valid for the"
                                + " host of its peer URL. (etcd checks the source address instead.)"
                                + " Has no effect with --secure.");
    public static final Flag<Boolean> PEER_AUTO_TLS =
            PEER_TLS.flag("peer-auto-tls", SWITCH, false)
                    .help(
                            "Create a self-signed certificate for the peer URLs if --peer-cert-file"
                                    + " is not set. Traffic is then encrypted, but peers are not"
                                    + " authenticated.");
    public static final Flag<List<MemberUrl>> LISTEN_METRICS_URLS =
            MONITORING
                    .flag("listen-metrics-urls", LISTEN_URLS)
                    .help(
                            "Additional URLs that serve only /metrics, /health, /livez, /readyz and"
                                    + " /version, and /can-stop with the API's credentials.");
    public static final Flag<String> METRICS =
            MONITORING
                    .flag("metrics", text("basic|extensive"), "basic")
                    .help(
                            "Level of detail of /metrics; extensive adds latency histograms for"
                                    + " gRPC calls.");
    public static final Flag<String> LOG_LEVEL =
            MONITORING
                    .flag("log-level", new FlagType<>("LEVEL", LogSettings::parseLevel), "info")
                    .help("Lowest level to log: debug, info, warn or error.");
    public static final Flag<String> LOG_FORMAT =
            MONITORING
                    .flag("log-format", oneOf("json", "console"), "console")
                    .help("Format of log lines: one JSON object each, or plain text.");
    public static final Flag<String> LOG_OUTPUTS =
            MONITORING
                    .flag("log-outputs", text("LIST"), "stderr")
                    .help("Where to write the log: stderr, stdout or file names.");
    public static final Flag<Duration> WARNING_UNARY_REQUEST_DURATION =
            MONITORING
                    .flag(
                            "warning-unary-request-duration",
                            new FlagType<>(FlagType.TIME, SlowRequestConfig::parseThreshold),
                            "0s")
                    .help(
                            "Log each request that takes longer, with where its time went; 0s logs"
                                    + " none.");
    public static final Flag<Duration> WARNING_APPLY_DURATION =
            MONITORING
                    .flag(
                            "warning-apply-duration",
                            new FlagType<>(FlagType.TIME, SlowRequestConfig::parseThreshold),
                            "0s")
                    .help("Log each request whose apply phase takes longer; 0s logs none.");
    public static final Flag<String> AUDIT_LOG_PATH =
            MONITORING
                    .flag("audit-log-path", FILE)
                    .help(
                            "Write a line of JSON to this file for each change, administrative call"
                                    + " and refusal. Not in etcd.");
    public static final Flag<Boolean> AUDIT_LOG_READS =
            MONITORING
                    .flag("audit-log-reads", SWITCH, false)
                    .help("Also write reads and new watchers to the audit log. Not in etcd.");
    public static final Flag<Long> AUDIT_LOG_MAX_BYTES =
            MONITORING
                    .flag("audit-log-max-bytes", inRange("BYTES", 1 << 20, 1L << 40), 100 << 20)
                    .help("Size at which the audit log is rotated. Not in etcd.");
    public static final Flag<Long> AUDIT_LOG_MAX_FILES =
            MONITORING
                    .flag("audit-log-max-files", inRange("COUNT", 2, 1000), 10)
                    .help("Number of audit log files to keep, with the current one. Not in etcd.");
    public static final Flag<Boolean> ENABLE_DISTRIBUTED_TRACING =
            TRACING.flag("enable-distributed-tracing", SWITCH, false)
                    .help("Send OpenTelemetry traces of client calls to a collector.");
    public static final Flag<String> DISTRIBUTED_TRACING_ADDRESS =
            TRACING.flag("distributed-tracing-address", text("HOST:PORT"), "localhost:4317")
                    .help("Address of the collector, for OTLP over gRPC without TLS.");
    public static final Flag<String> DISTRIBUTED_TRACING_SERVICE_NAME =
            TRACING.flag("distributed-tracing-service-name", text("NAME"), "etcd")
                    .help("Service name in the traces. Give all members the same.");
    public static final Flag<String> DISTRIBUTED_TRACING_INSTANCE_ID =
            TRACING.flag("distributed-tracing-instance-id", text("ID"))
                    .help("Instance ID in the traces. Give each member its own.");
    public static final Flag<Long> DISTRIBUTED_TRACING_SAMPLING_RATE =
            TRACING.flag(
                            "distributed-tracing-sampling-rate",
                            inRange("COUNT", 0, TracingConfig.MILLION),
                            0)
                    .help(
                            "Calls to trace in a million that belong to no trace. A call that"
                                    + " belongs to one is traced if its caller samples it.");

    /** Only the command line can set it. */
    static final Flag<Boolean> VERSION = new Flag<>("version", SWITCH, "false", "", "");

    private ServerFlags() {}

    /** A section of the help, with its flags in the order of their declarations. */
    public static final class Group {
        private final String title;
        private final List<Flag<?>> flags = new ArrayList<>();

        private Group(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }

        public List<Flag<?>> flags() {
            return List.copyOf(flags);
        }

        private <T> Builder<T> flag(String name, FlagType<T> type) {
            return flag(name, type, "");
        }

        private <T> Builder<T> flag(String name, FlagType<T> type, Object fallback) {
            return new Builder<>(this, name, type, fallback.toString(), fallback.toString());
        }
    }

    private record Builder<T>(
            Group group, String name, FlagType<T> type, String fallback, String shown) {
        /** Words the default for the help; {@code %s} stands for its value. */
        Builder<T> shownAs(String words) {
            return new Builder<>(group, name, type, fallback, words.replace("%s", fallback));
        }

        /** Completes the flag and adds it to its group. */
        Flag<T> help(String description) {
            Flag<T> flag = new Flag<>(name, type, fallback, shown, description);
            group.flags.add(flag);
            return flag;
        }
    }

    private static long parseMaxClusterVersion(FlagValue value) throws StartupException {
        long version = value.inRange(Long.MIN_VALUE, Long.MAX_VALUE);
        if (version > 0 && version < ClusterVersion.MINIMUM) {
            throw new StartupException(
                    ("--max-cluster-version must be at least %d, was %d; remove the hold under"
                         + " 0.8.0 first, or omit the flag and upgrade with all members stopped")
                            .formatted(ClusterVersion.MINIMUM, version));
        }
        return value.inRange(ClusterVersion.MINIMUM, ClusterVersion.LATEST);
    }
}

package io.jangada.server.config;

import io.jangada.node.ClusterVersion;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Lists every flag that the server accepts: the supported ones with their help text, and etcd's
 * others, which are ignored. {@code server --help} and docs/configuration.md are generated from it.
 */
public final class KnownFlags {
    public static final String CONFIG_FILE = "config-file";

    private static final String EXPERIMENTAL = "experimental-";

    /**
     * A supported flag.
     *
     * @param value the placeholder for its value in the help
     * @param defaultValue its default, as shown in the help; empty if it has none
     * @param description whole sentences for the help
     */
    public record Flag(String name, String value, String defaultValue, String description) {
        public boolean isSwitch() {
            return value.equals(SWITCH);
        }
    }

    /** A section of the help. */
    public record Group(String title, List<Flag> flags) {
        public Group {
            flags = List.copyOf(flags);
        }
    }

    /**
     * Flags of etcd that are accepted and ignored for the same reason.
     *
     * @param withValue the flags that take a value
     * @param switches the flags that need no value
     */
    record IgnoredGroup(String reason, SortedSet<String> withValue, SortedSet<String> switches) {}

    /** The placeholder of a boolean flag, which is true without a value. */
    private static final String SWITCH = "true|false";

    /** The placeholder of a duration, such as {@code 5s}. */
    private static final String TIME = "TIME";

    private static final Group MEMBER =
            new Group(
                    "Member",
                    List.of(
                            new Flag(
                                    CONFIG_FILE,
                                    "FILE",
                                    "",
                                    "Read all settings from this YAML file. Other flags and ETCD_*"
                                            + " variables are then ignored."),
                            new Flag(
                                    "name",
                                    "NAME",
                                    "default",
                                    "Name of this member, as it appears in --initial-cluster and in"
                                            + " the member list."),
                            new Flag(
                                    "data-dir",
                                    "DIR",
                                    "NAME.jangada",
                                    "Directory for the write-ahead log, the snapshots and the"
                                            + " member's identity. It is created if it does not"
                                            + " exist."),
                            new Flag(
                                    "listen-client-urls",
                                    "URLS",
                                    "http://localhost:2379",
                                    "URLs to listen on for clients. Requires"
                                            + " --advertise-client-urls."),
                            new Flag(
                                    "advertise-client-urls",
                                    "URLS",
                                    "http://localhost:2379",
                                    "Client URLs of this member to publish in the member list."),
                            new Flag(
                                    "listen-peer-urls",
                                    "URLS",
                                    "http://localhost:2380",
                                    "URLs to listen on for the other members. Either all or none of"
                                            + " them use TLS."),
                            new Flag(
                                    "initial-advertise-peer-urls",
                                    "URLS",
                                    "http://localhost:2380",
                                    "URLs at which the other members connect to this one. Must"
                                            + " match its entry in --initial-cluster.")));

    private static final Group CLUSTER =
            new Group(
                    "Cluster",
                    List.of(
                            new Flag(
                                    "initial-cluster",
                                    "LIST",
                                    "this member alone",
                                    "Members of the cluster at this member's first start, as"
                                        + " name=URL,name=URL. The same flags give the same IDs as"
                                        + " in etcd. A restart needs none of the --initial-*"
                                        + " flags."),
                            new Flag(
                                    "initial-cluster-state",
                                    "new|existing",
                                    "new",
                                    "Whether the first start bootstraps a new cluster, or joins an"
                                            + " existing one after \"member add\"."),
                            new Flag(
                                    "initial-cluster-token",
                                    "TEXT",
                                    "etcd-cluster",
                                    "Text from which the cluster and member IDs are derived. Give"
                                            + " each cluster its own."),
                            new Flag(
                                    "strict-reconfig-check",
                                    SWITCH,
                                    "true",
                                    "Reject membership changes that could cost the cluster its"
                                            + " quorum."),
                            new Flag(
                                    "max-learners",
                                    "COUNT",
                                    "1",
                                    "Maximum number of learners (non-voting members) in the"
                                            + " cluster."),
                            new Flag(
                                    "leader-priority",
                                    "N",
                                    "0",
                                    "Priority of this member for leadership, from 0 to 1000. A"
                                        + " leader transfers leadership to a member with a higher"
                                        + " priority that has kept up for ten seconds. Not in"
                                        + " etcd."),
                            new Flag(
                                    "linearizable-reads",
                                    "read-index|lease",
                                    "read-index",
                                    "How the leader confirms a linearizable read: with a heartbeat"
                                        + " round (read-index), or with a leader lease. A lease is"
                                        + " faster, but relies on bounded clock drift and on the"
                                        + " same --election-timeout on all members. Not in etcd."),
                            new Flag(
                                    "max-cluster-version",
                                    "N",
                                    Integer.toString(ClusterVersion.LATEST),
                                    "Keep the cluster version from rising above this. While it is"
                                        + " 1, the members write only what Jangada 0.4.0 reads, and"
                                        + " can go back to that release. It cannot lower a version"
                                        + " that has risen. Not in etcd."),
                            new Flag(
                                    "force-new-cluster",
                                    SWITCH,
                                    "false",
                                    "Turn this member and its data into a new single-member cluster"
                                        + " with a new cluster ID. Use it only when the quorum is"
                                        + " lost for good."),
                            new Flag(
                                    "heartbeat-interval",
                                    "MS",
                                    "100",
                                    "Interval between the leader's heartbeats, in milliseconds."),
                            new Flag(
                                    "election-timeout",
                                    "MS",
                                    "1000",
                                    "Time without a heartbeat after which a follower starts an"
                                        + " election, in milliseconds. It is randomized up to twice"
                                        + " this value. Must be at least 5 times"
                                        + " --heartbeat-interval, and at most 50000.")));

    private static final Group LIMITS =
            new Group(
                    "Storage and limits",
                    List.of(
                            new Flag(
                                    "snapshot-count",
                                    "COUNT",
                                    "1000000",
                                    "Take a snapshot after this many log entries, but not before"
                                            + " they amount to 1/16 of the store's size."),
                            new Flag(
                                    "snapshot-bytes",
                                    "BYTES",
                                    "268435456, which is 256 MiB",
                                    "Take a snapshot after this many bytes of log, even if"
                                            + " --snapshot-count is not reached. Not in etcd."),
                            new Flag(
                                    "snapshot-catchup-entries",
                                    "COUNT",
                                    "100000",
                                    "Maximum number of log entries to keep after a snapshot, so"
                                        + " that slow followers can catch up without one. At most"
                                        + " 32 MiB are kept."),
                            new Flag(
                                    "scrub-interval",
                                    TIME,
                                    "10m",
                                    "Pause before each pass that reads the log or the store back"
                                            + " from disk, to find damage while other members can"
                                            + " repair it; 0 turns that off. Not in etcd."),
                            new Flag(
                                    "corrupt-check-time",
                                    TIME,
                                    "1h",
                                    "Time between two comparisons of the members' stores while this"
                                        + " member leads; 0 turns them off. In etcd they are off by"
                                        + " default."),
                            new Flag(
                                    "initial-corrupt-check",
                                    SWITCH,
                                    "false",
                                    "After a start, serve no clients until the members have"
                                            + " compared their stores."),
                            new Flag(
                                    "compact-hash-check-enabled",
                                    SWITCH,
                                    "false",
                                    "Also compare the members' stores after a compaction, while"
                                            + " this member leads."),
                            new Flag(
                                    "compact-hash-check-time",
                                    TIME,
                                    "1m",
                                    "Least time between two comparisons for"
                                            + " --compact-hash-check-enabled."),
                            new Flag(
                                    "feature-gates",
                                    "GATES",
                                    "",
                                    "InitialCorruptCheck=true is --initial-corrupt-check, and"
                                        + " CompactHashCheck=true is --compact-hash-check-enabled."
                                        + " Other gates have no effect."),
                            new Flag(
                                    "memory-budget-bytes",
                                    "BYTES",
                                    "the container's memory limit, or 536870912, which is 512 MiB",
                                    "Memory of the whole process, whatever the size of the store:"
                                        + " heap, network buffers, the storage engine's caches and"
                                        + " the JVM. At least 268435456, which is 256 MiB. Not in"
                                        + " etcd."),
                            new Flag(
                                    "quota-backend-bytes",
                                    "BYTES",
                                    "2147483648, which is 2 GiB",
                                    "Raise the NOSPACE alarm and reject writes when the store"
                                        + " exceeds this size; a negative value means no quota. The"
                                        + " lowest value among the members applies to all. At"
                                        + " cluster version 1, each member uses its own, capped at"
                                        + " 40% of its heap."),
                            new Flag(
                                    "max-txn-ops",
                                    "COUNT",
                                    "128",
                                    "Maximum number of compares, or of operations in one branch, of"
                                            + " a transaction."),
                            new Flag(
                                    "max-request-bytes",
                                    "BYTES",
                                    "1572864, which is 1.5 MiB",
                                    "Maximum size of a client request: at most 67108864, which is"
                                        + " 64 MiB. Above 4000000 it needs cluster version 2 and a"
                                        + " heap of 20 times the value; the default"
                                        + " --memory-budget-bytes allows 10 MiB."),
                            new Flag(
                                    "max-concurrent-streams",
                                    "COUNT",
                                    "0",
                                    "Maximum number of concurrent calls on one client connection; 0"
                                            + " means no limit."),
                            new Flag(
                                    "grpc-keepalive-interval",
                                    TIME,
                                    "2h",
                                    "Ping a client whose connection has been idle this long, and"
                                        + " close the connection if it does not respond within the"
                                        + " same time; 0 disables pings."),
                            new Flag(
                                    "watch-progress-notify-interval",
                                    TIME,
                                    "10m",
                                    "Interval between progress notifications to an idle watcher"
                                            + " that requested them."),
                            new Flag(
                                    "auto-compaction-retention",
                                    "TIME|COUNT",
                                    "0",
                                    "History to keep when compacting automatically: a duration or a"
                                        + " number of hours in periodic mode, a number of revisions"
                                        + " in revision mode; 0 disables auto-compaction."),
                            new Flag(
                                    "auto-compaction-mode",
                                    "periodic|revision",
                                    "periodic",
                                    "Whether --auto-compaction-retention is a time (periodic) or a"
                                            + " number of revisions."),
                            new Flag(
                                    "backup-format",
                                    "auto|etcd|jangada",
                                    "auto",
                                    "File format of the backups that \"snapshot save\" receives."
                                        + " auto means jangada below cluster version 2, and etcd"
                                        + " from then on. Not in etcd.")));

    private static final Group HTTP =
            new Group(
                    "HTTP",
                    List.of(
                            new Flag(
                                    "listen-client-http-urls",
                                    "URLS",
                                    "",
                                    "Serve the JSON gateway, the console, health and metrics at"
                                        + " these URLs, and only gRPC at --listen-client-urls."),
                            new Flag(
                                    "enable-grpc-gateway",
                                    SWITCH,
                                    "true",
                                    "Serve the API as JSON over HTTP under /v3/."),
                            new Flag(
                                    "enable-console",
                                    SWITCH,
                                    "true",
                                    "Serve the web console at /console. Without"
                                            + " --enable-grpc-gateway it shows only the cluster"
                                            + " view."),
                            new Flag(
                                    "console-cert-login",
                                    SWITCH,
                                    "false",
                                    "With --client-cert-auth or --secure, let the console accept a"
                                        + " client certificate as a login. Unsafe behind a proxy"
                                        + " that presents its own certificate. Not in etcd."),
                            new Flag(
                                    "cors",
                                    "ORIGINS",
                                    "*",
                                    "Origins of the web pages that may read responses (CORS), such"
                                            + " as https://app.example."),
                            new Flag(
                                    "host-whitelist",
                                    "HOSTS",
                                    "*",
                                    "Host names to accept in HTTP requests without TLS, as a"
                                            + " defence against DNS rebinding.")));

    private static final Group AUTH =
            new Group(
                    "Authentication",
                    List.of(
                            new Flag(
                                    "auth-token",
                                    "KIND",
                                    "simple",
                                    "Type of the authentication tokens: simple, or JWT with etcd's"
                                        + " options, as in"
                                        + " jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m."),
                            new Flag(
                                    "auth-token-ttl",
                                    "SECONDS",
                                    "300",
                                    "Time after which an unused simple token expires."),
                            new Flag(
                                    "bcrypt-cost",
                                    "COST",
                                    "10",
                                    "Cost factor for hashing passwords with bcrypt, from 4 to 31."),
                            new Flag(
                                    "status-requires-login",
                                    SWITCH,
                                    "false",
                                    "Once authentication is enabled, require a login for the"
                                        + " status, the member list, the alarms and the console."
                                        + " etcd 3.6 always does."),
                            new Flag(
                                    "user-requests-per-second",
                                    "COUNT",
                                    "0",
                                    "Maximum number of requests per second that this member accepts"
                                            + " from one user; 0 means no limit. Not in etcd."),
                            new Flag(
                                    "user-bytes-per-second",
                                    "BYTES",
                                    "0",
                                    "Maximum number of request bytes per second that this member"
                                            + " accepts from one user; 0 means no limit. Not in"
                                            + " etcd.")));

    private static final Group TLS =
            new Group(
                    "Client TLS",
                    List.of(
                            new Flag(
                                    "cert-file",
                                    "FILE",
                                    "",
                                    "TLS certificate (PEM) presented to clients at https URLs. Like"
                                        + " all certificate, key and CRL files, it is reloaded when"
                                        + " it changes."),
                            new Flag("key-file", "FILE", "", "Private key (PEM) for --cert-file."),
                            new Flag(
                                    "trusted-ca-file",
                                    "FILE",
                                    "",
                                    "CA certificates (PEM) for verifying clients. If set, every"
                                            + " client must present a certificate signed by one of"
                                            + " them."),
                            new Flag(
                                    "client-cert-auth",
                                    SWITCH,
                                    "false",
                                    "Require a client certificate, and use its common name as the"
                                            + " user name."),
                            new Flag(
                                    "client-crl-file",
                                    "FILE",
                                    "",
                                    "Certificate revocation list (CRL) for client certificates."),
                            new Flag(
                                    "client-cert-allowed-cn",
                                    "NAMES",
                                    "",
                                    "Accept only client certificates with one of these common"
                                        + " names. etcd has this setting only in its configuration"
                                        + " file, as allowed-cn."),
                            new Flag(
                                    "client-cert-allowed-hostname",
                                    "HOSTS",
                                    "",
                                    "Accept only client certificates that are valid for one of"
                                            + " these host names."),
                            new Flag(
                                    "auto-tls",
                                    SWITCH,
                                    "false",
                                    "Create a self-signed certificate for the client URLs if"
                                            + " --cert-file is not set."),
                            new Flag(
                                    "tls-min-version",
                                    "VERSION",
                                    "TLS1.2; TLS1.3 with --secure",
                                    "Lowest TLS version for clients and peers: TLS1.2 or TLS1.3."),
                            new Flag(
                                    "tls-max-version",
                                    "VERSION",
                                    "TLS1.3",
                                    "Highest TLS version for clients and peers: TLS1.2 or TLS1.3."),
                            new Flag(
                                    "cipher-suites",
                                    "NAMES",
                                    "the JDK's defaults",
                                    "TLS 1.2 cipher suites for clients and peers, by their IANA"
                                            + " names. Suites that the JDK has disabled are skipped"
                                            + " with a warning."),
                            new Flag(
                                    "self-signed-cert-validity",
                                    "YEARS",
                                    "1",
                                    "Validity of the certificates that --auto-tls and"
                                            + " --peer-auto-tls create, from 1 to 100 years."),
                            new Flag(
                                    "secure",
                                    SWITCH,
                                    "false",
                                    "Enforce the strictest settings: only https URLs, TLS 1.3,"
                                        + " certificates from all clients and peers, and no"
                                        + " world-accessible keys or data directory. A client's"
                                        + " common name is its user name, and only root is served"
                                        + " until authentication is enabled. Not in etcd.")));

    private static final Group PEER_TLS =
            new Group(
                    "Peer TLS",
                    List.of(
                            new Flag(
                                    "peer-cert-file",
                                    "FILE",
                                    "",
                                    "TLS certificate (PEM) presented to the other members at https"
                                            + " URLs."),
                            new Flag(
                                    "peer-key-file",
                                    "FILE",
                                    "",
                                    "Private key (PEM) for --peer-cert-file."),
                            new Flag(
                                    "peer-client-cert-file",
                                    "FILE",
                                    "same as --peer-cert-file",
                                    "TLS certificate (PEM) presented when this member connects to"
                                            + " another one."),
                            new Flag(
                                    "peer-client-key-file",
                                    "FILE",
                                    "",
                                    "Private key (PEM) for --peer-client-cert-file."),
                            new Flag(
                                    "peer-trusted-ca-file",
                                    "FILE",
                                    "",
                                    "CA certificates (PEM) for verifying the other members. If set,"
                                            + " a member that connects must present a certificate"
                                            + " signed by one of them."),
                            new Flag(
                                    "peer-client-cert-auth",
                                    SWITCH,
                                    "false",
                                    "Require a certificate from every member that connects to this"
                                            + " one."),
                            new Flag(
                                    "peer-crl-file",
                                    "FILE",
                                    "",
                                    "Certificate revocation list (CRL) for peer certificates."),
                            new Flag(
                                    "peer-cert-allowed-cn",
                                    "NAMES",
                                    "",
                                    "Accept only peer certificates with one of these common"
                                            + " names."),
                            new Flag(
                                    "peer-cert-allowed-hostname",
                                    "HOSTS",
                                    "",
                                    "Accept only peer certificates that are valid for one of these"
                                            + " host names."),
                            new Flag(
                                    "peer-skip-client-san-verification",
                                    SWITCH,
                                    "false",
                                    "Do not check that a connecting member's certificate is valid"
                                        + " for the host of its peer URL. (etcd checks the source"
                                        + " address instead.) Has no effect with --secure."),
                            new Flag(
                                    "peer-auto-tls",
                                    SWITCH,
                                    "false",
                                    "Create a self-signed certificate for the peer URLs if"
                                        + " --peer-cert-file is not set. Traffic is then encrypted,"
                                        + " but peers are not authenticated.")));

    private static final Group MONITORING =
            new Group(
                    "Logging and metrics",
                    List.of(
                            new Flag(
                                    "listen-metrics-urls",
                                    "URLS",
                                    "",
                                    "Additional URLs that serve only /metrics, /health, /livez,"
                                            + " /readyz and /version."),
                            new Flag(
                                    "metrics",
                                    "basic|extensive",
                                    "basic",
                                    "Level of detail of /metrics; extensive adds latency histograms"
                                            + " for gRPC calls."),
                            new Flag(
                                    "log-level",
                                    "LEVEL",
                                    "info",
                                    "Lowest level to log: debug, info, warn or error."),
                            new Flag(
                                    "log-format",
                                    "json|console",
                                    "console",
                                    "Format of log lines: one JSON object each, or plain text."),
                            new Flag(
                                    "log-outputs",
                                    "LIST",
                                    "stderr",
                                    "Where to write the log: stderr, stdout or file names.")));

    /** The supported flags, in the order of the help. */
    public static final List<Group> SUPPORTED =
            List.of(MEMBER, CLUSTER, LIMITS, HTTP, AUTH, TLS, PEER_TLS, MONITORING);

    /** The flags that enable discovery in etcd. Without --initial-cluster they are an error. */
    static final Set<String> DISCOVERY =
            Set.of("discovery", "discovery-srv", "discovery-endpoints", "discovery-token");

    /** The flags of etcd 3.4 to 3.6 that are accepted with a warning and have no effect. */
    static final List<IgnoredGroup> IGNORED_GROUPS =
            List.of(
                    new IgnoredGroup(
                            "The write-ahead log is always in the data directory. A new member"
                                    + " refuses to start if this directory holds etcd's files.",
                            names("wal-dir"),
                            names()),
                    new IgnoredGroup("Pre-vote is always enabled.", names(), names("pre-vote")),
                    new IgnoredGroup(
                            "Every write is fsynced before it is acknowledged.",
                            names(),
                            names("unsafe-no-fsync")),
                    new IgnoredGroup(
                            "Clients may ping as often as they like, and the timeout of the"
                                    + " server's pings is --grpc-keepalive-interval.",
                            names("grpc-keepalive-min-time grpc-keepalive-timeout"),
                            names()),
                    new IgnoredGroup(
                            "etcd's JSON gateway needs these to connect to its own server;"
                                    + " Jangada's runs inside the server.",
                            names("client-cert-file client-key-file"),
                            names()),
                    new IgnoredGroup(
                            "There is no bbolt backend to tune.",
                            names(
                                    "backend-bbolt-freelist-type backend-batch-limit",
                                    "backend-batch-interval",
                                    "bootstrap-defrag-threshold-megabytes",
                                    "compaction-batch-limit compaction-sleep-interval"),
                            names(
                                    "memory-mlock stop-grpc-service-on-defrag",
                                    "txn-mode-write-with-shared-buffer")),
                    new IgnoredGroup(
                            "Old snapshots and log segments are deleted automatically.",
                            names("max-snapshots max-wals"),
                            names()),
                    new IgnoredGroup(
                            "Lease checkpoints are always enabled.",
                            names(),
                            names("enable-lease-checkpoint enable-lease-checkpoint-persist")),
                    new IgnoredGroup(
                            "Discovery is not supported.",
                            names(
                                    "discovery discovery-endpoints discovery-token",
                                    "discovery-fallback discovery-proxy discovery-srv",
                                    "discovery-srv-name discovery-dial-timeout",
                                    "discovery-request-timeout discovery-keepalive-time",
                                    "discovery-keepalive-timeout discovery-cert discovery-key",
                                    "discovery-cacert discovery-user discovery-password"),
                            names(
                                    "discovery-insecure-transport",
                                    "discovery-insecure-skip-tls-verify")),
                    new IgnoredGroup(
                            "The v2 API and its proxy are not supported.",
                            names(
                                    "v2-deprecation enable-v2v3 proxy proxy-failure-wait",
                                    "proxy-refresh-interval proxy-dial-timeout",
                                    "proxy-write-timeout proxy-read-timeout"),
                            names("enable-v2")),
                    new IgnoredGroup(
                            "The log is configured only by --log-level, --log-format and"
                                    + " --log-outputs.",
                            names(
                                    "logger log-output log-package-levels",
                                    "log-rotation-config-json warning-apply-duration",
                                    "warning-unary-request-duration"),
                            names("enable-log-rotation debug disable-log-sampling")),
                    new IgnoredGroup(
                            "Tracing and pprof are not supported.",
                            names(
                                    "distributed-tracing-address",
                                    "distributed-tracing-service-name",
                                    "distributed-tracing-instance-id",
                                    "distributed-tracing-sampling-rate"),
                            names("enable-distributed-tracing enable-pprof")),
                    new IgnoredGroup(
                            "Jangada has no such setting.",
                            names(
                                    "raft-read-timeout raft-write-timeout",
                                    "wait-cluster-ready-timeout downgrade-check-time"),
                            names(
                                    "initial-election-tick-advance socket-reuse-port",
                                    "socket-reuse-address set-member-localaddr")));

    private static final SortedSet<String> IGNORED = ignored(IgnoredGroup::withValue);
    private static final SortedSet<String> IGNORED_SWITCHES = ignored(IgnoredGroup::switches);

    /** Flags of etcd 0.4 that etcd still accepts and ignores. They need no value. */
    static final SortedSet<String> OBSOLETE =
            names(
                    "cluster-active-size cluster-remove-delay cluster-sync-interval config force",
                    "max-result-buffer max-retry-attempts peer-heartbeat-interval",
                    "peer-election-timeout retry-interval snapshot v vv",
                    "test.coverprofile test.outputdir");

    private KnownFlags() {}

    private static Stream<Flag> supported() {
        return SUPPORTED.stream().flatMap(group -> group.flags().stream());
    }

    static boolean isSupported(String name) {
        return supported().anyMatch(flag -> flag.name().equals(name));
    }

    public static boolean isKnown(String name) {
        return isSupported(name)
                || IGNORED.contains(name)
                || IGNORED_SWITCHES.contains(name)
                || OBSOLETE.contains(name)
                || isExperimental(name);
    }

    /** Whether the flag is boolean, and so true without a value. */
    public static boolean isSwitch(String name) {
        return IGNORED_SWITCHES.contains(name)
                || OBSOLETE.contains(name)
                || supported().anyMatch(flag -> flag.name().equals(name) && flag.isSwitch());
    }

    /** Whether the flag's value is a duration. */
    static boolean isDuration(String name) {
        return supported().anyMatch(flag -> flag.name().equals(name) && flag.value().equals(TIME));
    }

    /** Removes the prefix {@code experimental-} from the name of a supported flag. */
    static String canonicalName(String name) {
        String bare = isExperimental(name) ? name.substring(EXPERIMENTAL.length()) : name;
        return isSupported(bare) ? bare : name;
    }

    /** Every name with this prefix is accepted, and it may or may not take a value. */
    public static boolean isExperimental(String name) {
        return name.startsWith(EXPERIMENTAL);
    }

    /** Returns the known flag that {@code name} is most likely a typo of. */
    static Optional<String> nearest(String name) {
        SortedSet<String> all = new TreeSet<>(IGNORED);
        all.addAll(IGNORED_SWITCHES);
        supported().forEach(flag -> all.add(flag.name()));
        return all.stream()
                .filter(flag -> isNear(flag, name, 3))
                .min(Comparator.comparingInt(flag -> distance(flag, name)));
    }

    /** Whether at most {@code edits} single-letter edits turn {@code a} into {@code b}. */
    static boolean isNear(String a, String b, int edits) {
        return Math.abs(a.length() - b.length()) <= edits && distance(a, b) <= edits;
    }

    /** Returns the Levenshtein distance between {@code a} and {@code b}. */
    private static int distance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j - 1], row[j]));
            }
        }
        return row[b.length()];
    }

    private static SortedSet<String> ignored(Function<IgnoredGroup, SortedSet<String>> kind) {
        SortedSet<String> names = new TreeSet<>();
        IGNORED_GROUPS.forEach(group -> names.addAll(kind.apply(group)));
        return names;
    }

    private static SortedSet<String> names(String... lines) {
        SortedSet<String> names = new TreeSet<>();
        for (String line : lines) {
            names.addAll(List.of(line.split(" ", -1)));
        }
        return names;
    }
}

package io.jangada.server.config;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Classifies the name of a flag: supported, as one of {@link ServerFlags}, ignored or unknown. */
final class KnownFlags {
    private static final String EXPERIMENTAL = "experimental-";

    /**
     * Flags of etcd that are accepted and ignored for the same reason.
     *
     * @param withValue the flags that take a value
     * @param switches the flags that need no value
     */
    record IgnoredGroup(String reason, SortedSet<String> withValue, SortedSet<String> switches) {}

    /** The flags that enable discovery in etcd. Without --initial-cluster they are an error. */
    static final Set<String> DISCOVERY =
            Set.of("discovery", "discovery-srv", "discovery-endpoints", "discovery-token");

    /** The flags of etcd 3.4 to 3.6 that are accepted with a warning and have no effect. */
    static final List<IgnoredGroup> IGNORED_GROUPS =
            List.of(
                    new IgnoredGroup(
                            "The write-ahead log is always in the data directory. A new member"
                                    + " refuses to start if this directory holds etcd's files.",
                            names(ServerFlags.WAL_DIR.name()),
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
                                    "log-rotation-config-json"),
                            names("enable-log-rotation debug disable-log-sampling")),
                    new IgnoredGroup("pprof is not supported.", names(), names("enable-pprof")),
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

    private static Stream<Flag<?>> supported() {
        return ServerFlags.GROUPS.stream().flatMap(group -> group.flags().stream());
    }

    static boolean isSupported(String name) {
        return supported().anyMatch(flag -> flag.name().equals(name));
    }

    static boolean isKnown(String name) {
        return isSupported(name)
                || IGNORED.contains(name)
                || IGNORED_SWITCHES.contains(name)
                || OBSOLETE.contains(name)
                || isExperimental(name);
    }

    /** Whether the flag is boolean, and so true without a value. */
    static boolean isSwitch(String name) {
        return IGNORED_SWITCHES.contains(name)
                || OBSOLETE.contains(name)
                || supported().anyMatch(flag -> flag.name().equals(name) && flag.isSwitch());
    }

    /** Whether the flag's {@code experimental-} spelling needs no value, as when it was ignored. */
    static boolean mayLackValue(String name) {
        return isSwitch(name)
                || name.startsWith("distributed-tracing-")
                || name.equals(ServerFlags.WARNING_UNARY_REQUEST_DURATION.name())
                || name.equals(ServerFlags.WARNING_APPLY_DURATION.name());
    }

    /** Whether the flag's value is a duration. */
    static boolean isDuration(String name) {
        return supported()
                .anyMatch(flag ->
                        flag.name().equals(name) && flag.placeholder().equals(FlagType.TIME));
    }

    /** Removes the prefix {@code experimental-} from the name of a supported flag. */
    static String canonicalName(String name) {
        String bare = isExperimental(name) ? name.substring(EXPERIMENTAL.length()) : name;
        return isSupported(bare) ? bare : name;
    }

    /** Every name with this prefix is accepted, and it may or may not take a value. */
    static boolean isExperimental(String name) {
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
        int[] row = IntStream.rangeClosed(0, b.length()).toArray();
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

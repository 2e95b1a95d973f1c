package io.jangada.server.config;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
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

    /** Any value but {@code off} is an error. */
    static final String PROXY = "proxy";

    /** Any value is an error. */
    static final String WAL_DIR = "wal-dir";

    /** The flags of etcd 3.4 to 3.7 that are accepted with a warning and have no effect. */
    static final List<IgnoredGroup> IGNORED_GROUPS =
            List.of(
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
                                    "wait-cluster-ready-timeout downgrade-check-time",
                                    "grpc-additional-server-options snapshot-catch-up-entries"),
                            names(
                                    "initial-election-tick-advance socket-reuse-port",
                                    "socket-reuse-address set-member-localaddr",
                                    "next-cluster-version-compatible")));

    private static final SortedSet<String> IGNORED = ignored(IgnoredGroup::withValue);
    private static final SortedSet<String> IGNORED_SWITCHES = ignored(IgnoredGroup::switches);

    /** Flags of etcd 0.4 that etcd still accepts and ignores. They need no value. */
    static final SortedSet<String> OBSOLETE =
            names(
                    "cluster-active-size cluster-remove-delay cluster-sync-interval force",
                    "max-result-buffer max-retry-attempts peer-heartbeat-interval",
                    "peer-election-timeout retry-interval snapshot v vv",
                    "test.coverprofile test.outputdir");

    private KnownFlags() {}

    static Stream<Flag<?>> supported() {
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
                || name.equals(WAL_DIR);
    }

    /** Whether the flag is known, and no value of it has any effect. */
    static boolean isIgnored(String name) {
        return isKnown(name)
                && !isSupported(name)
                && !DISCOVERY.contains(name)
                && !List.of(PROXY, WAL_DIR).contains(name);
    }

    /** Whether the flag is boolean, and so true without a value. */
    static boolean isSwitch(String name) {
        return IGNORED_SWITCHES.contains(name)
                || OBSOLETE.contains(name)
                || supported().anyMatch(flag -> flag.name().equals(name) && flag.isSwitch());
    }

    /** Whether the flag's value is a duration. */
    static boolean isDuration(String name) {
        return supported()
                .anyMatch(flag ->
                        flag.name().equals(name) && flag.placeholder().equals(FlagType.TIME));
    }

    /** Removes the prefix {@code experimental-} from the name of a known flag. */
    static String canonicalName(String name) {
        String bare = name.startsWith(EXPERIMENTAL) ? name.substring(EXPERIMENTAL.length()) : name;
        return isKnown(bare) ? bare : name;
    }

    /** The names that a user may have meant, which excludes the obsolete ones. */
    static SortedSet<String> current() {
        SortedSet<String> all = names(WAL_DIR);
        all.addAll(IGNORED);
        all.addAll(IGNORED_SWITCHES);
        supported().forEach(flag -> all.add(flag.name()));
        return all;
    }

    /** Returns the known flag that {@code name} is most likely a typo of. */
    static Optional<String> nearest(String name) {
        return Spelling.nearest(name, current());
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

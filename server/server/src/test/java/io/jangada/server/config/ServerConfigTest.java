package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.internal.timer.AutoCompaction;
import io.jangada.node.ReadMode;
import io.jangada.node.SnapshotPolicy;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.etcd.rpc.UserRateLimiter;
import io.jangada.server.support.CommandResult;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Parsing and validation of the server's flags, environment variables and configuration file. */
final class ServerConfigTest {
    private static ServerConfig config(String... arguments) throws StartupException {
        return ConfigLoader.load(Flags.read(List.of(arguments), Map.of()));
    }

    @Test
    void defaultsMatchEtcd() throws StartupException {
        ServerConfig config = config();
        assertThat(config.name()).isEqualTo("default");
        assertThat(config.dataDir()).hasToString("default.jangada");
        assertThat(config.cluster()).hasToString("default=http://localhost:2380");
        assertThat(MemberUrl.join(config.listenClientUrls())).isEqualTo("http://localhost:2379");
        assertThat(config.heartbeatMillis()).isEqualTo(100);
        assertThat(config.electionMillis()).isEqualTo(1000);
        assertThat(config.quotaBytes()).isEqualTo(2L << 30);
        assertThat(config.txnOpsMax()).isEqualTo(128);
        assertThat(config.requestBytesMax()).isEqualTo(1_572_864);
        assertThat(config.receiveBytesMax()).isEqualTo(2_097_152);
        assertThat(config.warnings()).isEmpty();
    }

    /** Containers often know each other by host name and themselves by IP address. */
    @Test
    void acceptsAdvertisedAddressThatResolvesLikeTheListedHost() throws StartupException {
        ServerConfig config =
                config(
                        "--initial-advertise-peer-urls=http://127.0.0.1:7",
                        "--initial-cluster=default=http://localhost:7");
        assertThat(config.advertisePeerUrls())
                .isEqualTo(config.cluster().peerUrls().get("default"));
        assertThatThrownBy(() ->
                        config(
                                "--initial-advertise-peer-urls=http://127.0.0.1:8",
                                "--initial-cluster=default=http://localhost:7"))
                .hasMessage(
                        "--initial-cluster has http://localhost:7 for default, but"
                                + " --initial-advertise-peer-urls is http://127.0.0.1:8");
    }

    @Test
    void acceptsTheTimeoutsOfTheRaftPaper() throws StartupException {
        ServerConfig config = config("--heartbeat-interval", "30", "--election-timeout", "150");
        assertThat(config.heartbeatMillis()).isEqualTo(30);
        assertThat(config.electionMillis()).isEqualTo(150);
    }

    @Test
    void parsesNumbersAndDurations() throws Exception {
        ServerConfig config =
                config(
                        "--max-learners=2",
                        "--max-concurrent-streams=7",
                        "--grpc-keepalive-interval=90s",
                        "--auto-compaction-mode=revision",
                        "--auto-compaction-retention=1000",
                        "--auth-token-ttl=60",
                        "--user-requests-per-second=3",
                        "--user-bytes-per-second=4000",
                        "--bcrypt-cost=4");
        assertThat(config.learnersMax()).isEqualTo(2);
        assertThat(config.streamsMax()).isEqualTo(7);
        assertThat(config.keepaliveInterval()).hasSeconds(90);
        assertThat(config.compaction()).isEqualTo(new AutoCompaction.Revisions(1000));
        assertThat(config.tokenTtl()).hasSeconds(60);
        assertThat(config.userRate()).isEqualTo(new UserRateLimiter.Rate(3, 4000));
        assertThat(config.bcryptCost()).isEqualTo(4);
    }

    @Test
    void acceptsEveryGoFlagSyntax() throws StartupException {
        assertThat(config("--name", "a").name()).isEqualTo("a");
        assertThat(config("--name=a").name()).isEqualTo("a");
        assertThat(config("-name=a").name()).isEqualTo("a");
        assertThat(config("--name", "a", "--name", "b").name()).isEqualTo("b");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "T, true", "TRUE, true", "0, false", "f, false", "False, false"})
    void parsesBooleansAsGoDoes(String text, boolean isOn) throws StartupException {
        assertThat(config("--strict-reconfig-check=" + text).strictReconfigCheck()).isEqualTo(isOn);
        assertThat(config("--force-new-cluster=" + text).forceNewCluster()).isEqualTo(isOn);
    }

    @Test
    void flagsOverrideTheEnvironment() throws StartupException {
        Map<String, String> environment =
                Map.of("ETCD_NAME", "env", "ETCD_MAX_TXN_OPS", "7", "ETCD_MAX_LEARNERS", "");
        ServerConfig config = ConfigLoader.load(Flags.read(List.of("--name", "flag"), environment));
        assertThat(config.name()).isEqualTo("flag");
        assertThat(config.txnOpsMax()).isEqualTo(7);
        assertThat(config.dataDir()).hasToString("flag.jangada");
    }

    @Test
    void readsTheConfigFile(@TempDir Path folder) throws Exception {
        String file =
                file(
                        folder,
                        """
                        # As etcd's own sample.
                        name: 'on'
                        data-dir:
                        listen-client-urls: http://localhost:1,http://localhost:2
                        advertise-client-urls: [http://localhost:3, http://localhost:4]
                        max-txn-ops: 7
                        quota-backend-bytes: 0
                        snapshot-count: 10000
                        strict-reconfig-check: false
                        leader-priority: 3
                        linearizable-reads: lease
                        client-transport-security:
                          auto-tls: false
                        log-outputs: [stderr]
                        """);
        Flags flags = Flags.read(List.of("--config-file", file), Map.of());
        ServerConfig config = ConfigLoader.load(flags);
        assertThat(config.name()).isEqualTo("on");
        assertThat(config.dataDir()).hasToString("on.jangada");
        assertThat(config.listenClientUrls()).hasSize(2);
        assertThat(MemberUrl.join(config.advertiseClientUrls()))
                .isEqualTo("http://localhost:3,http://localhost:4");
        assertThat(config.txnOpsMax()).isEqualTo(7);
        assertThat(config.quotaBytes()).isEqualTo(2L << 30);
        assertThat(config.snapshots().entries()).isEqualTo(10_000);
        assertThat(config.warnings()).isEmpty();
        assertThat(config.strictReconfigCheck()).isFalse();
        assertThat(config.leaderPriority()).isEqualTo(3);
        assertThat(config.readMode()).isEqualTo(ReadMode.LEASE);
        ServerConfig usual = ConfigLoader.load(Flags.read(List.of(), Map.of()));
        assertThat(usual.leaderPriority()).isZero();
        assertThat(usual.readMode()).isEqualTo(ReadMode.READ_INDEX);
        assertThat(Flags.read(List.of(), Map.of("ETCD_CONFIG_FILE", file)).values())
                .isEqualTo(flags.values());
        assertThat(Flags.read(List.of("--config-file", file(folder, "# none")), Map.of()).values())
                .containsOnlyKeys("config-file");
    }

    @Test
    void configFileMayOmitAdvertiseClientUrls(@TempDir Path folder) throws Exception {
        ServerConfig config =
                config("--config-file", file(folder, "listen-client-urls: http://localhost:1"));
        assertThat(MemberUrl.join(config.advertiseClientUrls())).isEqualTo("http://localhost:2379");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "name: [ | is not YAML: ",
                "`` | is empty",
                "- name | is not a mapping of NAME: VALUE",
                "<<: a | needs a mapping or a list of mappings after << in line 1",
                "&a {<<: *a} | merges a mapping into itself with << in line 1",
            })
    void reportsMalformedOrMissingConfigFile(String text, String end, @TempDir Path folder)
            throws Exception {
        String file = file(folder, text.strip());
        assertThatThrownBy(() -> config("--config-file", file))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith("--config-file: " + file + " " + end.strip())
                .hasMessageMatching("[^\\n]*");
        assertThatThrownBy(() -> config("--config-file", folder + "/none"))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith("--config-file: " + folder + "/none cannot be read");
    }

    private static String file(Path folder, String text) throws IOException {
        return Files.writeString(folder.resolve("etcd.yml"), text).toString();
    }

    @Test
    void quotaIsIndependentOfTheHeap() throws StartupException {
        assertThat(config("--quota-backend-bytes", "7").quotaBytes()).isEqualTo(7);
        assertThat(config("--quota-backend-bytes", "-1").quotaBytes()).isEqualTo(Long.MAX_VALUE);
        ServerConfig large = config("--quota-backend-bytes", "1000000000000");
        assertThat(large.quotaBytes()).isEqualTo(1_000_000_000_000L);
    }

    @Test
    void warnsOfAQuotaAboveWhatARestoreTakes() throws StartupException {
        assertThat(config("--quota-backend-bytes=" + (64L << 30)).warnings()).isEmpty();
        for (long quota : List.of((64L << 30) + 1, -1L)) {
            assertThat(config("--quota-backend-bytes=" + quota).warnings())
                    .singleElement()
                    .asString()
                    .contains(quota + " lets the store grow beyond 64 GiB");
        }
    }

    /** Each member would start as a cluster of its own. */
    @Test
    void rejectsDiscoveryWithoutInitialCluster() throws StartupException {
        for (String flag : List.of("--discovery", "--discovery-srv", "--discovery-endpoints")) {
            assertThatThrownBy(() -> config(flag, "example.com"))
                    .hasMessage(flag + " is not supported; list the members in --initial-cluster");
        }
        String[] both = {
            "--discovery-srv=example.com",
            "--initial-cluster=default=http://localhost:2380,b=http://b:1"
        };
        assertThat(config(both).warnings()).hasSize(1);
    }

    @Test
    void snapshotFlagsSetTheSnapshotPolicy() throws StartupException {
        assertThat(config().snapshots()).isEqualTo(SnapshotPolicy.DEFAULT);
        SnapshotPolicy asked =
                config(
                                "--snapshot-count=10000",
                                "--snapshot-bytes=77",
                                "--snapshot-catchup-entries=0")
                        .snapshots();
        assertThat(asked.entries()).isEqualTo(10_000);
        assertThat(asked.bytes()).isEqualTo(77);
        assertThat(asked.keepEntries()).isZero();
        assertThat(config("--snapshot-count=0").snapshots()).isEqualTo(SnapshotPolicy.DEFAULT);
    }

    @Test
    void zeroMeansDisabledOrDefault() throws StartupException {
        assertThat(config("--auto-compaction-retention=0h").compaction()).isNull();
        assertThat(config("--auto-compaction-retention=0").compaction()).isNull();
        assertThat(config("--watch-progress-notify-interval=0s").watchProgressInterval())
                .hasMinutes(10);
        ServerConfig often = config("--watch-progress-notify-interval=50ms");
        assertThat(often.watchProgressInterval()).hasMillis(100);
        assertThat(often.warnings())
                .containsExactly(
                        "--watch-progress-notify-interval 50ms is below the minimum; using 100ms");
    }

    @ParameterizedTest
    @CsvSource({"yes, true", "On, true", "y, true", "NO, false", "off, false", "n, false"})
    void configFileAcceptsYamlBooleans(String word, boolean isOn, @TempDir Path folder)
            throws Exception {
        String file = file(folder, "name: yes\nstrict-reconfig-check: " + word);
        assertThat(config("--config-file", file).strictReconfigCheck()).isEqualTo(isOn);
        assertThat(config("--config-file", file).name()).isEqualTo("yes");
    }

    @Test
    void warnsOnceAboutEachIgnoredFlag() throws StartupException {
        Flags flags =
                Flags.read(
                        List.of(
                                "--pre-vote",
                                "--max-snapshots",
                                "5",
                                "--experimental-memory-mlock",
                                "--experimental-downgrade-check-time=5s",
                                "--socket-reuse-port",
                                "--wait-cluster-ready-timeout",
                                "1s",
                                "--client-cert-file=a"),
                        Map.of("ETCD_MAX_SNAPSHOTS", "6", "ETCD_NO_SUCH", "x"));
        assertThat(flags.values()).isEmpty();
        assertThat(flags.warnings())
                .containsExactly(
                        "environment variable ETCD_NO_SUCH is not a known setting",
                        "--client-cert-file is accepted and has no effect",
                        "--downgrade-check-time is accepted and has no effect",
                        "--max-snapshots is accepted and has no effect",
                        "--memory-mlock is accepted and has no effect",
                        "--pre-vote is accepted and has no effect",
                        "--socket-reuse-port is accepted and has no effect",
                        "--wait-cluster-ready-timeout is accepted and has no effect");
    }

    @Test
    void acceptsEveryFlagOfEtcd() throws IOException {
        Tools.require("etcd");
        Process etcd = new ProcessBuilder("etcd", "--help").redirectErrorStream(true).start();
        String help = new String(etcd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        List<MatchResult> flags =
                Pattern.compile("(?m)^  --(\\S+)(.*)").matcher(help).results().toList();
        assertThat(flags).hasSizeGreaterThan(50);
        for (MatchResult flag : flags) {
            String name = KnownFlags.canonicalName(flag.group(1));
            assertThat(KnownFlags.isKnown(name)).as(name).isTrue();
            if (flag.group(2).matches(" '(true|false)'")) {
                assertThat(KnownFlags.isSwitch(name)).as(name).isTrue();
            }
        }
    }

    @Test
    void acceptsSupportedFlagsWithExperimentalPrefix() throws StartupException {
        List<String> arguments =
                List.of(
                        "--experimental-peer-skip-client-san-verification",
                        "--experimental-max-learners",
                        "3",
                        "--experimental-snapshot-catchup-entries=7");
        Map<String, String> environment =
                Map.of("ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s");
        Flags flags = Flags.read(arguments, environment);
        assertThat(flags.get(ServerFlags.PEER_SKIP_CLIENT_SAN_VERIFICATION)).isTrue();
        ServerConfig config = ConfigLoader.load(flags);
        assertThat(config.learnersMax()).isEqualTo(3);
        assertThat(config.snapshots().keepEntries()).isEqualTo(7);
        assertThat(config.watchProgressInterval()).hasSeconds(5);
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void plainNumberInConfigFileIsNanoseconds(@TempDir Path folder) throws Exception {
        String text =
                """
                grpc-keepalive-interval: 7200000000000
                experimental-watch-progress-notify-interval: 5000000000
                auto-compaction-retention: 1
                """;
        ServerConfig config = config("--config-file", file(folder, text));
        assertThat(config.keepaliveInterval()).hasHours(2);
        assertThat(config.watchProgressInterval()).hasSeconds(5);
        assertThat(config.compaction()).isEqualTo(new AutoCompaction.Time(Duration.ofHours(1)));
        assertThat(
                        config("--config-file", file(folder, "grpc-keepalive-interval: 0"))
                                .keepaliveInterval())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "--nmae x | unknown flag --nmae; did you mean --name?",
                "--entirely-unheard-of x | unknown flag --entirely-unheard-of",
                "name | \"name\" is not a flag",
                "--name | --name needs a value",
                "--heartbeat-interval ten | --heartbeat-interval: \"ten\" is not an integer",
                "--heartbeat-interval 0 | --heartbeat-interval must be between 1 and 50000, was 0",
                "--election-timeout 50001 | --election-timeout must be between 1 and 50000, was"
                        + " 50001",
                "--election-timeout 499 | --election-timeout 499 must be at least 5 times"
                        + " --heartbeat-interval 100",
                "--initial-cluster-state old | --initial-cluster-state: \"old\" is not one of new,"
                        + " existing",
                "--log-level loud | --log-level: \"loud\" is not one of debug, info, warn, error,"
                        + " panic, fatal",
                "--max-request-bytes -1 | --max-request-bytes must not be negative, was -1",
                "--listen-client-urls http://h:1 | --advertise-client-urls is required when"
                        + " --listen-client-urls is set",
                "--listen-peer-urls localhost:2380 | --listen-peer-urls: \"localhost:2380\" is not"
                        + " of the form http://host:port or https://host:port",
                "--listen-peer-urls http://h | --listen-peer-urls: \"http://h\" is not of the form"
                        + " http://host:port or https://host:port",
                "--listen-peer-urls http://h:1/path | --listen-peer-urls: \"http://h:1/path\" is"
                        + " not of the form http://host:port or https://host:port",
                "--listen-peer-urls http://h:99999 | --listen-peer-urls: \"http://h:99999\" is not"
                        + " of the form http://host:port or https://host:port",
                "--listen-peer-urls http://[::1 | --listen-peer-urls: \"http://[::1\" is not of"
                        + " the form http://host:port or https://host:port",
                "--listen-peer-urls https://h:1 | https://h:1 needs --peer-cert-file and"
                        + " --peer-key-file, or --peer-auto-tls",
                "--initial-cluster a | --initial-cluster: \"a\" is not of the form name=URL",
                "--initial-cluster b=http://h:1 | --initial-cluster b=http://h:1 does not contain"
                        + " this member's name, default",
                "--initial-cluster default=http://h:1 | --initial-cluster has http://h:1 for"
                        + " default, but --initial-advertise-peer-urls is http://localhost:2380",
                "--initial-cluster a=http://h:1,b=http://h:1 | --initial-cluster: http://h:1 is"
                        + " listed twice",
            })
    void reportsInvalidFlagsInOneSentence(String arguments, String message) {
        assertThatThrownBy(() -> config(arguments.strip().split(" ")))
                .isInstanceOf(StartupException.class)
                .hasMessage(message.strip());
    }

    @Test
    void helpListsFlagsByTopic() {
        CommandResult help = CommandResult.runServer("--help");
        assertThat(help.exit()).isZero();
        List<String> order = new ArrayList<>();
        for (ServerFlags.Group group : ServerFlags.GROUPS) {
            order.add("\n\n" + group.title() + "\n");
            group.flags()
                    .forEach(flag ->
                            order.add("  --" + flag.name() + (flag.isSwitch() ? "[=" : " ")));
        }
        assertThat(ServerFlags.GROUPS).hasSizeGreaterThan(4);
        assertThat(help.out()).containsSubsequence(order);
    }
}

package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.support.CommandResult;
import io.jangada.server.support.TestMember;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Flag values that etcd accepts, with the meaning that they have there. */
final class FlagValuesTest {
    @TempDir private Path folder;

    private static ServerConfig config(String... arguments) throws StartupException {
        return ConfigLoader.load(Flags.read(List.of(arguments), Map.of()));
    }

    private static String effectiveValue(ServerConfig config, String flag) {
        return String.valueOf(
                switch (flag) {
                    case "snapshot-count" -> config.snapshots().entries();
                    case "scrub-interval" -> config.scrubInterval();
                    case "max-request-bytes" -> config.requestBytesMax();
                    case "max-txn-ops" -> config.txnOpsMax();
                    case "max-learners" -> config.learnersMax();
                    case "max-concurrent-streams" -> config.streamsMax();
                    case "auth-token-ttl" -> config.tokenTtl();
                    case "bcrypt-cost" -> config.bcryptCost();
                    case "grpc-keepalive-interval" -> config.keepaliveInterval();
                    case "watch-progress-notify-interval" -> config.watchProgressInterval();
                    case "auto-compaction-retention" -> config.compaction();
                    case "metrics" -> config.extensiveMetrics();
                    case "log-level" -> config.log().level();
                    case "log-outputs" -> config.log().outputs();
                    case "cors" -> config.http().allowedOrigins();
                    case "initial-cluster" -> config.cluster();
                    case "listen-peer-urls" -> config.listenPeerUrls();
                    case "advertise-client-urls" -> config.advertiseClientUrls();
                    default -> throw new IllegalArgumentException(flag);
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    snapshot-count | 0x10 | 16
                    snapshot-count | 0o20 | 16
                    snapshot-count | 0b1_0000 | 16
                    snapshot-count | 10_000 | 10000
                    snapshot-count | 09 | 9
                    snapshot-count | 1e+06 | 1000000
                    scrub-interval | 0 | PT0S
                    scrub-interval | 24h | PT24H
                    max-request-bytes | 10485760 | 10485760
                    max-learners | -1 | 0
                    max-concurrent-streams | 0 | 4294967295
                    max-concurrent-streams | 4294967295 | 4294967295
                    auth-token-ttl | 0 | PT5M
                    grpc-keepalive-interval | .5h | PT30M
                    grpc-keepalive-interval | +1.h2m3.5s | PT1H2M3.5S
                    grpc-keepalive-interval | 2000000\u00b5s | PT2S
                    grpc-keepalive-interval | 2000000\u03bcs | PT2S
                    grpc-keepalive-interval | 0.0s | PT0S
                    grpc-keepalive-interval | -1s | PT0S
                    watch-progress-notify-interval | -1s | PT10M
                    auto-compaction-retention | 010 | Time[period=PT10H]
                    auto-compaction-retention | +5 | Time[period=PT5H]
                    auto-compaction-retention | 0.5h | Time[period=PT30M]
                    auto-compaction-retention | 0h0m0s | null
                    auto-compaction-retention | 9999999 | Time[period=PT2562047H47M16.854775807S]
                    log-level | dpanic | error
                    log-level | warning | warn
                    log-outputs | file:///var/log/a,default | [/var/log/a, stderr]
                    cors | http://a:1, HTTP://b_c:2 | [HTTP://b_c:2, http://a:1]
                    initial-cluster | ,default=http://localhost:2380, | default=http://localhost:2380
                    initial-cluster | default=http://localhost:2380,=http://b:1 | =http://b:1,default=http://localhost:2380
                    listen-peer-urls | http://127.0.0.1:1, http://127.0.0.1:1 | [http://127.0.0.1:1]
                    advertise-client-urls | '' | [http://localhost:2379]
                    """)
    void honoursValue(String flag, String text, String expected) throws StartupException {
        ServerConfig config = config("--" + flag, text);
        assertThat(effectiveValue(config, flag)).isEqualTo(expected);
        assertThat(config.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    max-request-bytes | 0 | 1
                    max-txn-ops | 0 | 1
                    scrub-interval | 1ms | PT0.1S
                    max-txn-ops | 4294967296 | 2147483647
                    snapshot-count | 18446744073709551615 | 9223372036854775807
                    snapshot-count | 010 | 8
                    auth-token-ttl | 3153600000 | PT298261H37M4S
                    bcrypt-cost | 0 | 10
                    grpc-keepalive-interval | 500ms | PT1S
                    auto-compaction-retention | 1ms | Time[period=PT0.1S]
                    auto-compaction-retention | -1h | null
                    metrics | all | false
                    """)
    void startsWithNearestValueAndWarns(String flag, String text, String used)
            throws StartupException {
        ServerConfig config = config("--" + flag + "=" + text);
        assertThat(effectiveValue(config, flag)).isEqualTo(used);
        assertThat(config.warnings()).singleElement().asString().startsWith("--" + flag);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    snapshot-count | 1.5
                    snapshot-count | 0x
                    snapshot-count | 1e999999999
                    snapshot-count | -1
                    quota-backend-bytes | 8GB
                    grpc-keepalive-interval | 5
                    grpc-keepalive-interval | 1d
                    grpc-keepalive-interval | -
                    auto-compaction-retention | -1
                    auto-compaction-retention | 0.5
                    initial-cluster | ,
                    auth-token | simple,ttl=5m
                    bcrypt-cost | 40
                    peer-cert-allowed-cn | ,
                    client-cert-allowed-hostname | ' '
                    """)
    void refusesValueAndNamesFlag(String flag, String text) {
        assertThatThrownBy(() -> config("--" + flag + "=" + text))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith("--" + flag);
    }

    @Test
    void revisionModeCountsTheNanosecondsOfADuration() throws StartupException {
        ServerConfig config =
                config("--auto-compaction-mode=revision", "--auto-compaction-retention=1h");
        assertThat(config.compaction()).hasToString("Revisions[count=3600000000000]");
        assertThat(config.warnings()).singleElement().asString().contains("=periodic");
    }

    @Test
    void defaultInitialClusterFollowsTheMemberName() throws StartupException {
        ServerConfig config = config("--name=a", "--initial-cluster=default=http://localhost:2380");
        assertThat(config.cluster()).hasToString("a=http://localhost:2380");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--",
                "-v",
                "--peer-election-timeout=5",
                "--disable-log-sampling",
                "--version=false"
            })
    void acceptsArgumentWithoutEffect(String argument) throws StartupException {
        assertThat(config("--name=a", argument).name()).isEqualTo("a");
    }

    @Test
    void emptyConfigFileFlagLeavesTheVariableInForce() throws Exception {
        Path file = Files.writeString(folder.resolve("etcd.yml"), "name: a");
        Flags flags =
                Flags.read(List.of("--config-file="), Map.of("ETCD_CONFIG_FILE", file.toString()));
        assertThat(flags.text(ServerFlags.NAME)).isEqualTo("a");
    }

    @Test
    void jwtTakesEmptyOptionsAndAShortTtl() throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "k".repeat(32));
        String jwt = "--auth-token=jwt,sign-method=HS256,pub-key=,priv-key=" + key;
        assertThat(config(jwt + ",ttl=").signedTokens()).isNotNull();
        assertThat(config(jwt + ",ttl=500ms").warnings())
                .contains("--auth-token: ttl=500ms is below the minimum; using 1s");
    }

    @Test
    void memberStartsWithAdjustedValuesAndRestartsWithAMalformedInitialCluster() throws Exception {
        String[] flags = {
            "--max-request-bytes=10485760",
            "--grpc-keepalive-interval=500ms",
            "--auth-token-ttl=0",
            "--max-concurrent-streams=0",
            "--max-txn-ops=18446744073709551615",
            "--snapshot-count=18446744073709551615",
            "--auto-compaction-mode=revision",
            "--auto-compaction-retention=1h"
        };
        try (TestMember member = TestMember.start(folder, flags);
                Client client = client(member)) {
            client.txn(Operation.Txn.when().then(Operation.Put.of("k", "v".repeat(3_000_000))));
        }
        try (TestMember member = TestMember.start(folder, "--initial-cluster=default=");
                Client client = client(member)) {
            assertThat(client.get(Operation.Get.of(Range.key("k"))).kvs()).hasSize(1);
        }
    }

    private static Client client(TestMember member) {
        return Client.builder()
                .endpoints(List.of("127.0.0.1:" + member.address().getPort()))
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--version", "-version", "--version=true"})
    void printsVersionAsEtcdDoes(String flag) {
        CommandResult result = CommandResult.runServer("--name", "a", flag);
        assertThat(result.exit()).isZero();
        assertThat(result.out())
                .startsWith("etcd Version: " + ReportedVersions.SERVER + "\n")
                .contains("Jangada Version: " + ReportedVersions.JANGADA + "\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-h", "--h", "-help", "--help"})
    void printsHelp(String flag) {
        CommandResult result = CommandResult.runServer(flag);
        assertThat(result.exit()).isZero();
        assertThat(result.out()).startsWith("Usage: jangada server");
    }
}

package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.datadir.ConfigLoader;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Map;

final class TracingConfigTest {
    private static ServerConfig load(String... flags) throws StartupException {
        return ConfigLoader.load(Flags.read(List.of(flags), Map.of()));
    }

    @Test
    void isOffUntilEnabledAndHasTheDefaultsOfEtcd() throws StartupException {
        assertThat(load("--distributed-tracing-sampling-rate=5").tracing()).isNull();
        assertThat(load("--enable-distributed-tracing").tracing())
                .isEqualTo(new TracingConfig("localhost", 4317, "etcd", "", 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--", "--experimental-"})
    void takesBothSpellings(String prefix) throws StartupException {
        ServerConfig config =
                load(
                        prefix + "enable-distributed-tracing",
                        prefix + "distributed-tracing-address=[::1]:14317",
                        prefix + "distributed-tracing-service-name",
                        "store",
                        prefix + "distributed-tracing-instance-id=a",
                        prefix + "distributed-tracing-sampling-rate=1000000");
        assertThat(config.tracing())
                .isEqualTo(new TracingConfig("[::1]", 14317, "store", "a", 1_000_000));
        assertThat(config.warnings()).noneMatch(line -> line.contains("tracing"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--enable-distributed-tracing=maybe",
                "--distributed-tracing-address=collector",
                "--distributed-tracing-address=collector:65536",
                "--distributed-tracing-address=a b:1",
                "--distributed-tracing-address=http://user:hunter2@collector:4317",
                "--distributed-tracing-sampling-rate=0.5",
                "--distributed-tracing-sampling-rate=-1",
                "--distributed-tracing-sampling-rate=1000001"
            })
    void refusesAMalformedValue(String flag) {
        assertThatThrownBy(() -> load("--enable-distributed-tracing", flag))
                .isInstanceOf(StartupException.class)
                .hasMessageStartingWith(flag.substring(0, flag.indexOf('=')))
                .hasMessageNotContaining("hunter2");
    }
}

package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.database.consistency.CheckPolicy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

final class ConsistencyCheckFlagsTest {
    private final List<String> warnings = new ArrayList<>();

    private CheckPolicy read(String arguments) throws StartupException {
        Flags flags = Flags.read(List.of(arguments.split(" ", -1)), Map.of());
        warnings.addAll(flags.warnings());
        return ConsistencyCheckFlags.read(flags, 1000, warnings);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --name=a | PT1H | PT0S | false
                    --corrupt-check-time=0 | PT0S | PT0S | false
                    --experimental-corrupt-check-time 5m | PT5M | PT0S | false
                    --experimental-initial-corrupt-check | PT1H | PT0S | true
                    --experimental-initial-corrupt-check=false --name=a | PT1H | PT0S | false
                    --feature-gates=InitialCorruptCheck=true,CompactHashCheck=true | PT1H | PT1M | true
                    --feature-gates=AllAlpha=true,InitialCorruptCheck=false | PT1H | PT1M | false
                    --compact-hash-check-time=5s | PT1H | PT0S | false
                    --experimental-compact-hash-check-enabled --compact-hash-check-time=5s | PT1H | PT5S | false
                    """)
    void readsEtcdsSpellings(
            String arguments, Duration interval, Duration compactionInterval, boolean atStart)
            throws StartupException {
        CheckPolicy policy = read(arguments);

        assertThat(policy.interval()).isEqualTo(interval);
        assertThat(policy.compactionInterval()).isEqualTo(compactionInterval);
        assertThat(policy.atStart()).isEqualTo(atStart);
        assertThat(warnings).isEmpty();
    }

    @Test
    void warnsAboutWhatHasNoEffectOrWasAdjusted() throws StartupException {
        CheckPolicy policy =
                read("--feature-gates=LeaseCheckpoint=true" + " --corrupt-check-time=1ms");

        assertThat(policy.atStart()).isFalse();
        assertThat(policy.interval()).isEqualTo(Duration.ofMillis(100));
        assertThat(warnings)
                .containsExactly(
                        "--feature-gates: LeaseCheckpoint is accepted and has no effect",
                        "--corrupt-check-time 1ms is out of range; using 100ms");
    }

    @Test
    void rejectsTimeThatIsNoDuration() {
        assertThatThrownBy(() -> read("--corrupt-check-time=often"))
                .hasMessageContaining("--corrupt-check-time: \"often\" is not a duration");
    }
}

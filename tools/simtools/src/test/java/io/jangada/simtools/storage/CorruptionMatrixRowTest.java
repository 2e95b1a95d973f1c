package io.jangada.simtools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.storage.CorruptionMatrixRow.CorruptionKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class CorruptionMatrixRowTest {
    @Test
    void sampledClustersRecoverOrNameALostEntry() {
        ScoreboardRow row = new CorruptionMatrixRow(97);
        RowTally tally = row.run();
        assertThat(tally.violations()).isEmpty();
        assertThat(row.passed(tally)).isTrue();
        for (CorruptionKind kind : CorruptionKind.values()) {
            assertThat(tally.of("combinations, " + kind)).isEqualTo(43);
            assertThat(tally.of("correct, " + kind)).isPositive();
        }
    }

    @Test
    @Tag("slow")
    void clustersRecoverOrNameALostEntry() {
        RowTally tally = new CorruptionMatrixRow(5).run();
        assertThat(tally.violations()).isEmpty();
        assertThat(tally.of("combinations, FLIPPED")).isEqualTo(820);
    }

    @Test
    void coversAllCombinations() {
        CorruptionMatrixRow row = new CorruptionMatrixRow();
        assertThat(row.parts()).hasSize(3 * 4096);
        int recoverable = 0;
        for (int combination = 0; combination < 4096; combination++) {
            int lost = combination & combination >>> 4 & combination >>> 8 & 0xf;
            recoverable += lost == 0 ? 1 : 0;
        }
        assertThat(recoverable).isEqualTo(2401);
    }
}

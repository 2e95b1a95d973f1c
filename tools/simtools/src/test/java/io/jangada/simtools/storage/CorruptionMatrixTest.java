package io.jangada.simtools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.simtools.storage.CorruptionMatrix.CorruptionKind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
final class CorruptionMatrixTest {
    @Test
    void sampledClustersRecoverOrNameALostEntry() {
        check(new CorruptionMatrix(97), 43);
    }

    @Test
    @Tag("slow")
    void clustersRecoverOrNameALostEntry() {
        check(new CorruptionMatrix(1), 4096);
    }

    private static void check(CorruptionMatrix matrix, int combinations) {
        Tally tally = Cases.run(matrix.parts());
        for (CorruptionKind kind : CorruptionKind.values()) {
            assertThat(tally.of("combinations, " + kind)).isEqualTo(combinations);
            assertThat(tally.of("correct, " + kind))
                    .isEqualTo(tally.of("recoverable, " + kind))
                    .isPositive();
        }
    }

    @Test
    void coversAllCombinations() {
        CorruptionMatrix matrix = new CorruptionMatrix(1);
        assertThat(matrix.parts()).hasSize(3 * 4096);
        int recoverable = 0;
        for (int combination = 0; combination < 4096; combination++) {
            int lost = combination & combination >>> 4 & combination >>> 8 & 0xf;
            recoverable += lost == 0 ? 1 : 0;
        }
        assertThat(recoverable).isEqualTo(2401);
    }
}

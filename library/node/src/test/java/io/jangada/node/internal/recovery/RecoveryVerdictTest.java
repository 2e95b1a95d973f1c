package io.jangada.node.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.EnumMap;
import java.util.Map;

/**
 * Tests recovery's decision table for a record over all 128 input combinations (R3, R5, R23, R24).
 */
final class RecoveryVerdictTest {
    @Test
    void tableIsCompleteAndNeverDropsAcknowledgedData() {
        Map<RecoveryVerdict, Integer> counts = new EnumMap<>(RecoveryVerdict.class);
        for (int bits = 0; bits < 128; bits++) {
            boolean header = (bits & 1) != 0;
            boolean payload = (bits & 2) != 0;
            boolean identifier = (bits & 4) != 0;
            boolean chain = (bits & 8) != 0;
            boolean beyond = (bits & 16) != 0;
            boolean alone = (bits & 32) != 0;
            boolean torn = (bits & 64) != 0;
            RecoveryVerdict verdict =
                    RecoveryVerdict.of(header, payload, identifier, chain, beyond, torn, alone);
            counts.merge(verdict, 1, Integer::sum);
            boolean whole = header && payload && chain;
            assertThat(verdict == RecoveryVerdict.KEEP).isEqualTo(whole);
            if (!whole && !beyond) {
                assertThat(verdict)
                        .isEqualTo(
                                header && !chain
                                        ? RecoveryVerdict.REFUSE
                                        : RecoveryVerdict.DAMAGED);
            }
            if (verdict == RecoveryVerdict.TRUNCATE) {
                assertThat(beyond && !identifier).isTrue();
            }
            boolean ambiguous = beyond && identifier && !whole && !(header && !chain);
            assertThat(verdict == RecoveryVerdict.TRUNCATE_AND_SAVE)
                    .isEqualTo(ambiguous && (torn || alone));
            assertThat(verdict == RecoveryVerdict.SUSPECT).isEqualTo(ambiguous && !torn && !alone);
        }
        assertThat(counts)
                .isEqualTo(
                        Map.of(
                                RecoveryVerdict.KEEP,
                                16,
                                RecoveryVerdict.TRUNCATE,
                                20,
                                RecoveryVerdict.TRUNCATE_AND_SAVE,
                                15,
                                RecoveryVerdict.SUSPECT,
                                5,
                                RecoveryVerdict.DAMAGED,
                                40,
                                RecoveryVerdict.REFUSE,
                                32));
    }
}

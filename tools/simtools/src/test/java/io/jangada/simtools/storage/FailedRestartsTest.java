package io.jangada.simtools.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.testing.wal.WalHarness;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/** A start renames segments, and a failed fsync may leave their old names durable (R15). */
final class FailedRestartsTest {
    private static final int SEEDS = 2000;
    private static final int RESTARTS_MAX = 6;
    private static final Set<SimDisk.Kind> FAILING =
            EnumSet.of(SimDisk.Kind.FORCE_DIRECTORY, SimDisk.Kind.RENAME);

    private double failureRate;
    private int refusals;

    @ParameterizedTest(name = "last start has room: {0}")
    @ValueSource(booleans = {true, false})
    void survivesAPowerCutAfterRestartsOnAFullDisk(boolean endsWithRoom) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Choice choice = new Random(seed)::nextLong;
            SimDisk disk =
                    new SimDisk((kind, _) -> fault(kind, choice), SimDisk.Later.AT_ONCE, choice);
            int entries = writeLog(disk, choice);
            restartOnFullDisk(disk, 1 + choice.below(RESTARTS_MAX));

            if (endsWithRoom) {
                assertThat(WalHarness.open(disk, false))
                        .as("seed %d, with room", seed)
                        .isInstanceOf(RecoveryResult.Recovered.class);
            }
            disk.powerCut(choice, false);
            RecoveryResult recovery = WalHarness.open(disk, false);

            assertThat(recovery)
                    .as("seed %d, after the power cut: %s", seed, recovery)
                    .isInstanceOfSatisfying(
                            RecoveryResult.Recovered.class,
                            recovered -> assertThat(recovered.log().last()).isEqualTo(entries));
        }
        assertThat(refusals).isGreaterThan(SEEDS);
    }

    /** A start copies a short last segment, and a long one only in part. Some copies are long. */
    private static int writeLog(SimDisk disk, Choice choice) {
        WalHarness wal = WalHarness.create(disk, false).drain().append(1, 1, 3, 1000).drain();
        if (choice.happens(0.5)) {
            disk.killed();
            wal = WalHarness.reopen(disk, false, wal.model);
            wal.append(4, 1, 1, 800).drain().append(5, 1, 4, 900).drain();
        }
        disk.killed();
        return wal.model.log().size();
    }

    private void restartOnFullDisk(SimDisk disk, int times) {
        failureRate = 0.3;
        for (int i = 0; i < times; i++) {
            if (WalHarness.open(disk, false) instanceof RecoveryResult.Refused) {
                refusals++;
            }
            disk.killed();
        }
        failureRate = 0;
    }

    private SimDisk.Fault fault(SimDisk.Kind kind, Choice choice) {
        return FAILING.contains(kind) && choice.happens(failureRate)
                ? SimDisk.Fault.NO_SPACE
                : SimDisk.Fault.NONE;
    }
}

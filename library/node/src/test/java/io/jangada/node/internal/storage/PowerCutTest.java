package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.wal.WalHarness;
import io.jangada.testing.wal.WalModel;
import io.jangada.testing.wal.WalRecoveryChecker;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Cuts the power after each disk operation of a workload and checks that nothing acknowledged is
 * lost. It samples the subsets of unsynced data for speed; WalPowerCutsTest in module simtools
 * tries them all.
 */
@Tag("long")
final class PowerCutTest {
    /** With at most this many unsynced units, all subsets are tried; with more, a random sample. */
    private static final int EXHAUSTIVE = 6;

    private static final int SAMPLES = 24;

    /** The workload that runs until the power fails. */
    @FunctionalInterface
    private interface Workload {
        void run(MemoryDisk disk, boolean alone, WalModel[] out);
    }

    /** A workload of appends, truncations, votes, segment rolls and a restart. */
    private static void appendWorkload(MemoryDisk disk, boolean alone, WalModel[] out) {
        WalHarness life = WalHarness.create(disk, alone);
        out[0] = life.model;
        life.drain().vote(1, 0xa).drain().append(1, 1, 3, 10).drain();
        life.append(4, 1, 2, 300).append(6, 1, 1, 0).drain();
        life.vote(2, 0).vote(2, 0xb).append(5, 2, 2, 40).drain();
        life.append(7, 2, 20, 90).drain().append(27, 2, 1, 900).drain();
        life.append(26, 3, 1, 900).drain().vote(3, 0xc).drain();
        life.append(27, 3, 3, 700).drain().append(30, 3, 1, 950).drain();
        disk.close();
        WalHarness second = WalHarness.reopen(disk, alone, life.model);
        second.drain().append(31, 3, 2, 60).drain().vote(4, 0).drain();
        second.append(30, 4, 1, 1000).drain().append(31, 4, 4, 1000).drain();
        disk.close();
    }

    /** A workload of compactions, resets and restarts. */
    private static void compactionWorkload(MemoryDisk disk, boolean alone, WalModel[] out) {
        WalHarness life = WalHarness.create(disk, alone);
        out[0] = life.model;
        life.drain().vote(1, 0xa).drain().append(1, 1, 8, 700).drain();
        life.append(9, 1, 2, 700).compact(6).append(7, 2, 3, 900).drain();
        life.append(10, 2, 2, 900).drain().compact(11).drain();
        disk.close();
        WalHarness second = WalHarness.reopen(disk, alone, life.model).drain();
        second.append(12, 2, 2, 800).reset(20, 3).append(21, 3, 1, 60).drain();
        second.append(22, 3, 2, 900).drain().compact(21).drain();
        second.append(24, 3, 2, 900).compact(23).drain();
        disk.close();
        WalHarness third = WalHarness.reopen(disk, alone, life.model).drain();
        third.append(25, 4, 2, 900).drain().reset(30, 4).compact(30).drain();
        third.append(31, 4, 1, 100).drain();
        disk.close();
    }

    /**
     * Cuts the power after operation {@code cut} and passes the possible disk states to {@code
     * crashStates}.
     */
    private static @Nullable WalModel cut(
            Workload life,
            int cut,
            boolean alone,
            Consumer<MemoryDisk> prepare,
            Consumer<MemoryDisk> crashStates) {
        MemoryDisk disk = new MemoryDisk();
        disk.powerFailsAfter = cut;
        prepare.accept(disk);
        WalModel[] promises = {new WalModel()};
        boolean done = true;
        try {
            life.run(disk, alone, promises);
        } catch (MemoryDisk.PowerFailure power) {
            done = false;
        }
        last = promises[0];
        crashStates(disk, cut, crashStates);
        return done ? null : promises[0];
    }

    private static WalModel last = new WalModel();

    private static void crashStates(MemoryDisk disk, int seed, Consumer<MemoryDisk> crashStates) {
        int pending = disk.unsyncedCount();
        if (pending > EXHAUSTIVE) {
            sampled++;
        } else {
            exhausted++;
            for (int subset = 0; subset < 1 << pending; subset++) {
                int chosen = subset;
                crashStates.accept(
                        disk.afterPowerFailure(
                                MemoryDisk.CrashOutcome.of(unit -> (chosen >>> unit & 1) == 1)));
            }
        }
        crashStates.accept(disk.afterPowerFailure(unit -> MemoryDisk.SectorState.NEW));
        Random random = new Random(seed);
        MemoryDisk.SectorState[] landings = MemoryDisk.SectorState.values();
        for (int i = 0; i < SAMPLES; i++) {
            MemoryDisk.SectorState[] drawn = new MemoryDisk.SectorState[pending + 1];
            for (int unit = 0; unit <= pending; unit++) {
                drawn[unit] = landings[random.nextInt(i < SAMPLES / 2 ? 2 : 4)];
            }
            crashStates.accept(disk.afterPowerFailure(unit -> drawn[unit]));
        }
    }

    /** How many power cuts were checked with all subsets; {@link #sampled} counts the others. */
    private static int exhausted;

    private static int sampled;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingAcknowledgedIsLost(boolean alone) {
        assertThat(checkEveryCut(PowerCutTest::appendWorkload, alone)).isGreaterThan(4_000);
        assertThat(exhausted).isGreaterThan(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nothingAcknowledgedIsLostDuringCompaction(boolean alone) {
        assertThat(checkEveryCut(PowerCutTest::compactionWorkload, alone)).isGreaterThan(4_000);
        assertThat(exhausted).isGreaterThan(100);
    }

    /** Returns how many disk states were checked. */
    private static int checkEveryCut(Workload life, boolean alone) {
        exhausted = 0;
        sampled = 0;
        int[] checked = {0};
        boolean done = false;
        for (int cut = 1; !done; cut++) {
            int now = cut;
            done =
                    cut(
                                    life,
                                    cut,
                                    alone,
                                    disk -> {},
                                    crashState -> {
                                        assertThat(
                                                        WalRecoveryChecker.check(
                                                                        crashState, alone, last)
                                                                .violation())
                                                .as("cut after operation %d", now)
                                                .isNull();
                                        checked[0]++;
                                    })
                            == null;
        }
        System.out.printf(
                "power cut, alone=%s: %d cuts with all subsets of up to %d units, %d cuts sampled,"
                        + " %d disk states%n",
                alone, exhausted, EXHAUSTIVE, sampled, checked[0]);
        return checked[0];
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "submit segment-.*",
                "submit vote at 0",
                "submit vote at 4096",
                "force spare.tmp",
                "force tail.tmp",
                "force identity",
                "force vote",
                "force vote.tmp",
                "force identity.tmp",
                "directory after rename spare.tmp",
                "directory after rename tail.tmp",
                "directory after rename vote.tmp",
                "directory after (rename identity.tmp|force identity)",
                "directory after rename segment-.*"
            })
    void everyFsyncIsNeeded(String force) {
        @Nullable String noticed = null;
        for (int cut = 1; noticed == null; cut++) {
            List<MemoryDisk> crashStates = new ArrayList<>();
            WalModel promises =
                    cut(
                            PowerCutTest::appendWorkload,
                            cut,
                            true,
                            disk -> disk.skippedFsyncs = label -> label.matches(force),
                            crashStates::add);
            for (MemoryDisk crashState : crashStates) {
                noticed = WalRecoveryChecker.check(crashState, true, last).violation();
                if (noticed != null) {
                    break;
                }
            }
            if (promises == null) {
                break;
            }
        }
        assertThat(noticed).as("what is lost without: %s", force).isNotNull();
    }

    /**
     * The page cache keeps all writes in order. Otherwise killing both members of a pair could
     * leave neither able to vote.
     */
    @Test
    void killedProcessLeavesNothingSuspect() {
        boolean killed = true;
        for (int cut = 1; killed; cut++) {
            MemoryDisk disk = new MemoryDisk();
            disk.powerFailsAfter = cut;
            killed = false;
            try {
                appendWorkload(disk, false, new WalModel[1]);
            } catch (MemoryDisk.PowerFailure kill) {
                killed = true;
            }
            RecoveryResult.Recovered found = WalHarness.recover(disk.copy(), false);
            assertThat(found.suspectFrom())
                    .as("killed after operation %d", cut)
                    .isGreaterThan(found.log().last());
        }
    }

    @Test
    void recoverySurvivesPowerCut() {
        MemoryDisk disk = new MemoryDisk();
        WalModel[] promises = {new WalModel()};
        appendWorkload(disk, false, promises);
        for (int cut = 1; cut < 40; cut++) {
            MemoryDisk start = disk.copy();
            start.powerFailsAfter = cut;
            try {
                WalHarness.recover(start, false);
            } catch (MemoryDisk.PowerFailure power) {
                crashStates(
                        start,
                        cut,
                        crashState ->
                                assertThat(
                                                WalRecoveryChecker.check(
                                                                crashState, false, promises[0])
                                                        .violation())
                                        .isNull());
            }
        }
    }

    /**
     * After a failed directory fsync, no later fsync makes the name durable unless it changes
     * again.
     */
    @Test
    @DisplayName("R10: recovery renames the reserve segment again at each start")
    void recoveryRenamesReserveSegment() {
        String reserve = "segment-0000000000000003";
        MemoryDisk disk = new MemoryDisk();
        WalHarness life = WalHarness.create(disk, false);
        disk.failing =
                label ->
                        label.matches("directory|delete " + reserve)
                                && disk.list().contains(reserve);
        life.drain();
        assertThat(life.model.failure).startsWith("preallocating " + reserve);

        MemoryDisk next = disk.killed();
        WalHarness.recover(next, false);
        assertThat(next.list()).contains(reserve);
        MemoryDisk cut = next.afterPowerFailure(unit -> MemoryDisk.SectorState.OLD);
        assertThat(WalHarness.recover(cut, false).log().isEmpty()).isTrue();
    }
}

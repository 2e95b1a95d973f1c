package io.jangada.simtools.nemesis;

import static io.jangada.simtools.nemesis.FaultScenarioRun.ELECTION_TIMEOUT;
import static io.jangada.simtools.nemesis.FaultScenarioRun.MS;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SECOND;
import static io.jangada.simtools.nemesis.FaultScenarioRun.SETTLED;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.seed.LoadSize;
import io.jangada.sim.internal.world.Fault;
import io.jangada.simtools.storage.Cases;
import io.jangada.simtools.storage.Cases.SeededPart;
import io.jangada.simtools.storage.Tally;
import io.jangada.testing.Sampling;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A disk is full for 30 seconds and then has free space again. */
@Tag("long")
final class FullDiskSimulationTest {
    private static final long FAULT_NANOS = 30 * SECOND;
    private static final long RESUME_MAX_NANOS = 10 * SECOND;

    /** Leadership may move to a member with room, which takes an election at most. */
    private static final long READ_GAP_MAX_NANOS = 5 * ELECTION_TIMEOUT;

    /** Heavy enough to use up the preallocated segments quickly. */
    private static final LoadSize HEAVY_LOAD = new LoadSize(8, 8, SECOND / 25, 12 << 10);

    private static final String CASES = "runs with a full disk";
    private static final String FULL = "times that a disk had no room";
    private static final String STOPPED = "members stopped by a write or force that found no room";
    private static final String READ_GAP = "milliseconds without an answered read, at most";
    private static final String WRITE_RESUMED = "milliseconds from room to the next write, at most";

    @Test
    void recoversFromFullDisk() {
        // The sample has each victim and each failing operation once.
        List<SeededPart> sample = Sampling.every(4, scenarios());
        assertThat(Cases.run(1, sample).of(CASES)).isEqualTo(sample.size());
    }

    @Test
    void losesNothingAndNeverStopsOnFullCopyOnWriteDisk() {
        assertThat(Cases.run(Sampling.count(1, 5), copyOnWriteScenarios()).of(FULL)).isPositive();
    }

    @Test
    @Tag("slow")
    void recoversFromFullDiskWithManySeeds() {
        Tally tally = Cases.run(5, scenarios());
        assertThat(tally.of(FULL)).isGreaterThanOrEqualTo(tally.of(CASES));
    }

    /** The members whose disks are full. */
    private enum Victim {
        ONE,
        LEADER,
        ALL
    }

    /** The operation that fails for lack of space, in addition to every file creation. */
    private enum FailingOperation {
        FILES,
        WRITE,
        FORCE
    }

    private static List<SeededPart> scenarios() {
        List<SeededPart> scenarios = new ArrayList<>();
        for (Victim victim : Victim.values()) {
            for (FailingOperation at : FailingOperation.values()) {
                scenarios.add((seed, tally) -> run(seed, victim, at, tally));
            }
        }
        return scenarios;
    }

    private static List<SeededPart> copyOnWriteScenarios() {
        List<SeededPart> scenarios = new ArrayList<>();
        for (Victim victim : Victim.values()) {
            scenarios.add((seed, tally) -> runOnCopyOnWrite(seed, victim, tally));
        }
        return scenarios;
    }

    /** Any call may find no room. A power cut then shows what was acknowledged but not durable. */
    private static void runOnCopyOnWrite(long seed, Victim victim, Tally tally) {
        String name =
                ("full copy-on-write disk of " + victim + ", seed " + seed)
                        .toLowerCase(Locale.ROOT);
        KeyedRandom choice = KeyedRandom.of(seed, "copy-on-write " + victim, 0);
        long at = SETTLED + choice.between(0, SECOND);
        long length = choice.between(2 * SECOND, 8 * SECOND);
        double share = choice.happens(0.3) ? 1 : choice.logUniform(0.05, 0.5);
        List<Fault> schedule = new ArrayList<>();
        int first = victim == Victim.LEADER ? 0 : 1;
        for (int member = first; member <= (victim == Victim.ALL ? 3 : first); member++) {
            schedule.add(new Fault.FullCopyOnWriteDisk(at, length, member, share));
        }
        // An election makes the members write their votes.
        schedule.add(new Fault.Crash(at + choice.between(0, length), 0, SECOND));
        long cutAt = at + choice.between(length / 2, length + 6 * SECOND);
        schedule.add(new Fault.PowerCut(cutAt, List.of(1, 2, 3), SECOND));
        long end = Math.max(at + length, cutAt) + SECOND;
        FaultScenarioRun result =
                FaultScenarioRun.of(
                        seed,
                        FaultScenarioRun.setup(3, end + RESUME_MAX_NANOS),
                        HEAVY_LOAD,
                        schedule);
        tally.count(CASES);
        if (result.checkSafety(tally, name)) {
            tally.count(FULL, result.run().coverage().of("took effect FullCopyOnWriteDisk"));
            checkRecovery(result, end, tally, name);
        }
    }

    private static void run(long seed, Victim victim, FailingOperation what, Tally tally) {
        String name =
                (what + " fails on the full disk of " + victim + ", seed " + seed)
                        .toLowerCase(Locale.ROOT);
        KeyedRandom choice = KeyedRandom.of(seed, "full " + victim + " " + what, 0);
        int members = choice.happens(0.5) ? 3 : 5;
        long at = SETTLED + choice.between(0, SECOND);
        long end = at + FAULT_NANOS;
        List<Fault> schedule = new ArrayList<>();
        int first = victim == Victim.LEADER ? 0 : 1;
        for (int member = first; member <= (victim == Victim.ALL ? members : first); member++) {
            schedule.add(new Fault.FullDisk(at, FAULT_NANOS, member));
            if (what != FailingOperation.FILES) {
                SimDisk.Kind kind =
                        what == FailingOperation.WRITE ? SimDisk.Kind.WRITE : SimDisk.Kind.FORCE;
                SimDisk.Fault fault = SimDisk.Fault.NO_SPACE;
                schedule.add(new Fault.DiskFault(at, member, kind, "segment", fault));
            }
        }

        FaultScenarioRun result =
                FaultScenarioRun.of(
                        seed,
                        FaultScenarioRun.setup(members, end + RESUME_MAX_NANOS),
                        HEAVY_LOAD,
                        schedule);
        tally.count(CASES);
        if (!result.checkSafety(tally, name)) {
            return;
        }
        tally.count(FULL, result.run().coverage().of("took effect FullDisk"));

        long readGap = result.longestWithoutRead(at, end);
        tally.recordMax(READ_GAP, readGap / MS);
        if (readGap > READ_GAP_MAX_NANOS) {
            tally.recordViolation("%s: no read for %d ms".formatted(name, readGap / MS));
        }
        checkRecovery(result, end, tally, name);
    }

    private static void checkRecovery(FaultScenarioRun result, long end, Tally tally, String name) {
        long stopped =
                result.run().coverage().of("member stopped itself")
                        + result.run().coverage().of("start failed");
        tally.count(STOPPED, stopped);
        if (stopped > 0) {
            tally.recordViolation("%s: %d stops".formatted(name, stopped));
        }
        if (result.writes(end, end + RESUME_MAX_NANOS) == 0) {
            tally.recordViolation(
                    "%s: no write succeeded within 10 s after space was freed".formatted(name));
        } else {
            tally.recordMax(
                    WRITE_RESUMED, result.timeToFirstWrite(end, end + RESUME_MAX_NANOS) / MS);
        }
    }
}

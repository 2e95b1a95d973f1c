package io.jangada.simtools.storage;

import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.cluster.DiskFaultModel.SimulatedCrash;
import io.jangada.sim.internal.disk.Fate;
import io.jangada.sim.internal.disk.Landing;
import io.jangada.sim.internal.disk.SimDisk;
import io.jangada.sim.internal.disk.SimDisk.Faults;
import io.jangada.sim.internal.disk.SimDisk.Later;
import io.jangada.simtools.storage.Tally.Part;
import io.jangada.testing.wal.WalModel;
import io.jangada.testing.wal.WalRecoveryChecker;

import java.util.ArrayList;
import java.util.List;

/**
 * Cuts the power before each change that the write-ahead log makes to its disk, and once after the
 * last. Every subset of the pending changes (sectors, file sizes and names) reaches the disk; the
 * other sectors keep their old content or become zeros or garbage.
 */
final class WalPowerCuts {
    /**
     * Up to this many pending changes, all subsets are tried; above it, {@link #SAMPLES} random
     * ones.
     */
    static final int EXHAUSTIVE_UNITS_MAX = 12;

    static final int SAMPLES = 4096;

    private static final List<Landing> LANDINGS = List.of(Landing.values());
    private static final String SUSPECT = "tails left suspect";
    private static final List<Landing> UNWRITTEN_OUTCOMES =
            List.of(Landing.OLD, Landing.ZEROS, Landing.GARBAGE);

    private final List<WalScript> scripts;
    private final Faults faults;

    /** Runs all scripts. */
    WalPowerCuts() {
        this(List.of(WalScript.LIFE, WalScript.LARGE_BATCHES, WalScript.FORGETTING), Faults.NONE);
    }

    WalPowerCuts(List<WalScript> scripts, Faults faults) {
        this.scripts = scripts;
        this.faults = faults;
    }

    List<Part> parts() {
        List<Part> parts = new ArrayList<>();
        for (WalScript script : scripts) {
            for (boolean singleMember : new boolean[] {true, false}) {
                PowerCutTimer counting = new PowerCutTimer(faults);
                script.run(new SimDisk(counting, Later.AT_ONCE), singleMember, new WalModel());
                for (int change = 0; change <= counting.changes; change++) {
                    int end = change;
                    parts.add(tally -> cut(script, singleMember, end, tally));
                }
            }
        }
        return parts;
    }

    private void cut(WalScript script, boolean singleMember, int change, Tally tally) {
        PowerCutTimer power = new PowerCutTimer(faults);
        power.cutAfter(change);
        SimDisk disk = new SimDisk(power, Later.AT_ONCE);
        WalModel model = new WalModel();
        try {
            script.run(disk, singleMember, model);
        } catch (SimulatedCrash gone) {
            tally.count("cuts before the end");
        }
        int pending = disk.pending();
        tally.count("boundaries");
        tally.recordMax("most units pending", pending);
        tally.count(
                pending > EXHAUSTIVE_UNITS_MAX
                        ? "boundaries sampled"
                        : "boundaries with all subsets");
        String where = "%s, alone %s, change %d".formatted(script, singleMember, change);
        if (pending > EXHAUSTIVE_UNITS_MAX) {
            for (int sample = 0; sample < SAMPLES; sample++) {
                Choice choice = KeyedRandom.of(change, where, sample);
                int ways = sample % 2 == 0 ? 2 : LANDINGS.size();
                Fate fate = ignored -> LANDINGS.get(choice.below(ways));
                checkRecovery(disk, singleMember, model, where, fate, ways > 2, tally);
            }
            return;
        }
        for (int subset = 0; subset < 1 << pending; subset++) {
            boolean all = subset + 1 == 1 << pending;
            for (Landing left : all ? List.of(Landing.OLD) : UNWRITTEN_OUTCOMES) {
                int chosen = subset;
                Fate fate = unit -> (chosen >>> unit & 1) == 1 ? Landing.NEW : left;
                String which = where + ", subset " + subset + " " + left;
                checkRecovery(
                        disk, singleMember, model, which, fate, left == Landing.GARBAGE, tally);
            }
        }
    }

    private static void checkRecovery(
            SimDisk disk,
            boolean singleMember,
            WalModel model,
            String where,
            Fate fate,
            boolean garbage,
            Tally tally) {
        WalRecoveryChecker.Finding finding =
                WalRecoveryChecker.check(disk.after(fate), singleMember, model);
        tally.count(SUSPECT + (garbage ? ", garbage landed" : ""), finding.suspect() ? 1 : 0);
        if (finding.suspect() && !garbage) {
            tally.recordViolation(
                    where
                            + ": the tail is suspect without garbage, which could happen to all"
                            + " members at once");
        }
        tally.count("images");
        tally.count("restarted", finding.started() ? 1 : 0);
        tally.count("manual steps needed", finding.started() ? 0 : 1);
        tally.count(
                "acknowledged and lost", finding.started() && finding.violation() != null ? 1 : 0);
        if (finding.violation() != null) {
            tally.recordViolation(where + ": " + finding.violation());
        }
    }
}

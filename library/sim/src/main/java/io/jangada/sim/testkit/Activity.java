package io.jangada.sim.testkit;

import org.jspecify.annotations.Nullable;

/** Counts what the simulated clusters did, over all seeds; see {@link SimulationReport}. */
final class Activity {
    long commands;
    long snapshots;
    long restores;
    long crashes;
    long partitions;
    long diskErrors;
    long membershipChanges;
    long retries;

    /** Whether the state machine ever returned a snapshot, in a cluster or outside. */
    boolean hasSnapshots;

    /** Returns why passing would prove too little, or null if enough happened. */
    @Nullable Defect shortfall(String machine) {
        if (commands == 0) {
            return new Defect(Problem.UNTESTED, machine, "No command was applied.");
        }
        if (hasSnapshots && restores == 0) {
            return new Defect(
                    Problem.UNTESTED,
                    machine,
                    "It has snapshots, but no member restored one. Members took "
                            + snapshots
                            + ": does snapshot() mostly return null?");
        }
        return null;
    }
}

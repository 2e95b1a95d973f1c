package io.jangada.sim.testkit;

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
}

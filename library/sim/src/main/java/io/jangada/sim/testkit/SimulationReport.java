package io.jangada.sim.testkit;

/** What a {@link Simulation} that passed has exercised, added up over its seeds. Immutable. */
public final class SimulationReport {
    private final int seeds;
    private final Activity activity;

    SimulationReport(int seeds, Activity activity) {
        this.seeds = seeds;
        this.activity = activity;
    }

    /** Returns the number of seeds that ran. */
    public int seeds() {
        return seeds;
    }

    /** Returns the number of commands that were committed and applied, which is never 0. */
    public long commands() {
        return activity.commands;
    }

    /** Returns the number of snapshots that members wrote. */
    public long snapshots() {
        return activity.snapshots;
    }

    /**
     * Returns the number of snapshots that members restored. It can be 0 with few seeds; each seed
     * also restores snapshots outside the cluster.
     */
    public long restores() {
        return activity.restores;
    }

    /** Returns the number of injected crashes and power cuts. */
    public long crashes() {
        return activity.crashes;
    }

    /** Returns the number of injected network partitions. */
    public long partitions() {
        return activity.partitions;
    }

    /** Returns how often a failed write or fsync stopped a member. */
    public long diskErrors() {
        return activity.diskErrors;
    }

    /** Returns the number of completed membership changes. */
    public long membershipChanges() {
        return activity.membershipChanges;
    }

    /**
     * Returns how often a client sent a command again in its session. It is 0 for a state machine
     * without a result codec, whose clients never retry.
     */
    public long retries() {
        return activity.retries;
    }

    /** Returns all figures in one line. */
    @Override
    public String toString() {
        String snapshots =
                activity.hasSnapshots || snapshots() > 0
                        ? snapshots() + " snapshots, " + restores() + " restores"
                        : "no snapshots (the state machine has none)";
        return String.join(
                ", ",
                seeds + (seeds == 1 ? " seed" : " seeds") + " passed: " + commands() + " commands",
                snapshots,
                crashes() + " crashes",
                partitions() + " partitions",
                diskErrors() + " disk errors",
                membershipChanges() + " membership changes",
                retries() + " retries");
    }
}

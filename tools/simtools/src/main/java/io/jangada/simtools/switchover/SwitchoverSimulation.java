package io.jangada.simtools.switchover;

import io.jangada.sim.internal.cluster.SimRun;

/** One run of two clusters, their clients and an operator who swaps their roles. */
public final class SwitchoverSimulation {
    private static final int CLIENTS = 3;
    private static final int COMMANDS = 14;

    private SwitchoverSimulation() {}

    public static void play(SimRun run) {
        ClusterPair pair = new ClusterPair(run);
        PairOperator operator = new PairOperator(pair);
        operator.foundPrimary();
        for (int number = 0; number < CLIENTS; number++) {
            new PairClient(pair, number).scheduleRequest();
        }
        operator.startStandby();
        for (int left = COMMANDS; left > 0; left--) {
            operator.runCommand();
        }
        operator.settle();
    }
}

package io.jangada.simtools.operator;

import io.jangada.sim.internal.cluster.SimRun;

/** One run of an operator's procedures and of the clients beside them, determined by its seed. */
public final class OperatorSimulation {
    private static final int CLIENTS = 5;
    private static final int PROCEDURES = 5;

    private OperatorSimulation() {}

    public static void play(SimRun run) {
        Fleet fleet = new Fleet(run);
        Operator operator = new Operator(fleet);
        for (int number = 0; number < CLIENTS; number++) {
            new RememberingClient(fleet, number).scheduleRequest();
        }
        for (int left = PROCEDURES; left > 0; left--) {
            operator.runProcedure();
        }
        operator.letClientsWork();
    }
}

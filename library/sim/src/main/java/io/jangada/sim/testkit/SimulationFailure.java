package io.jangada.sim.testkit;

/**
 * A failed {@link Simulation}. The message says what is wrong, with which commands, and how to
 * replay it. If the application's code threw an exception, that is the cause.
 */
public final class SimulationFailure extends AssertionError {
    private static final long serialVersionUID = 1;

    private final long seed;

    /** {@code caveat} is empty, or a sentence on why a replay may differ. */
    SimulationFailure(long seed, Diagnosis diagnosis, String caveat) {
        super(message(seed, diagnosis, caveat), diagnosis.defect().getCause());
        this.seed = seed;
    }

    private static String message(long seed, Diagnosis diagnosis, String caveat) {
        String literal = seed == (int) seed ? Long.toString(seed) : seed + "L";
        return diagnosis.describe()
                + "\n\nSeed "
                + seed
                + " failed. To replay it, add this line before .run():\n    .seed("
                + literal
                + ")"
                + (caveat.isEmpty() ? "" : "\n" + caveat);
    }

    /** Returns the seed that failed, for {@link Simulation#seed}. */
    public long seed() {
        return seed;
    }
}

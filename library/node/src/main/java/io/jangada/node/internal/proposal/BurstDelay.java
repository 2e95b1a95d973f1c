package io.jangada.node.internal.proposal;

/**
 * Delays the first proposals after a burst of completions until the rest of the burst has arrived,
 * like PostgreSQL's {@code commit_delay}. Callers that propose again when they get their result
 * would otherwise split each batch into ever smaller ones. Owned by the driver.
 */
public final class BurstDelay {
    /** A few callers gain more from a low latency. */
    public static final int COMMANDS_MIN = 8;

    /** From this size on, a batch's fixed cost matters little, and pipelining more. */
    public static final int COMMANDS_MAX = 256;

    public static final long NANOS_MAX = 300_000;

    private long completed;
    private long completedAtLastBatch;
    private long firstHeldNanos;
    private int heldCommands;

    /**
     * @param completedCount how many proposals that were submitted one by one have been applied
     */
    void update(long now, int commands, long completedCount) {
        if (heldCommands == 0) {
            firstHeldNanos = now;
        }
        heldCommands = commands;
        completed = completedCount;
    }

    void onBatchReleased() {
        heldCommands = 0;
        completedAtLastBatch = completed;
    }

    /** The size of the batch that ends the delay. */
    int expectedCommands() {
        long burst = completed - completedAtLastBatch;
        return burst < COMMANDS_MIN ? 0 : (int) Math.min(burst, COMMANDS_MAX);
    }

    long remainingNanos(long now) {
        return heldCommands > 0 && heldCommands < expectedCommands()
                ? NANOS_MAX - (now - firstHeldNanos)
                : 0;
    }
}

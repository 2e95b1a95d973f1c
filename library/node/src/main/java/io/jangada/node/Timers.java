package io.jangada.node;

import io.jangada.node.internal.timer.table.TimerTable;

import java.time.Instant;

/**
 * The replicated time and the pending timers of one {@link TimedStateMachine}. Only the apply
 * thread may call it: from {@code apply} and {@code onTimer}, and for {@link #now} and {@link
 * #size} also from a query.
 */
public interface Timers {
    /** The most pending timers of one state machine. */
    int SIZE_MAX = TimerTable.TIMERS_MAX;

    /** Returns the timers for a new state machine. Its member fills them. */
    static Timers create() {
        final class Table extends TimerTable implements Timers {}
        return new Table();
    }

    /**
     * Returns the time of the current command or timer, in whole milliseconds. It is the same on
     * every member and on every replay, and never decreases. A query sees the time of the last
     * command or timer, and {@link Instant#EPOCH} before the first.
     *
     * @throws IllegalStateException in a command from before the cluster's first timed leader
     */
    Instant now();

    /**
     * Sets the timer {@code id}, in place of a pending one with that id. It fires once, when {@link
     * #now} has reached {@code deadline}, and before the next command if it has already.
     *
     * @throws IllegalStateException outside {@code apply} and {@code onTimer}, in a command that
     *     has no {@linkplain #now time}, or if the timer is new and {@link #SIZE_MAX} are pending
     */
    void schedule(long id, Instant deadline);

    /**
     * Removes the timer {@code id}, which then never fires. Returns whether it was pending.
     *
     * @throws IllegalStateException outside {@code apply} and {@code onTimer}
     */
    boolean cancel(long id);

    /** Returns the number of pending timers. */
    int size();
}

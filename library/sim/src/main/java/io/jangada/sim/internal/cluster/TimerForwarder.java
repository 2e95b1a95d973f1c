package io.jangada.sim.internal.cluster;

import io.jangada.node.StateMachine;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;

import org.jspecify.annotations.Nullable;

/**
 * A workload's wrapper of a state machine that may be timed. The simulator takes it for a {@link
 * TimedStateMachine} if it has timers, so it needs no timed subclass for each kind of machine.
 */
public interface TimerForwarder<R> extends StateMachine<R> {
    /** Returns null unless the machine inside is timed. */
    @Nullable Timers timers();

    void onTimer(long index, long id);

    /** Returns null unless {@code machine} is timed, or wraps one that is. */
    static @Nullable Timers timersOf(StateMachine<?> machine) {
        return switch (machine) {
            case TimedStateMachine<?> timed -> timed.timers();
            case TimerForwarder<?> wrapper -> wrapper.timers();
            default -> null;
        };
    }
}

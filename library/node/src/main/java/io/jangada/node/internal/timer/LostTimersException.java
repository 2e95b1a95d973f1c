package io.jangada.node.internal.timer;

/**
 * A durable state machine lacks changes of the timers that a replay needs. That counts as damage,
 * which a peer's snapshot repairs.
 */
public final class LostTimersException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    LostTimersException(Class<?> machine, long index) {
        super(
                "savedResult(%d) of %s lacks the timers that saveResult was given"
                        .formatted(index, machine.getName()));
    }
}

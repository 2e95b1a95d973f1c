package io.jangada.node.internal.apply;

import org.jspecify.annotations.Nullable;

/**
 * What is known of damage to a durable state machine's data. The apply thread writes it, and any
 * thread reads it.
 */
public final class MachineDamage {
    private final MachineAdapter<?> machine;

    private volatile @Nullable String description;
    private volatile boolean halted;

    MachineDamage(MachineAdapter<?> machine) {
        this.machine = machine;
    }

    void poll() {
        description = machine.damage();
    }

    /** Returns false if damage is not what made the state machine throw. */
    boolean tryHalt(Throwable thrown) {
        if (!machine.isCausedByDamage(thrown)) {
            return false;
        }
        String reported = machine.damage();
        description = reported == null ? String.valueOf(thrown.getMessage()) : reported;
        halted = true;
        return true;
    }

    void onRestored() {
        halted = false;
        description = null;
    }

    /** Null while the state is intact. */
    public @Nullable String description() {
        return description;
    }

    /** Whether a command may be half applied, so that only a restore may change the state. */
    public boolean isHalted() {
        return halted;
    }
}

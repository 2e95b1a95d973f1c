package io.jangada.node.internal.apply;

import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Loader;
import io.jangada.node.Patcher;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.runtime.MachineCalls;
import io.jangada.node.internal.session.SavedResults;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * Gives the apply thread one view of both kinds of state machine. The defaults describe a machine
 * in memory: it starts empty, needs no disk, and is never damaged. Methods without a comment stand
 * for those of {@link DurableStateMachine}.
 */
sealed interface MachineAdapter<R> permits MachineAdapter.InMemory, DurableMachineAdapter {
    record InMemory<R>(StateMachine<R> target, boolean needsMaintenance, MachineCalls calls)
            implements MachineAdapter<R> {
        InMemory(StateMachine<R> target) {
            this(target, overrides(target, "maintain"), new MachineCalls());
        }
    }

    /** Whether {@code machine} has its own version of a default method without parameters. */
    static boolean overrides(StateMachine<?> machine, String method) {
        try {
            Class<?> owner = machine.getClass().getMethod(method).getDeclaringClass();
            return owner != StateMachine.class && owner != DurableStateMachine.class;
        } catch (NoSuchMethodException | LinkageError unknown) {
            return true; // Another method may name a class that is absent.
        }
    }

    MachineCalls calls();

    boolean needsMaintenance();

    /** The machine that is given every entry after the member's snapshot. */
    StateMachine<R> target();

    /** The application's machine. */
    default StateMachine<R> machine() {
        return target();
    }

    default @Nullable SavedResults newSavedResults() {
        return null;
    }

    /** Returns the restorer for the machine's part of a snapshot, by its cluster version. */
    default IntFunction<Loader> restorer(SnapshotChunkQueue chunks) {
        Loader loader = target().restorer();
        return version -> loader;
    }

    /** Publishes the state at the end of a batch or of a restore. */
    default void publish(long index) {
        calls().run("applied", () -> target().applied(index));
    }

    /** The position of the machine's state at the start. Any thread. */
    default Position stored() {
        return Position.NONE;
    }

    /** Whether the member's own state is still behind the machine's. */
    default boolean isReplaying() {
        return false;
    }

    /** Checks an index that must cover everything that was committed before this start. */
    default void requireCoversStored(long commitIndex) {}

    /** Called after each entry, and after a snapshot that ends with it. */
    default void onEntryApplied(long entryIndex, long entryTerm) {}

    /** See {@link Applier#flushMachine}. */
    default @Nullable BooleanSupplier flush(long lastApplied) {
        return null;
    }

    default boolean isBatchFull() {
        return false;
    }

    default boolean isDiskFull() {
        return false;
    }

    default void releaseResult(R result) {}

    default @Nullable String damage() {
        return null;
    }

    default boolean isCausedByDamage(Throwable thrown) {
        return false;
    }

    default @Nullable Patcher patcher() {
        return null;
    }
}

package io.jangada.sim.testkit;

import io.jangada.node.DurableStateMachine.Position;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** One instance outside the cluster, and what it showed while it applied commands, by log index. */
final class SoloReplay {
    /** The index of the initial state. The first entry of a log is never a command. */
    static final long START_INDEX = 1;

    /** What an instance reveals of its state between two commands. */
    record State(@Nullable Bytes snapshot, Observation view, int clusterVersion, Bytes timers) {}

    final Instance instance;
    final TreeMap<Long, CheckedResult> results = new TreeMap<>();
    final TreeMap<Long, State> states = new TreeMap<>();

    /** The index of the last command that was begun, or of the restored snapshot. */
    long index = START_INDEX;

    /** What ended the replay at {@link #index}, or null. */
    @Nullable Defect failure;

    SoloReplay(Subject subject) {
        this(subject.newInstance());
    }

    SoloReplay(Instance instance) {
        this.instance = instance;
    }

    /** Runs more steps, unless the replay has failed, and records a failure. Returns this. */
    SoloReplay then(Consumer<SoloReplay> steps) {
        if (failure == null) {
            try {
                steps.accept(this);
            } catch (Defect defect) {
                failure = defect;
            }
        }
        return this;
    }

    void apply(CommittedCommand command) {
        execute(command, () -> results.put(index, instance.apply(command)));
    }

    void applyWithoutResult(CommittedCommand command) {
        execute(command, () -> instance.applyWithoutResult(command));
    }

    /** Does a member's part of an entry, and {@code apply} if it has a command. */
    private void execute(CommittedCommand command, Runnable apply) {
        index = command.index();
        if (command.firesTimers()) {
            instance.fireDue(command);
            return;
        }
        instance.timers.table().advanceTo(command.millis());
        instance.timers.beginEntry();
        apply.run();
        instance.endCommand(command);
    }

    /** Applies each command as a batch of its own. */
    void applyEach(List<CommittedCommand> commands, LongPredicate checkpoints) {
        for (CommittedCommand command : commands) {
            apply(command);
            endBatch(checkpoints);
        }
    }

    /** Ends a batch, and records the state if this index is a checkpoint. */
    void endBatch(LongPredicate checkpoints) {
        if (instance.storage != null) {
            // The term varies, so that a machine must store it.
            instance.storage.commit(new Position(index, (index + 1) / 2));
        }
        instance.applied(index);
        if (checkpoints.test(index)) {
            recordState();
        }
    }

    void recordState() {
        states.put(
                index,
                new State(
                        instance.snapshot(),
                        instance.view(),
                        instance.clusterVersion(),
                        instance.timers.table().encode()));
    }

    Storage storage() {
        return Objects.requireNonNull(instance.storage);
    }

    /** Does a member's part of a restore, around {@code restore}, which does the instance's. */
    void restore(long at, State state, Consumer<Instance> restore) {
        index = at;
        instance.timers.table().restore(state.timers());
        restore.accept(instance);
        instance.raiseClusterVersion(state.clusterVersion());
    }

    /**
     * Whether the state is recorded after this many commands: always at first, and then ever more
     * rarely, so that the work stays linear for a growing state.
     */
    static boolean isCheckpoint(int commands) {
        return commands % Math.max(1, Integer.highestOneBit(commands) / 2) == 0 || commands <= 8;
    }
}

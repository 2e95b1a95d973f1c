package io.jangada.node.internal.apply;

import io.jangada.node.ClusterVersion;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.Patcher;
import io.jangada.node.SpaceEffect;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.runtime.MachineCalls;
import io.jangada.node.internal.session.SavedResults;
import io.jangada.node.internal.timer.LostTimersException;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Presents a {@link DurableStateMachine} to the {@link Applier} as a machine that starts empty.
 *
 * <p>After a start the applier <em>replays</em> the entries up to the position that the machine has
 * stored, to rebuild the member's own state. This class withholds them from the machine, and checks
 * that they are the entries that the machine once applied. From there on it commits the position
 * after each batch. Owned by the apply thread.
 */
public final class DurableMachineAdapter<R> implements StateMachine<R>, MachineAdapter<R> {
    private final DurableStateMachine<R> machine;
    private final NodeState state;
    private final MachineCalls calls = new MachineCalls();

    /** False if a turn of an idle apply thread would reach only default methods. */
    private final boolean hasBackgroundWork;

    /** The position of the machine's state at the start. */
    private volatile Position stored;

    /** The last entry that the applier has finished, in the replay or after it. */
    private long index;

    private long term;

    /** The last index that the log on disk has dropped. Written by the driver. */
    private volatile long compactedIndex;

    private long discardedIndex;

    public DurableMachineAdapter(DurableStateMachine<R> machine, Position stored, NodeState state) {
        this.machine = machine;
        this.hasBackgroundWork =
                Stream.of("needsMaintenance", "maintain", "damage", "patcher")
                        .anyMatch(method -> MachineAdapter.overrides(machine, method));
        this.stored = stored;
        this.state = state;
    }

    @Override
    public Position stored() {
        return stored;
    }

    /** Driver thread. */
    public void setCompactedIndex(long index) {
        compactedIndex = index;
    }

    @Override
    public MachineCalls calls() {
        return calls;
    }

    @Override
    public DurableStateMachine<R> machine() {
        return machine;
    }

    @Override
    public StateMachine<R> target() {
        return this;
    }

    @Override
    public SavedResults newSavedResults() {
        return new SavedResults(machine, stored.index(), calls);
    }

    @Override
    public boolean isReplaying() {
        return index < stored.index();
    }

    private boolean hasStored(long entryIndex) {
        return entryIndex <= stored.index();
    }

    /** Equal terms at the stored index prove all earlier entries equal (Raft thesis §3.5). */
    @Override
    public void onEntryApplied(long entryIndex, long entryTerm) {
        boolean endsReplay = isReplaying() && entryIndex >= stored.index();
        boolean conflicts =
                entryIndex == stored.index()
                        ? entryTerm != stored.term()
                        : entryTerm > stored.term();
        if (hasStored(entryIndex) && conflicts) {
            throw new MachineMismatchException(
                    stored, "the committed entry " + entryIndex + " has term " + entryTerm);
        }
        index = entryIndex;
        term = entryTerm;
        if (endsReplay && state.clusterVersion() > ClusterVersion.INITIAL) {
            calls.run(
                    "clusterVersionRaised",
                    () -> machine.clusterVersionRaised(state.clusterVersion()));
        }
    }

    @Override
    public void requireCoversStored(long commitIndex) {
        if (commitIndex < stored.index()) {
            throw new MachineMismatchException(
                    stored, "the cluster has committed only those up to " + commitIndex);
        }
    }

    @Override
    public IntFunction<Loader> restorer(SnapshotChunkQueue chunks) {
        return version -> restorer(chunks, version);
    }

    private Loader restorer(SnapshotChunkQueue chunks, int clusterVersion) {
        if (!hasStored(chunks.index())) {
            return machine.restorer(clusterVersion);
        }
        chunks.skipRest();
        return new Loader() {
            @Override
            public void take(Bytes piece) {}

            @Override
            public void end() {}
        };
    }

    /** Declares the machine's state, as it is, to be that of the later position {@code next}. */
    void advanceTo(Position next) {
        stored = next;
        commit(next);
    }

    private void commit(Position position) {
        calls.run("commit", () -> machine.commit(position));
    }

    @Override
    public R apply(long commandIndex, Bytes command) {
        return machine.apply(commandIndex, command);
    }

    @Override
    public void applyWithoutResult(long commandIndex, Bytes command) {
        if (!hasStored(commandIndex)) {
            machine.applyWithoutResult(commandIndex, command);
        }
    }

    @Override
    public void clusterVersionRaised(int version) {
        if (!isReplaying()) {
            machine.clusterVersionRaised(version);
        }
    }

    @Override
    public void applied(long appliedIndex) {
        if (isReplaying()) {
            return;
        }
        if (!hasStored(appliedIndex)) {
            discardResults(Math.min(compactedIndex, appliedIndex));
            commit(new Position(appliedIndex, term));
        }
        machine.applied(appliedIndex);
    }

    /** After a corrupt checkpoint, a replay needs the result of every entry that is in the log. */
    private void discardResults(long upTo) {
        if (upTo > discardedIndex) {
            discardedIndex = upTo;
            calls.run("discardResults", () -> machine.discardResults(upTo));
        }
    }

    @Override
    public @Nullable BooleanSupplier flush(long lastApplied) {
        if (machine.isDiskFull()) {
            return null;
        }

        machine.flush();
        return () -> machine.durableIndex() >= lastApplied;
    }

    @Override
    public boolean isBatchFull() {
        return calls.call("isBatchFull", machine::isBatchFull);
    }

    @Override
    public SpaceEffect spaceEffect(Bytes command) {
        return machine.spaceEffect(command);
    }

    @Override
    public boolean isDiskFull() {
        return machine.isDiskFull();
    }

    @Override
    public void releaseResult(R result) {
        calls.run("releaseResult", () -> machine.releaseResult(result));
    }

    @Override
    public @Nullable String damage() {
        return machine.damage();
    }

    @Override
    public boolean isCausedByDamage(Throwable thrown) {
        return thrown instanceof LostTimersException || machine.isCausedByDamage(thrown);
    }

    @Override
    public @Nullable Patcher patcher() {
        return machine.patcher();
    }

    @Override
    public boolean needsMaintenance() {
        return hasBackgroundWork && machine.needsMaintenance();
    }

    @Override
    public boolean maintain() {
        return machine.maintain();
    }

    @Override
    public long linger() {
        return machine.linger();
    }

    @Override
    public @Nullable Image snapshot() {
        return machine.snapshot();
    }

    /** A checkpoint holds nothing of the machine, so it needs no room for it. */
    @Override
    public long snapshotBytes() {
        return 0;
    }
}

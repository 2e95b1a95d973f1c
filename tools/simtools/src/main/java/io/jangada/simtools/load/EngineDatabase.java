package io.jangada.simtools.load;

import io.jangada.database.DurableDatabase;
import io.jangada.kv.Result;
import io.jangada.kv.store.Store;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.HostProcess;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/**
 * The product's {@link DurableDatabase} in one process. Commands pass through a workload's {@link
 * Checker}, and everything that concerns the disk goes straight to the database.
 */
public record EngineDatabase(DurableDatabase database, Checker checker, Choice choice)
        implements DurableStateMachine<Result>, DatabaseWrapper {
    /** The share of snapshots in the logical format, as cluster version 1 and a backup have it. */
    private static final double LOGICAL_SNAPSHOTS = 0.3;

    /** Applies commands to the database, and checks what it then holds. */
    public interface Checker extends StateMachine<Result> {
        /**
         * Offers the means to run a command while the values of a damaged store are unreadable. It
         * returns false, and runs nothing, while the store is intact.
         */
        default void useDamage(Predicate<Runnable> tryWithUnreadableValues) {}

        default void onOpened(long index) {}

        default void onStarted(HostProcess<Result> process) {}

        default void onRestoreStarted() {}

        default void onRestoreEnded() {}

        /** Called when the store was replaced between two batches of commands. */
        default void onStoreReplaced() {}

        /** Called when the process has ended, and its engine can no longer be read. */
        default void onCrashed() {}
    }

    @Override
    public Position open() {
        Position position = database.open();

        checker.onOpened(position.index());
        return position;
    }

    @Override
    public Result apply(long index, Bytes command) {
        return checker.apply(index, command);
    }

    @Override
    public void applyWithoutResult(long index, Bytes command) {
        checker.applyWithoutResult(index, command);
    }

    @Override
    public void applied(long index) {
        checker.applied(index);
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean maintain() {
        Store before = database.store();
        boolean more = database.maintain();
        if (database.store() != before) {
            checker.onStoreReplaced();
        }
        return more;
    }

    @Override
    public boolean needsMaintenance() {
        return database.needsMaintenance();
    }

    @Override
    public Image snapshotForFollower() {
        return choice.happens(LOGICAL_SNAPSHOTS)
                ? database.snapshot()
                : database.snapshotForFollower();
    }

    @Override
    public boolean canImport(int clusterVersion) {
        return database.canImport(clusterVersion);
    }

    @Override
    public void abortImport() {
        database.abortImport();
    }

    @Override
    public Loader restorer(int clusterVersion) {
        checker.onRestoreStarted();
        return new ObservedLoader(database.restorer(clusterVersion), checker::onRestoreEnded);
    }

    @Override
    public long snapshotBytes() {
        return database.snapshotBytes();
    }

    @Override
    public void commit(Position position) {
        database.commit(position);
    }

    @Override
    public void flush() {
        database.flush();
    }

    @Override
    public long durableIndex() {
        return database.durableIndex();
    }

    @Override
    public void saveResult(long index, Bytes result) {
        database.saveResult(index, result);
    }

    @Override
    public @Nullable Bytes savedResult(long index) {
        return database.savedResult(index);
    }

    @Override
    public void discardResults(long index) {
        database.discardResults(index);
    }
}

package io.jangada.simtools.load.consistency;

import io.jangada.database.DurableDatabase;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.kv.Result;
import io.jangada.raft.Bytes;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.HostProcess;
import io.jangada.simtools.load.EngineDatabase;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The state machine of {@link ConsistencyLoad} in one process. It passes the entries of a check to
 * the checker, and client commands through the {@link DivergenceInjector} to the database.
 */
final class DivergingReplica implements EngineDatabase.Checker {
    private final ConsistencyLoad load;
    private final ConsistencyHost.Persistent persistent;
    final DurableDatabase database;
    private final Choice choice;
    private @Nullable ConsistencyHost host;
    private long appliedIndex;
    private boolean openedEmpty;

    DivergingReplica(
            ConsistencyLoad load,
            ConsistencyHost.Persistent persistent,
            DurableDatabase database,
            Choice choice) {
        this.load = load;
        this.persistent = persistent;
        this.database = database;
        this.choice = choice;
    }

    ConsistencyHost host() {
        return Objects.requireNonNull(host, "the member has not started");
    }

    long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public void onOpened(long index) {
        openedEmpty = index == 0;
    }

    @Override
    public void onStarted(HostProcess<Result> process) {
        host = new ConsistencyHost(load, persistent, process, database, choice);
        host.faithful = openedEmpty;
        load.running.put(process.id(), this);
    }

    @Override
    public void onCrashed() {
        if (host != null) {
            load.running.remove(host.id());
        }
    }

    @Override
    public Result apply(long index, Bytes entry) {
        if (ConsistencyChecker.matches(entry)) {
            host().apply(index, entry);
        } else {
            Bytes command = load.injector.commandFor(host().id(), index, entry);
            if (!ConsistencyCommands.command(entry).equals(command)) {
                host().faithful = false;
            }
            if (command != null) {
                database.applyWithoutResult(index, command);
            }
        }
        return new Result.Done(database.store().revision());
    }

    @Override
    public void applied(long index) {
        database.applied(index);
        appliedIndex = index;
    }

    @Override
    public void onRestoreEnded() {
        host().onRestored();
    }
}

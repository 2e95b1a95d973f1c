package io.jangada.simtools.kubernetes;

import io.jangada.backup.archive.spool.ChangeRecorder;
import io.jangada.database.DurableDatabase;
import io.jangada.kv.Result;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;
import io.jangada.simtools.load.DatabaseWrapper;
import io.jangada.simtools.load.ObservedLoader;

import java.util.function.LongConsumer;

/**
 * Connects the database to the recorder, as the server's state machine does.
 *
 * @param onApplied receives the index of each command and each commit
 */
record PodStateMachine(DurableDatabase database, ChangeRecorder recorder, LongConsumer onApplied)
        implements DurableStateMachine<Result>, DatabaseWrapper {
    @Override
    public Position open() {
        return database.position();
    }

    @Override
    public Result apply(long index, Bytes command) {
        Result result = database.apply(index, command);
        recorder.commandApplied(index, command);
        onApplied.accept(index);
        return result;
    }

    @Override
    public void commit(Position position) {
        recorder.committing(position.index());
        database.commit(position);
        onApplied.accept(position.index());
    }

    @Override
    public Loader restorer(int clusterVersion) {
        return new ObservedLoader(database.restorer(clusterVersion), recorder::storeRestored);
    }

    @Override
    public void flush() {
        database.flush();
    }

    @Override
    public long durableIndex() {
        return database.durableIndex();
    }
}

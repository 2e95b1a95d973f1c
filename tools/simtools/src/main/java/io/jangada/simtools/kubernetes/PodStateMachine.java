package io.jangada.simtools.kubernetes;

import io.jangada.backup.archive.spool.ChangeRecorder;
import io.jangada.database.DurableDatabase;
import io.jangada.kv.Result;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

import java.util.function.LongConsumer;

/**
 * Connects the database to the recorder, as the server's state machine does.
 *
 * @param onApplied receives the index of each command and each commit
 */
record PodStateMachine(DurableDatabase database, ChangeRecorder recorder, LongConsumer onApplied)
        implements DurableStateMachine<Result> {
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
        Loader store = database.restorer(clusterVersion);
        return new Loader() {
            @Override
            public void take(Bytes piece) {
                store.take(piece);
            }

            @Override
            public void end() {
                store.end();
                recorder.storeRestored();
            }
        };
    }

    @Override
    public Image snapshot() {
        return database.snapshot();
    }

    @Override
    public void clusterVersionRaised(int version) {
        database.clusterVersionRaised(version);
    }

    @Override
    public boolean maintain() {
        return database.maintain();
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

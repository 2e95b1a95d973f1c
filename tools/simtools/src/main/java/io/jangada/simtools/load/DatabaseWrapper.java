package io.jangada.simtools.load;

import io.jangada.kv.Result;
import io.jangada.node.Image;
import io.jangada.node.StateMachine;
import io.jangada.node.session.ResultCodec;

import org.jspecify.annotations.Nullable;

/** A state machine that leaves snapshots, upkeep and cluster versions to a database. */
public interface DatabaseWrapper extends StateMachine<Result> {
    StateMachine<Result> database();

    @Override
    default boolean maintain() {
        return database().maintain();
    }

    @Override
    default @Nullable ResultCodec<Result> resultCodec() {
        return database().resultCodec();
    }

    @Override
    default void clusterVersionRaised(int version) {
        database().clusterVersionRaised(version);
    }

    @Override
    default @Nullable Image snapshot() {
        return database().snapshot();
    }
}

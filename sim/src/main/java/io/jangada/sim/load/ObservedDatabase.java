package io.jangada.sim.load;

import io.jangada.database.Database;
import io.jangada.kv.Result;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.node.session.ResultCodec;

/** The product's database on the heap, for a workload that observes each command. */
abstract class ObservedDatabase implements StateMachine<Result> {
    final Database database = new Database();

    @Override
    public ResultCodec<Result> resultCodec() {
        return database.resultCodec();
    }

    @Override
    public void clusterVersionRaised(int version) {
        database.clusterVersionRaised(version);
    }

    @Override
    public Image snapshot() {
        return database.snapshot();
    }

    @Override
    public Loader restorer() {
        return database.restorer();
    }
}

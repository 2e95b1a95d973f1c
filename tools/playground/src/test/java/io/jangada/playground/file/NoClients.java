package io.jangada.playground.file;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.sim.world.Cluster;
import io.jangada.sim.world.Workload;

import org.jspecify.annotations.Nullable;

/** A workload without requests, for a run that consists of elections and heartbeats. */
final class NoClients implements Workload<Long>, StateMachine<Long> {
    @Override
    public StateMachine<Long> machine() {
        return new NoClients();
    }

    @Override
    public Long apply(long index, Bytes command) {
        return index;
    }

    @Override
    public Image snapshot() {
        return Image.of(Bytes.utf8("no state"));
    }

    @Override
    public Loader restorer() {
        return Loader.whole(state -> {});
    }

    @Override
    public long digest(Long result) {
        return result;
    }

    @Override
    public void start(Cluster<Long> cluster) {}

    @Override
    public void stop() {}

    @Override
    public boolean isIdle() {
        return true;
    }

    @Override
    public long acknowledged() {
        return 0;
    }

    @Override
    public @Nullable String check() {
        return null;
    }
}

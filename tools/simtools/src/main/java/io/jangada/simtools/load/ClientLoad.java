package io.jangada.simtools.load;

import io.jangada.kv.Result;
import io.jangada.sim.world.Workload;

import org.jspecify.annotations.Nullable;

/** What the workloads on the product's database share. One object serves one run. */
public abstract class ClientLoad implements Workload<Result> {
    public final ViolationReporter reporter = new ViolationReporter();
    private boolean stopped;
    private long acknowledged;

    protected ClientLoad() {}

    @Override
    public final long digest(Result result) {
        return comparesResults() ? HistoryMapper.digest(result) : 0;
    }

    @Override
    public void stop() {
        stopped = true;
    }

    public final boolean isStopped() {
        return stopped;
    }

    @Override
    public final long acknowledged() {
        return acknowledged;
    }

    public final void countAcknowledged() {
        acknowledged++;
    }

    /** Null by default, because the {@link #reporter} passes violations on as they occur. */
    @Override
    public @Nullable String check() {
        return null;
    }
}

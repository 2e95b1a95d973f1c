package io.jangada.simtools.load;

import io.jangada.database.Commands;
import io.jangada.kv.Command;
import io.jangada.kv.Result;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.sim.world.Workload;

import org.jspecify.annotations.Nullable;

/** What the workloads on the product's database share. One object serves one run. */
public abstract class ClientLoad implements Workload<Result> {
    public final ViolationReporter reporter = new ViolationReporter();
    private boolean stopped;
    private long acknowledged;

    protected ClientLoad() {}

    @Override
    public long digest(Result result) {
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

    /** Throws, unless the workload also runs without a storage engine. */
    @Override
    public StateMachine<Result> machine() {
        throw new UnsupportedOperationException("this workload needs a storage engine");
    }

    /** True, unless the end of the run must wait for requests in flight. */
    @Override
    public boolean isIdle() {
        return true;
    }

    /** Encodes a command under a quota that no run reaches. */
    public static Bytes encode(Command command) {
        return Commands.encode(command, 1L << 30);
    }
}

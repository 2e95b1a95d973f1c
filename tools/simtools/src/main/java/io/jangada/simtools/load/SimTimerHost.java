package io.jangada.simtools.load;

import io.jangada.database.consistency.StoreTrust;
import io.jangada.database.internal.timer.LeaseExpirer;
import io.jangada.database.internal.timer.LeaseExpirer.LeaseQuery;
import io.jangada.database.internal.timer.LeaseTimer;
import io.jangada.database.internal.timer.TimerHost;
import io.jangada.kv.Result;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.raft.Status;
import io.jangada.sim.internal.cluster.HostProcess;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What the product's timers have of a simulated process. */
public abstract class SimTimerHost implements TimerHost {
    protected final HostProcess<Result> process;

    protected SimTimerHost(HostProcess<Result> process) {
        this.process = process;
    }

    /**
     * Completes with the promised seconds, {@link LeaseExpirer#GONE} or {@link LeaseExpirer#RETRY}.
     */
    protected static CompletableFuture<Long> renew(LeaseTimer leases, long lease) {
        CompletableFuture<Long> seconds = new CompletableFuture<>();
        Consumer<long @Nullable []> respond =
                results -> seconds.complete(results == null ? LeaseExpirer.RETRY : results[0]);
        leases.schedule(0, () -> leases.query(List.of(new LeaseQuery(true, lease)), respond));
        return seconds;
    }

    @Override
    public Status status() {
        return process.member().status();
    }

    @Override
    public StoreTrust trust() {
        return StoreTrust.TRUSTED;
    }

    @Override
    public int clusterVersion() {
        return process.member().clusterVersion();
    }

    @Override
    public void confirmLeadership(Consumer<Boolean> callback) {
        var _ =
                process.member()
                        .read(ReadMode.READ_INDEX)
                        .thenApply(outcome -> outcome instanceof ReadOutcome.Ready && isLeader())
                        .thenAccept(callback);
    }

    @Override
    public void confirmLeadershipWithoutApply(Consumer<Boolean> callback) {
        var _ = process.member().confirmLeadership().thenAccept(callback);
    }
}

package io.jangada.server.member;

import io.jangada.node.Node;
import io.jangada.node.Stop;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.datadir.CorruptAlarmFile;
import io.jangada.server.datadir.StoreScrubber;
import io.jangada.server.etcd.kv.AutoCompaction;
import io.jangada.server.etcd.state.Replica;

import org.jspecify.annotations.Nullable;

/** The work that a member does on timers, without a client's request. */
final class Housekeeping implements AutoCloseable {
    private final Replica replica;
    private final AutoCompaction compaction;
    private final ClusterVersionLog versionLog;
    private final AttributePublisher publisher;
    private final StoreScrubber scrubber;
    private final ConsistencyCheckRunner checks;
    private @Nullable ReadinessMonitor monitor;

    Housekeeping(ServerConfig config, MemberState state, Replica replica, Node<?> node, Stop stop) {
        this.replica = replica;
        compaction = new AutoCompaction(replica, config.compaction());
        versionLog = new ClusterVersionLog(node, state.attributes(), config.maxClusterVersion());
        publisher = new AttributePublisher(config, replica, state.attributes(), state.quota());
        scrubber = new StoreScrubber(state.store(), config.scrubInterval());
        checks =
                new ConsistencyCheckRunner(
                        state.checker(),
                        state.checkerWork(),
                        replica,
                        state.store(),
                        new CorruptAlarmFile(config.dataDir()),
                        state.attributes()::name,
                        stop);
    }

    void start(java.util.function.BooleanSupplier wasReady, Runnable followReadiness) {
        checks.start(followReadiness);
        monitor = new ReadinessMonitor(replica.readiness(), wasReady, followReadiness);
        monitor.start();
    }

    boolean publishAttributes() {
        return publisher.publish();
    }

    void onCaughtUp() {
        publisher.start();
        versionLog.start();
        scrubber.start();
    }

    StoreScrubber scrubber() {
        return scrubber;
    }

    @Override
    public void close() {
        if (monitor != null) {
            monitor.close();
        }
        compaction.close();
        versionLog.close();
        scrubber.close();
        checks.close();
        publisher.close();
    }
}

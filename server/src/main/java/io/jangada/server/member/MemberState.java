package io.jangada.server.member;

import io.jangada.database.Commands;
import io.jangada.database.DurableDatabase;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.kv.Result;
import io.jangada.node.Clock;
import io.jangada.node.Node;
import io.jangada.node.storage.Manifest;
import io.jangada.node.storage.Opening;
import io.jangada.raft.ServerId;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.console.ClusterEventHistory;
import io.jangada.server.datadir.CorruptAlarmFile;
import io.jangada.server.datadir.StoreDirectory;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.ClusterQuota;
import io.jangada.server.etcd.state.MemberAttributes;
import io.jangada.server.etcd.state.MemberView;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.etcd.state.ResultSizeLimits;
import io.jangada.server.etcd.state.ServerCounters;
import io.jangada.server.etcd.state.ServerStateMachine;
import io.jangada.server.etcd.state.StoreEventLog;
import io.jangada.server.etcd.state.TimeoutClassifier;
import io.jangada.server.etcd.state.WriteBudgets;
import io.jangada.server.etcd.watch.WatchDispatcher;
import io.jangada.server.memory.MemoryAccount;

import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BiPredicate;

/** The state machine of a member and everything that it feeds. It exists before the node starts. */
record MemberState(
        StoreDirectory store,
        StoreSelector active,
        MemberHeap heap,
        MemoryAccount memory,
        MemberAttributes attributes,
        ServerStateMachine machine,
        WatchDispatcher watches,
        AuthTokens tokens,
        ServerCounters counters,
        ClusterQuota quota,
        StoreEventLog events,
        ClusterEventHistory timeline,
        ConsistencyChecker checker,
        Signal checkerWork,
        Signal applied,
        Clock clock,
        long clusterId) {

    /** An event of the state machine, whose listener can exist only once the node runs. */
    static final class Signal {
        private volatile Runnable listener = () -> {};

        void connect(Runnable next) {
            listener = next;
        }

        private void fire() {
            listener.run();
        }
    }

    static MemberState create(
            ServerConfig config,
            StoreDirectory store,
            MemberHeap heap,
            MemoryAccount memory,
            MemberAttributes attributes,
            Opening.Recovered storage,
            Clock clock) {
        ServerId self = storage.identity().memberId();
        DurableDatabase database = store.database();
        StoreSelector active = new StoreSelector(database::store, heap::inMemoryStoreHeapBytes);
        WatchDispatcher watches =
                new WatchDispatcher(database::store, () -> database.auth().revision(), memory);
        AuthTokens tokens =
                new AuthTokens(database::auth, config.signedTokens(), config.tokenTtl());
        ServerCounters counters = new ServerCounters();
        Manifest snapshot = storage.snapshot();
        counters.snapshotLoad().expect(snapshot == null ? 0 : snapshot.bytes());
        ClusterQuota quota = new ClusterQuota(self, config.quotaBytes(), attributes, active);
        StoreEventLog events =
                new StoreEventLog(
                        database::store,
                        attributes,
                        self,
                        quota::effectiveBytes,
                        storage.log().last(),
                        storage.hardState().currentTerm());
        CorruptAlarmFile alarmFile = new CorruptAlarmFile(config.dataDir());
        ConsistencyChecker checker =
                new ConsistencyChecker(
                        self, config.consistencyChecks(), alarmFile.read(), clock.now());
        Signal checkerWork = new Signal();
        Signal applied = new Signal();
        ServerStateMachine machine =
                new ServerStateMachine(
                        database,
                        active,
                        new WriteBudgets(ResultSizeLimits.oneResponseBytesMax(memory.totalBytes())),
                        attributes,
                        tokens,
                        counters,
                        checker,
                        checkerWork::fire,
                        () -> {
                            // This also makes the selector let go of a replaced store.
                            heap.growIfStoreIsLarge(active.get().store());
                            watches.onBatchApplied();
                            applied.fire();
                        },
                        events);
        machine.beforeRestoreIntoMemory(
                () -> heap.grow("it has received a snapshot of cluster version 1"));
        ClusterEventHistory timeline = new ClusterEventHistory(self, InstantSource.system());
        machine.setSnapshotListener(timeline);
        machine.readWatchPinFrom(watches::pinnedRevision);

        return new MemberState(
                store,
                active,
                heap,
                memory,
                attributes,
                machine,
                watches,
                tokens,
                counters,
                quota,
                events,
                timeline,
                checker,
                checkerWork,
                applied,
                clock,
                storage.identity().clusterId());
    }

    /** Connects the state to the node that applies commands to it. */
    Replica attach(
            ServerConfig config,
            Node<Result> node,
            MemberView memberView,
            BiPredicate<ServerId, Long> connected) {
        node.addListener(timeline);
        quota.readMembersFrom(node::members);
        events.readTermFrom(() -> node.status().currentTerm());
        return new Replica(
                node,
                active,
                memberView,
                command -> Commands.encode(command, quota.effectiveBytes()),
                new Replica.ReplicaSettings(
                        quota::effectiveBytes,
                        config.requestBytesMax(),
                        config.readMode(),
                        config.maxClusterVersion(),
                        Duration.ofMillis(config.electionMillis()),
                        clock),
                new TimeoutClassifier(() -> node.members().voters(), connected),
                counters,
                checker,
                clusterId);
    }
}

package io.jangada.server.console;

import com.google.protobuf.Struct;

import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.kv.store.Store;
import io.jangada.node.VersionSupport;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.etcd.Services;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.state.ConsoleSessions;
import io.jangada.server.etcd.state.MemberView;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.metrics.DurationHistogram;
import io.jangada.server.metrics.GrpcMetrics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Responds to the console's poll with a {@link ClusterState}. It reads only this member's memory
 * and the reports of the peers that respond, so it needs no quorum.
 */
public final class ClusterStateReader {
    private final Sources sources;
    private final RequestExecutor executor;
    private final Replica replica;
    private final GrpcMetrics calls;
    private final boolean gatewayEnabled;

    /**
     * What the cluster view needs besides the services.
     *
     * @param sessions the logins that this console has taken
     * @param refusedPeers supplies the members whose data directories this one refuses
     */
    public record Sources(
            PeerReports peers,
            ClusterEventHistory timeline,
            DurationHistogram fsyncLatency,
            ConsoleSessions sessions,
            Supplier<Set<ServerId>> refusedPeers) {}

    ClusterStateReader(Sources sources, Services services, boolean gatewayEnabled) {
        this.sources = sources;
        this.executor = services.executor();
        this.replica = executor.replica();
        this.calls = services.callCounter();
        this.gatewayEnabled = gatewayEnabled;
    }

    void read(Struct request, StreamObserver<Struct> out) {
        CallContext call = CallContext.current();
        CompletableFuture<PeerReports.Round> round = sources.peers().collect();
        Runnable respond =
                () -> {
                    out.onNext(ConsoleJson.toStruct(state(call, round.join())));
                    out.onCompleted();
                };
        CompletableFuture<?> _ =
                round.whenComplete((_, _) -> executor.readers().readKeys(call, out, respond));
    }

    private ClusterState state(CallContext call, PeerReports.Round round) {
        Store store = replica.store();
        // Until it has caught up, a member may not know that authentication is enabled.
        boolean knowsUsers = replica.hasCaughtUp();
        CallerAccess access = CallerAccess.of(call.callerOrNull(), replica.auth().state());
        return new ClusterState(
                Long.toHexString(replica.clusterId()),
                replica.clusterVersion(),
                replica.self().toString(),
                System.currentTimeMillis(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - round.startNanos()),
                gatewayEnabled,
                access,
                members(round.reports(), knowsUsers && access.unrestricted()),
                new ClusterState.StoreSummary(
                        store.revision(),
                        Math.max(0, store.compactRevision()),
                        store.keys(),
                        replica.storeBytes(),
                        replica.quotaBytes()),
                store.histories().all().stream().map(ClusterState.HistorySummary::of).toList(),
                memory(),
                counters(),
                sources.timeline().events().stream().map(this::withName).toList());
    }

    private List<ClusterState.Member> members(Map<ServerId, MemberReport> reports, boolean isRoot) {
        Members configuration = replica.memberView().members();
        Map<ServerId, VersionSupport> versions = replica.node().memberVersions();
        List<MemberView.MemberInfo> entries =
                new ArrayList<>(replica.memberView().entries(configuration));
        ServerId self = replica.self();
        // A member that is joining, or was just removed, is not in its own configuration.
        if (!configuration.all().contains(self)) {
            entries.add(
                    new MemberView.MemberInfo(
                            self,
                            replica.memberView().attributes().name(self),
                            List.of(),
                            List.of(),
                            true));
        }
        // Status has no URLs, so they are shown only where MemberList is served.
        boolean showUrls = replica.hasCaughtUp() && !executor.isLearner();
        Set<ServerId> refused = sources.refusedPeers().get();
        List<ClusterState.Member> members = new ArrayList<>();
        for (MemberView.MemberInfo entry : entries) {
            ServerId id = entry.id();
            VersionSupport version = versions.get(id);
            MemberReport report = id.equals(self) ? sources.peers().ownReport() : reports.get(id);
            members.add(
                    new ClusterState.Member(
                            id.toString(),
                            entry.name(),
                            showUrls ? entry.peerUrls() : List.of(),
                            showUrls ? entry.clientUrls() : List.of(),
                            configuration.isVoter(id),
                            !entry.voting(),
                            version == null ? "" : version.release(),
                            refused.contains(id),
                            report == null || isRoot ? report : report.redacted()));
        }
        return members;
    }

    private ClusterState.MemorySummary memory() {
        MemoryAccount account = executor.memory();
        return new ClusterState.MemorySummary(
                account.totalBytes(),
                Arrays.stream(MemoryKind.values())
                        .map(kind ->
                                new ClusterState.MemoryUse(
                                        kind.label(),
                                        account.usedBytes(kind),
                                        account.bytesMax(kind),
                                        account.waiterCount(kind)))
                        .toList());
    }

    private ClusterState.Counters counters() {
        return new ClusterState.Counters(
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                calls.startedCalls(KVGrpc.getRangeMethod()),
                calls.startedCalls(KVGrpc.getPutMethod())
                        + calls.startedCalls(KVGrpc.getDeleteRangeMethod())
                        + calls.startedCalls(KVGrpc.getTxnMethod()),
                calls.keyValueLatency().totals(),
                sources.fsyncLatency().totals());
    }

    private ClusterState.Event withName(ClusterEventHistory.Event event) {
        return new ClusterState.Event(
                event.sequence(),
                event.timeMillis(),
                event.kind(),
                event.member().toString(),
                replica.memberView().attributes().name(event.member()),
                event.number());
    }
}

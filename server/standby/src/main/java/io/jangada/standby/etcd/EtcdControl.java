package io.jangada.standby.etcd;

import com.google.protobuf.ByteString;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.api.etcdserverpb.AlarmMember;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.internal.StatusHistory;
import io.jangada.api.internal.StatusVersions;
import io.jangada.api.jangadapb.StandbyFenceRequest;
import io.jangada.api.jangadapb.StandbyGrpc;
import io.jangada.api.jangadapb.StandbyProbeRequest;
import io.jangada.api.jangadapb.StandbyPromoteRequest;
import io.jangada.api.jangadapb.StandbyRejoinRequest;
import io.jangada.kv.Histories;
import io.jangada.node.ClusterVersion;
import io.jangada.standby.etcd.SourceSettings.Endpoint;
import io.jangada.standby.source.SourceControl;
import io.jangada.standby.source.StandbyException;

import org.jspecify.annotations.Nullable;

import java.lang.module.ModuleDescriptor.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Fences Jangada by its own call, and etcd by the CORRUPT alarm. Unlike NOSPACE, that alarm also
 * stops deletes, compactions and the expiry of leases. It is raised for the fence's ID in place of
 * a member's, so that lifting it clears no real alarm.
 */
final class EtcdControl implements SourceControl {
    /** Under any alarm, an older etcd authorizes no administrative call. */
    private static final Version FIRST_SAFE_VERSION = Version.parse("3.5.36");

    /** Long enough that a promotion asks the members only before the writes begin to wait. */
    private static final Duration SAFE_FOR = Duration.ofMinutes(1);

    private final EtcdSource.Members others;
    private volatile long safeUntilNanos = System.nanoTime();
    private final EtcdConnection connection;
    private final SourceChannel channel;
    private volatile @Nullable Boolean isEtcd;

    EtcdControl(EtcdConnection connection, SourceChannel channel, EtcdSource.Members others) {
        this.others = others;
        this.connection = connection;
        this.channel = channel;
    }

    private StatusResponse status() throws StatusException {
        StatusResponse status = channel.call(MaintenanceGrpc.getStatusMethod());
        StatusVersions reported = StatusVersions.of(status);
        if (!reported.release().isEmpty() && reported.clusterVersion() < ClusterVersion.MINIMUM) {
            throw StandbyException.failed(
                    "the source is at cluster version %d, and must be at %d or later; upgrade it, and remove --max-cluster-version there"
                            .formatted(reported.clusterVersion(), ClusterVersion.MINIMUM));
        }
        isEtcd = reported.release().isEmpty();
        return status;
    }

    private boolean isEtcd() throws StatusException {
        Boolean known = isEtcd;
        return known == null ? StatusVersions.of(status()).release().isEmpty() : known;
    }

    @Override
    public CompletableFuture<Description> describe() {
        return connection.start(() -> {
            StatusResponse status = status();
            Histories histories =
                    Histories.decode(StatusHistory.of(status).ancestry().asReadOnlyByteBuffer());
            return new Description(
                    isEtcd() ? Role.ETCD : role(), histories, status.getDbSizeInUse());
        });
    }

    private Role role() throws StatusException {
        return switch (channel.call(StandbyGrpc.getStatusMethod()).getState()) {
            case "none" -> Role.PRIMARY;
            case "promoted" -> Role.PROMOTED;
            case "fenced" -> Role.FENCED;
            default -> Role.STANDBY;
        };
    }

    @Override
    public CompletableFuture<List<String>> clientUrls() {
        return connection.start(
                () -> clientUrls(members().stream().filter(member -> !member.getIsLearner())));
    }

    private List<Member> members() throws StatusException {
        return channel.call(ClusterGrpc.getMemberListMethod()).getMembersList();
    }

    private static List<String> clientUrls(Stream<Member> members) {
        return members.flatMap(member -> member.getClientURLsList().stream())
                .flatMap(EtcdControl::normalizeIfTcp)
                .distinct()
                .sorted()
                .limit(SourceSettings.ENDPOINTS_MAX)
                .toList();
    }

    private static Stream<String> normalizeIfTcp(String url) {
        try {
            return Stream.of(SourceSettings.Endpoint.parse(url, false).toString());
        } catch (IllegalArgumentException _) {
            return Stream.empty();
        }
    }

    @Override
    public CompletableFuture<List<Long>> fences() {
        return connection.start(() -> {
            if (isEtcd()) {
                return alarm(AlarmRequest.AlarmAction.GET, 0).stream()
                        .filter(alarm -> alarm.getAlarm() == AlarmType.CORRUPT)
                        .map(AlarmMember::getMemberID)
                        .sorted()
                        .toList();
            }
            long id = fence(StandbyFenceRequest.Action.GET, 0, "");
            return id == 0 ? List.of() : List.of(id);
        });
    }

    @Override
    public CompletableFuture<Void> raiseFence(long id, String successor) {
        return run(() -> {
            if (!isEtcd()) {
                return fence(StandbyFenceRequest.Action.RAISE, id, successor);
            }
            List<AlarmMember> raised = alarm(AlarmRequest.AlarmAction.ACTIVATE, id);
            requireRefusesWrites();
            return raised;
        });
    }

    @Override
    public CompletableFuture<String> findUnsafeMember() {
        return connection.start(() -> {
            StatusResponse status = status();
            // The storage version, which etcd has from 3.6 on, is that of its oldest member.
            if (!isEtcd()
                    || isSafe(status.getStorageVersion())
                    || System.nanoTime() - safeUntilNanos < 0) {
                return "";
            }
            List<Member> members = members();
            Iterator<Endpoint> untried = others.endpoints(clientUrls(members.stream())).iterator();
            Map<Long, String> found =
                    new HashMap<>(Map.of(status.getHeader().getMemberId(), status.getVersion()));
            for (Member member : members) {
                while (!found.containsKey(member.getID()) && untried.hasNext()) {
                    addVersion(untried.next(), found);
                }
                String version = found.getOrDefault(member.getID(), "");
                if (!isSafe(version)) {
                    return "member %s %s"
                            .formatted(
                                    member.getName(),
                                    version.isEmpty()
                                            ? "does not respond, and may run an older etcd"
                                            : "runs etcd " + version);
                }
            }
            safeUntilNanos = System.nanoTime() + SAFE_FOR.toNanos();
            return "";
        });
    }

    private void addVersion(Endpoint endpoint, Map<Long, String> found) {
        try (SourceChannel other = others.source().open(endpoint)) {
            StatusResponse status = other.call(MaintenanceGrpc.getStatusMethod());
            found.put(status.getHeader().getMemberId(), status.getVersion());
        } catch (StatusException _) {
            // Another endpoint may lead to that member.
        }
    }

    private static boolean isSafe(String version) {
        return !version.isEmpty() && Version.parse(version).compareTo(FIRST_SAFE_VERSION) >= 0;
    }

    @Override
    public CompletableFuture<Long> leaseSecondsLeft(long id) {
        LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        return connection.start(
                () -> channel.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getTTL());
    }

    @Override
    public CompletableFuture<Void> resume() {
        StandbyPromoteRequest request = StandbyPromoteRequest.newBuilder().setForce(true).build();
        return run(() -> callJangada(StandbyGrpc.getPromoteMethod(), request));
    }

    /** Deletes a range that ends before it begins, which changes nothing even without the fence. */
    private void requireRefusesWrites() throws StatusException {
        try {
            channel.call(
                    KVGrpc.getDeleteRangeMethod(),
                    DeleteRangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("b"))
                            .setRangeEnd(ByteString.copyFromUtf8("a"))
                            .build());
        } catch (StatusException refused) {
            if (refused.getStatus().getCode() == Status.Code.DATA_LOSS) {
                return;
            }
            throw refused;
        }
        throw StandbyException.refused("the source takes writes in spite of its alarm");
    }

    @Override
    public CompletableFuture<Void> liftFence(long id) {
        return run(() ->
                isEtcd()
                        ? alarm(AlarmRequest.AlarmAction.DEACTIVATE, id)
                        : fence(StandbyFenceRequest.Action.LIFT, id, ""));
    }

    private List<AlarmMember> alarm(AlarmRequest.AlarmAction action, long id)
            throws StatusException {
        return channel.call(
                        MaintenanceGrpc.getAlarmMethod(),
                        AlarmRequest.newBuilder()
                                .setAction(action)
                                .setMemberID(id)
                                .setAlarm(AlarmType.CORRUPT)
                                .build())
                .getAlarmsList();
    }

    private long fence(StandbyFenceRequest.Action action, long id, String successor)
            throws StatusException {
        return callJangada(
                        StandbyGrpc.getFenceMethod(),
                        StandbyFenceRequest.newBuilder()
                                .setAction(action)
                                .setId(id)
                                .setSuccessor(successor)
                                .build())
                .getId();
    }

    @Override
    public CompletableFuture<Void> checkReaches(String endpoints, long clusterId) {
        return run(() -> {
            if (isEtcd()) {
                throw StandbyException.refused("the source is etcd, which cannot follow");
            }
            return callJangada(
                    StandbyGrpc.getProbeMethod(),
                    StandbyProbeRequest.newBuilder()
                            .setEndpoints(endpoints)
                            .setClusterId(clusterId)
                            .build());
        });
    }

    @Override
    public CompletableFuture<Void> follow(String endpoints, long fenceId) {
        return run(() -> {
            if (isEtcd()) {
                throw StandbyException.refused("it is etcd");
            }
            var request =
                    StandbyRejoinRequest.newBuilder().setEndpoints(endpoints).setFenceId(fenceId);
            if (!callJangada(StandbyGrpc.getRejoinMethod(), request.build()).getFollows()) {
                throw StandbyException.refused("it has changes of its own");
            }
            return true;
        });
    }

    /** Passes the source's refusal on as one. */
    private <Q, R> R callJangada(MethodDescriptor<Q, R> method, Q request) throws StatusException {
        try {
            return channel.call(method, request);
        } catch (StatusException failure) {
            if (failure.getStatus().getCode() == Status.Code.FAILED_PRECONDITION) {
                throw StandbyException.refused(
                        "the source "
                                + channel.explain(failure)
                                        .reason()
                                        .replaceFirst(": jangada: ", " "));
            }
            throw failure;
        }
    }

    private CompletableFuture<Void> run(EtcdConnection.Call<?> call) {
        return connection.start(call).thenApply(_ -> null);
    }
}

package io.jangada.server.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleGetRequest;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.AuthUserGetRequest;
import io.jangada.api.etcdserverpb.AuthUserListRequest;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.LeaseLeasesRequest;
import io.jangada.api.etcdserverpb.LeaseStatus;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveRequest;
import io.jangada.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.WatchCreateRequest;
import io.jangada.api.etcdserverpb.WatchGrpc;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.api.mvccpb.Event;
import io.jangada.api.mvccpb.KeyValue;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Everything that clients can read from a server, as lines that are equal for Jangada and etcd: the
 * keys at each revision, the events, and the leases, users, roles and alarms.
 */
public final class ServedState {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Channel channel;
    private final List<String> lines = new ArrayList<>();

    private ServedState(Channel channel) {
        this.channel = channel;
    }

    public static List<String> of(Channel channel) throws Exception {
        ServedState state = new ServedState(channel);
        state.readHistory();
        state.readLeases();
        state.readAuth();
        MaintenanceGrpc.newBlockingStub(channel)
                .alarm(AlarmRequest.getDefaultInstance())
                .getAlarmsList()
                .forEach(alarm -> state.lines.add("alarm " + alarm.getAlarm()));
        return state.lines;
    }

    /**
     * Asserts that {@code server} serves {@code expected}, and names the first line that differs.
     */
    public static List<String> assertServes(Channel server, List<String> expected)
            throws Exception {
        List<String> actual = of(server);
        for (int i = 0; i < Math.min(actual.size(), expected.size()); i++) {
            assertThat(actual.get(i)).isEqualTo(expected.get(i));
        }
        assertThat(actual.size()).isEqualTo(expected.size());
        return actual;
    }

    /** Returns a channel whose calls are made as {@code user}. */
    static Channel login(Channel channel, String user, String password) {
        var request = AuthenticateRequest.newBuilder().setName(user).setPassword(password);
        Metadata token = new Metadata();
        token.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                AuthGrpc.newBlockingStub(channel).authenticate(request.build()).getToken());
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(token));
    }

    private void readHistory() throws Exception {
        var kv = KVGrpc.newBlockingStub(channel);
        var all = RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO);
        long current = kv.range(all.build()).getHeader().getRevision();
        long oldest = current + 1;
        try {
            for (; oldest > 1; oldest--) {
                for (KeyValue each : kv.range(all.setRevision(oldest - 1).build()).getKvsList()) {
                    lines.add("at " + (oldest - 1) + ": " + describe(each));
                }
            }
        } catch (StatusRuntimeException failed) {
            if (failed.getStatus().getCode() != Status.Code.OUT_OF_RANGE) {
                throw failed;
            }
        }
        lines.add("revisions " + oldest + " to " + current);
        // The compact revision may have no events, so only a later one tells when all have come.
        if (current > oldest) {
            readEvents(oldest, current);
        }
    }

    private void readEvents(long from, long until) throws Exception {
        BlockingClientCall<WatchRequest, WatchResponse> watch =
                WatchGrpc.newBlockingV2Stub(channel).watch();
        var create =
                WatchCreateRequest.newBuilder()
                        .setKey(ZERO)
                        .setRangeEnd(ZERO)
                        .setStartRevision(from)
                        .setPrevKv(true);
        watch.write(WatchRequest.newBuilder().setCreateRequest(create).build());
        for (long seen = 0; seen < until; ) {
            WatchResponse response = Objects.requireNonNull(watch.read(1, TimeUnit.MINUTES));
            for (Event event : response.getEventsList()) {
                seen = event.getKv().getModRevision();
                lines.add(
                        "%s %s after %s"
                                .formatted(
                                        event.getType(),
                                        describe(event.getKv()),
                                        describe(event.getPrevKv())));
            }
        }
        watch.cancel("all events have come", null);
    }

    private static String describe(KeyValue kv) {
        return "%s created %d modified %d version %d lease %d value of %d bytes with hash %d"
                .formatted(
                        TextFormat.escapeBytes(kv.getKey()),
                        kv.getCreateRevision(),
                        kv.getModRevision(),
                        kv.getVersion(),
                        kv.getLease(),
                        kv.getValue().size(),
                        kv.getValue().hashCode());
    }

    private void readLeases() {
        var leases = LeaseGrpc.newBlockingStub(channel);
        List<LeaseStatus> all =
                leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList();
        for (long id : all.stream().map(LeaseStatus::getID).sorted().toList()) {
            LeaseTimeToLiveResponse lease =
                    leases.leaseTimeToLive(
                            LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
            lines.add(
                    "lease %d of %d s: %s"
                            .formatted(
                                    id,
                                    lease.getGrantedTTL(),
                                    lease.getKeysList().stream()
                                            .map(TextFormat::escapeBytes)
                                            .sorted()
                                            .toList()));
        }
    }

    private void readAuth() {
        var auth = AuthGrpc.newBlockingStub(channel);
        for (String user :
                sorted(auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList())) {
            var request = AuthUserGetRequest.newBuilder().setName(user).build();
            lines.add("user " + user + ": " + sorted(auth.userGet(request).getRolesList()));
        }
        for (String role :
                sorted(auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList())) {
            lines.add("role " + role);
            if (!role.equals("root")) { // Only later versions of etcd list its implicit permission.
                auth.roleGet(AuthRoleGetRequest.newBuilder().setRole(role).build())
                        .getPermList()
                        .forEach(permission -> lines.add(permission.toString()));
            }
        }
    }

    private static List<String> sorted(List<String> names) {
        return names.stream().sorted().toList();
    }
}

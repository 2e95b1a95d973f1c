package io.jangada.server.training;

import static io.jangada.server.training.TrainingClients.retry;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.jangadapb.ActivityGrpc;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The administrative calls in the {@link Training} run.
 *
 * @param member a plaintext channel to the first voter
 */
record TrainingOperator(TrainingChannel member) {
    private static final Set<Status.Code> REFUSALS =
            Set.of(
                    Status.Code.FAILED_PRECONDITION,
                    Status.Code.NOT_FOUND,
                    Status.Code.INVALID_ARGUMENT);

    /** With two calls in each, this passes the 200 after which the JVM profiles a method. */
    private static final int AUTHENTICATED_STEPS = 120;

    /** Serves a user with authentication on. No other client may run meanwhile. */
    void runWithAuthentication() {
        addUser("root", "root");
        addUser("user", "role");
        change(AuthGrpc.getUserChangePasswordMethod(), "name: 'user' password: 'password'");
        change(
                AuthGrpc.getRoleGrantPermissionMethod(),
                "name: 'role' perm { permType: READWRITE key: 'key' }");
        call(AuthGrpc.getAuthStatusMethod(), "");
        call(AuthGrpc.getUserListMethod(), "");
        call(AuthGrpc.getUserGetMethod(), "name: 'user'");
        call(AuthGrpc.getRoleListMethod(), "");
        call(AuthGrpc.getRoleGetMethod(), "role: 'role'");
        change(AuthGrpc.getAuthEnableMethod(), "");

        TrainingOperator user = logIn("user");
        for (int i = 0; i < AUTHENTICATED_STEPS; i++) {
            user.call(KVGrpc.getPutMethod(), "key: 'key' value: 'value'");
            user.call(KVGrpc.getRangeMethod(), "key: 'key'");
        }

        logIn("root").change(AuthGrpc.getAuthDisableMethod(), "");
        change(AuthGrpc.getRoleRevokePermissionMethod(), "role: 'role' key: 'key'");
        change(AuthGrpc.getUserRevokeRoleMethod(), "name: 'user' role: 'role'");
        change(AuthGrpc.getRoleDeleteMethod(), "role: 'role'");
        change(AuthGrpc.getUserDeleteMethod(), "name: 'user'");
    }

    private void addUser(String name, String role) {
        change(AuthGrpc.getUserAddMethod(), "name: '" + name + "' password: 'password'");
        change(AuthGrpc.getRoleAddMethod(), "name: '" + role + "'");
        change(AuthGrpc.getUserGrantRoleMethod(), "user: '" + name + "' role: '" + role + "'");
    }

    private TrainingOperator logIn(String name) {
        String login = "name: '" + name + "' password: 'password'";
        String token = call(AuthGrpc.getAuthenticateMethod(), login).getToken();
        return new TrainingOperator(member.withHeader("token", token));
    }

    /** Hashes, defragments, backs up and compacts the member, and hands it the leadership. */
    void maintain(Path backup, List<TrainingChannel> voters) {
        call(ActivityGrpc.getTopMethod(), "");
        call(MaintenanceGrpc.getHashMethod(), "");
        call(MaintenanceGrpc.getHashKVMethod(), "");
        call(MaintenanceGrpc.getDefragmentMethod(), "");
        retry(() -> save(backup));
        retry(this::compact);
        long id = call(MaintenanceGrpc.getStatusMethod(), "").getHeader().getMemberId();
        String target = "targetID: " + Long.toUnsignedString(id);
        for (TrainingChannel voter : voters) {
            new TrainingOperator(voter).change(MaintenanceGrpc.getMoveLeaderMethod(), target);
        }
    }

    /** Each attempt writes a revision of its own, which cannot be compacted yet. */
    private void compact() {
        long revision = member.call(KVGrpc.getPutMethod(), "key: 'key'").getHeader().getRevision();
        member.call(KVGrpc.getCompactMethod(), "physical: true revision: " + revision);
    }

    private void save(Path file) {
        try (OutputStream out = Files.newOutputStream(file)) {
            var blobs = member.stream(MaintenanceGrpc.getSnapshotMethod(), "");
            while (blobs.hasNext()) {
                blobs.next().getBlob().writeTo(out);
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Adds a learner, after another with the same URL has come and gone. */
    void addLearner(String url) {
        String id = "ID: " + Long.toUnsignedString(resultOf(() -> findOrAddLearner(url)));
        change(ClusterGrpc.getMemberUpdateMethod(), id + " peerURLs: '" + url + "'");
        change(ClusterGrpc.getMemberPromoteMethod(), id);
        change(ClusterGrpc.getMemberRemoveMethod(), id);
        resultOf(() -> findOrAddLearner(url));
    }

    /** An attempt that has timed out may have added it. */
    private long findOrAddLearner(String url) {
        var list = member.call(ClusterGrpc.getMemberListMethod(), "linearizable: true");
        for (Member each : list.getMembersList()) {
            if (each.getPeerURLsList().contains(url)) {
                return each.getID();
            }
        }
        String learner = "isLearner: true peerURLs: '" + url + "'";
        return member.call(ClusterGrpc.getMemberAddMethod(), learner).getMember().getID();
    }

    private <Q extends Message, A> A call(MethodDescriptor<Q, A> method, String request) {
        return resultOf(() -> member.call(method, request));
    }

    private static <T> T resultOf(Supplier<T> request) {
        AtomicReference<T> response = new AtomicReference<>();
        retry(() -> response.set(request.get()));
        return Objects.requireNonNull(response.get());
    }

    /** Accepts a refusal, which also follows an attempt that has timed out but taken effect. */
    private void change(MethodDescriptor<? extends Message, ?> method, String request) {
        retry(() -> {
            try {
                member.call(method, request);
            } catch (StatusRuntimeException failure) {
                if (!REFUSALS.contains(failure.getStatus().getCode())) {
                    throw failure;
                }
            }
        });
    }
}

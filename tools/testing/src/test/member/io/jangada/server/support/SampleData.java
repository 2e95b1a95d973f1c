package io.jangada.server.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.authpb.Permission;
import io.jangada.api.authpb.UserAddOptions;
import io.jangada.api.etcdserverpb.AuthEnableRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.DeleteRangeRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.LeaseGrantRequest;
import io.jangada.api.etcdserverpb.LeaseGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.TxnRequest;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Writes data with the cases that a backup can get wrong, to Jangada and to etcd alike. */
public final class SampleData {
    public static final String PASSWORD = "secret";

    /** These are in one order as UTF-16, and in the other as UTF-8. */
    private static final List<String> NAMES = List.of("\uD83D\uDE00", "\uFB01");

    private static final int KEYS = 200;

    private SampleData() {}

    /**
     * Writes transactions of puts and deletions whose keys are not in order, with leases and with
     * values from none to many pages. Returns the last revision.
     *
     * @param seed a different positive number for each call on one server
     */
    public static long writeHistory(Channel server, int seed, int transactions) {
        Random random = new Random(seed);
        List<Long> leases = List.of(0L, 0L, (long) seed, Long.MAX_VALUE - seed);
        for (long id : List.of(leases.get(2), leases.get(3), 1000L + seed)) {
            var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(3600 + id % 100);
            var _ = LeaseGrpc.newBlockingStub(server).leaseGrant(grant.build());
        }
        put(server, "large", 300_000);
        List<ByteString> keys = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            keys.add(ByteString.copyFrom(new byte[] {'k', (byte) i, 0}));
        }
        long revision = 0;
        for (int i = 0; i < transactions; i++) {
            Collections.shuffle(keys, random);
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (ByteString key : keys.subList(0, 40)) {
                if (random.nextInt(4) == 0) {
                    txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(key);
                } else {
                    byte[] value = new byte[random.nextInt(1 << random.nextInt(14))];
                    random.nextBytes(value);
                    txn.addSuccessBuilder()
                            .getRequestPutBuilder()
                            .setKey(key)
                            .setValue(ByteString.copyFrom(value))
                            .setLease(leases.get(random.nextInt(leases.size())));
                }
            }
            revision = KVGrpc.newBlockingStub(server).txn(txn.build()).getHeader().getRevision();
        }
        return revision;
    }

    /** Adds users and roles, and enables authentication. */
    public static void writeUsers(Channel server) {
        var auth = AuthGrpc.newBlockingStub(server);
        List<String> roles = new ArrayList<>(NAMES);
        roles.add("root");
        for (String name : roles) {
            var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
            var user = AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD);
            var _ = auth.userAdd(user.setOptions(UserAddOptions.getDefaultInstance()).build());
        }
        var certificateOnly = UserAddOptions.newBuilder().setNoPassword(true);
        var _ =
                auth.userAdd(
                        AuthUserAddRequest.newBuilder()
                                .setName("certificate")
                                .setOptions(certificateOnly)
                                .build());
        grantRole(server, "root", "root");
        NAMES.forEach(role -> grantRole(server, NAMES.getFirst(), role));
        permit(server, NAMES.getFirst(), Permission.Type.WRITE, "x", "\0");
        permit(server, NAMES.getFirst(), Permission.Type.READ, "large", "");
        permit(server, NAMES.getLast(), Permission.Type.READWRITE, "app/", "app0");
        var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static void grantRole(Channel server, String user, String role) {
        var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role);
        var _ = AuthGrpc.newBlockingStub(server).userGrantRole(request.build());
    }

    private static void permit(
            Channel server, String role, Permission.Type type, String key, String end) {
        var request = AuthRoleGrantPermissionRequest.newBuilder().setName(role);
        request.getPermBuilder().setPermType(type).setKey(bytes(key)).setRangeEnd(bytes(end));
        var _ = AuthGrpc.newBlockingStub(server).roleGrantPermission(request.build());
    }

    /** Checks the passwords and permissions of {@link #writeUsers}, and changes nothing. */
    public static void assertUsersHaveTheirAccess(Channel server) {
        assertThat(isAuthEnabled(server)).isTrue();
        Channel user = ServedState.login(server, NAMES.getFirst(), PASSWORD);
        assertThat(count(user, "large")).isOne();
        assertThat(count(user, "app/none")).isZero();
        assertThatThrownBy(() -> count(user, "x")).hasMessageContaining("permission denied");
        assertThatThrownBy(() -> ServedState.login(server, NAMES.getFirst(), "wrong"))
                .hasMessageContaining("authentication failed");
        assertThatThrownBy(() -> ServedState.login(server, "certificate", ""))
                .isInstanceOf(StatusRuntimeException.class);
    }

    public static Channel asRoot(Channel server) {
        return ServedState.login(server, "root", PASSWORD);
    }

    public static boolean isAuthEnabled(Channel server) {
        try {
            count(server, "any");
            return false;
        } catch (StatusRuntimeException refused) {
            assertThat(refused).hasMessageContaining("user name is empty");
            return true;
        }
    }

    private static long count(Channel server, String key) {
        var request = RangeRequest.newBuilder().setKey(bytes(key));
        return KVGrpc.newBlockingStub(server).range(request.build()).getCount();
    }

    public static long put(Channel server, String key, int valueBytes) {
        var request =
                PutRequest.newBuilder()
                        .setKey(bytes(key))
                        .setValue(ByteString.copyFrom(new byte[valueBytes]));
        return KVGrpc.newBlockingStub(server).put(request.build()).getHeader().getRevision();
    }

    public static long delete(Channel server, String key) {
        var request = DeleteRangeRequest.newBuilder().setKey(bytes(key));
        return KVGrpc.newBlockingStub(server)
                .deleteRange(request.build())
                .getHeader()
                .getRevision();
    }

    public static void compact(Channel server, long revision) {
        var request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true);
        var _ = KVGrpc.newBlockingStub(server).compact(request.build());
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}

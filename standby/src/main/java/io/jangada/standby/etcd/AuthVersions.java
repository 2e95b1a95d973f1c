package io.jangada.standby.etcd;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.protobuf.MessageLite;

import io.grpc.Status;
import io.grpc.StatusException;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleGetRequest;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.AuthStatusRequest;
import io.jangada.api.etcdserverpb.AuthStatusResponse;
import io.jangada.api.etcdserverpb.AuthUserGetRequest;
import io.jangada.api.etcdserverpb.AuthUserListRequest;
import io.jangada.kv.auth.AuthStore;
import io.jangada.standby.source.SourceConnection.AuthVersion;

import java.util.List;

/**
 * Tells whether the source's users or roles have changed. etcd 3.4 has no auth revision, so there
 * it hashes their lists, which do not show a new password.
 */
final class AuthVersions {
    private final SourceChannel channel;
    private volatile boolean hasAuthStatus = true;

    AuthVersions(SourceChannel channel) {
        this.channel = channel;
    }

    AuthVersion read(boolean wasEnabled) throws StatusException {
        if (hasAuthStatus) {
            try {
                AuthStatusResponse status =
                        channel.call(
                                AuthGrpc.getAuthStatusMethod(),
                                AuthStatusRequest.getDefaultInstance());
                return new AuthVersion(status.getAuthRevision() + " " + status.getEnabled(), true);
            } catch (StatusException failure) {
                if (failure.getStatus().getCode() != Status.Code.UNIMPLEMENTED) {
                    throw failure;
                }
                hasAuthStatus = false;
            }
        }
        return hashLists(wasEnabled);
    }

    private AuthVersion hashLists(boolean wasEnabled) throws StatusException {
        Hasher hash = Hashing.sha256().newHasher();
        List<String> users =
                channel.call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance())
                        .getUsersList();
        for (String user : users) {
            AuthUserGetRequest request = AuthUserGetRequest.newBuilder().setName(user).build();
            add(
                    request,
                    channel.call(AuthGrpc.getUserGetMethod(), request).toBuilder()
                            .clearHeader()
                            .build(),
                    hash);
        }
        hash.putInt(users.size());
        for (String role :
                channel.call(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance())
                        .getRolesList()) {
            AuthRoleGetRequest request = AuthRoleGetRequest.newBuilder().setRole(role).build();
            add(
                    request,
                    channel.call(AuthGrpc.getRoleGetMethod(), request).toBuilder()
                            .clearHeader()
                            .build(),
                    hash);
        }
        // Only one change cannot wait: the standby must not stay open when the source is closed.
        hash.putBoolean(users.contains(AuthStore.ROOT) && (wasEnabled || channel.isAuthEnabled()));
        return new AuthVersion(hash.hash().toString(), users.isEmpty());
    }

    private static void add(MessageLite name, MessageLite contents, Hasher hash) {
        for (MessageLite part : List.of(name, contents)) {
            hash.putInt(part.getSerializedSize()).putBytes(part.toByteArray());
        }
    }
}

package io.jangada.client;

import io.grpc.MethodDescriptor;
import io.jangada.api.authpb.UserAddOptions;
import io.jangada.api.etcdserverpb.AuthDisableRequest;
import io.jangada.api.etcdserverpb.AuthEnableRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleDeleteRequest;
import io.jangada.api.etcdserverpb.AuthRoleGetRequest;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcdserverpb.AuthStatusRequest;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthUserDeleteRequest;
import io.jangada.api.etcdserverpb.AuthUserGetRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserListRequest;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.client.Result.Header;

import java.util.List;
import java.util.function.Function;

/**
 * Manages authentication, users and roles. Obtain it from {@link Client#users}.
 *
 * <p>A user has roles and a role has permissions; the role {@code root} permits everything.
 * Permissions are enforced only after {@link #enable}, and from then on every call needs a user
 * (see {@link Client.Builder#user}). Methods block and throw {@link CallException} on failure.
 */
public final class Users {
    private final Client client;

    Users(Client client) {
        this.client = client;
    }

    /**
     * Whether authentication is enabled.
     *
     * @param revision increases with every change of users or roles
     */
    public record Status(Header header, boolean enabled, long revision) {}

    /** A sorted list of user names or role names. */
    public record Names(Header header, List<String> names) {
        public Names {
            names = List.copyOf(names);
        }
    }

    /** The permissions of a role. */
    public record Role(Header header, List<Permission> permissions) {
        public Role {
            permissions = List.copyOf(permissions);
        }
    }

    /** Enables authentication. A user {@code root} with the role {@code root} must exist. */
    public Header enable() {
        var request = AuthEnableRequest.getDefaultInstance();
        return change(AuthGrpc.getAuthEnableMethod(), request, reply -> reply.getHeader());
    }

    /** Disables authentication. */
    public Header disable() {
        var request = AuthDisableRequest.getDefaultInstance();
        return change(AuthGrpc.getAuthDisableMethod(), request, reply -> reply.getHeader());
    }

    /** Returns whether authentication is enabled. */
    public Status status() {
        var request = AuthStatusRequest.getDefaultInstance();
        return read(AuthGrpc.getAuthStatusMethod(), request, AuthProtoMapper::fromProto);
    }

    /** Adds a user without roles. */
    public Header add(String user, String password) {
        return add(AuthUserAddRequest.newBuilder().setName(user).setPassword(password));
    }

    /** Adds a user that cannot log in with a password. */
    public Header addWithoutPassword(String user) {
        return add(
                AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true)));
    }

    private Header add(AuthUserAddRequest.Builder request) {
        return change(AuthGrpc.getUserAddMethod(), request.build(), reply -> reply.getHeader());
    }

    /** Deletes a user. */
    public Header delete(String user) {
        var request = AuthUserDeleteRequest.newBuilder().setName(user).build();
        return change(AuthGrpc.getUserDeleteMethod(), request, reply -> reply.getHeader());
    }

    /** Changes a user's password. Clients that logged in with the old one must log in again. */
    public Header changePassword(String user, String password) {
        var request =
                AuthUserChangePasswordRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build();
        return change(AuthGrpc.getUserChangePasswordMethod(), request, reply -> reply.getHeader());
    }

    /** Lists the roles of a user. */
    public Names rolesOf(String user) {
        var request = AuthUserGetRequest.newBuilder().setName(user).build();
        return read(AuthGrpc.getUserGetMethod(), request, AuthProtoMapper::fromProto);
    }

    /** Lists all users. */
    public Names all() {
        var request = AuthUserListRequest.getDefaultInstance();
        return read(AuthGrpc.getUserListMethod(), request, AuthProtoMapper::fromProto);
    }

    /** Grants a role to a user. */
    public Header grantRole(String user, String role) {
        var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
        return change(AuthGrpc.getUserGrantRoleMethod(), request, reply -> reply.getHeader());
    }

    /** Revokes a role from a user. */
    public Header revokeRole(String user, String role) {
        var request = AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build();
        return change(AuthGrpc.getUserRevokeRoleMethod(), request, reply -> reply.getHeader());
    }

    /** Adds a role without permissions. */
    public Header addRole(String role) {
        var request = AuthRoleAddRequest.newBuilder().setName(role).build();
        return change(AuthGrpc.getRoleAddMethod(), request, reply -> reply.getHeader());
    }

    /** Deletes a role and revokes it from all users. */
    public Header deleteRole(String role) {
        var request = AuthRoleDeleteRequest.newBuilder().setRole(role).build();
        return change(AuthGrpc.getRoleDeleteMethod(), request, reply -> reply.getHeader());
    }

    /** Returns the permissions of a role. */
    public Role role(String name) {
        var request = AuthRoleGetRequest.newBuilder().setRole(name).build();
        return read(AuthGrpc.getRoleGetMethod(), request, AuthProtoMapper::fromProto);
    }

    /** Lists all roles. */
    public Names roles() {
        var request = AuthRoleListRequest.getDefaultInstance();
        return read(AuthGrpc.getRoleListMethod(), request, AuthProtoMapper::fromProto);
    }

    /** Grants a permission to a role, replacing any permission for exactly the same range. */
    public Header grant(String role, Permission permission) {
        var request =
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(AuthProtoMapper.toProto(permission))
                        .build();
        return change(AuthGrpc.getRoleGrantPermissionMethod(), request, reply -> reply.getHeader());
    }

    /** Revokes the role's permission for exactly this range. */
    public Header revoke(String role, Range range) {
        var request =
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(range.key())
                        .setRangeEnd(range.end())
                        .build();
        return change(
                AuthGrpc.getRoleRevokePermissionMethod(), request, reply -> reply.getHeader());
    }

    private <Q, R, T> T read(MethodDescriptor<Q, R> method, Q request, Function<R, T> mapper) {
        return client.call(UnaryRpc.idempotent(method), request, mapper);
    }

    private <Q, R> Header change(
            MethodDescriptor<Q, R> method, Q request, Function<R, ResponseHeader> header) {
        return ProtoMapper.fromProto(client.call(UnaryRpc.inSession(method), request, header));
    }
}

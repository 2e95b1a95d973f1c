package io.jangada.server.etcd.auth;

import com.google.protobuf.Message;

import io.grpc.stub.StreamObserver;
import io.jangada.api.authpb.Permission;
import io.jangada.api.etcdserverpb.AuthDisableRequest;
import io.jangada.api.etcdserverpb.AuthDisableResponse;
import io.jangada.api.etcdserverpb.AuthEnableRequest;
import io.jangada.api.etcdserverpb.AuthEnableResponse;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleAddResponse;
import io.jangada.api.etcdserverpb.AuthRoleDeleteRequest;
import io.jangada.api.etcdserverpb.AuthRoleDeleteResponse;
import io.jangada.api.etcdserverpb.AuthRoleGetRequest;
import io.jangada.api.etcdserverpb.AuthRoleGetResponse;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionResponse;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.AuthRoleListResponse;
import io.jangada.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcdserverpb.AuthRoleRevokePermissionResponse;
import io.jangada.api.etcdserverpb.AuthStatusRequest;
import io.jangada.api.etcdserverpb.AuthStatusResponse;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserAddResponse;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordResponse;
import io.jangada.api.etcdserverpb.AuthUserDeleteRequest;
import io.jangada.api.etcdserverpb.AuthUserDeleteResponse;
import io.jangada.api.etcdserverpb.AuthUserGetRequest;
import io.jangada.api.etcdserverpb.AuthUserGetResponse;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleResponse;
import io.jangada.api.etcdserverpb.AuthUserListRequest;
import io.jangada.api.etcdserverpb.AuthUserListResponse;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleResponse;
import io.jangada.api.etcdserverpb.AuthenticateRequest;
import io.jangada.api.etcdserverpb.AuthenticateResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Refusal;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.RequestMapper;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.EtcdError;

import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * etcd's Auth service: users, roles and permissions. Passwords are hashed before they are written
 * to the log.
 */
public final class AuthService implements AuthGrpc.AsyncService {
    private final RequestExecutor executor;
    private final Supplier<AuthStore> auth;
    private final PasswordHasher passwords;
    private final LoginHandler logins;

    public AuthService(
            RequestExecutor executor, Supplier<AuthStore> auth, AuthTokens tokens, int bcryptCost) {
        this.executor = executor;
        this.auth = auth;
        this.passwords = new PasswordHasher(bcryptCost);
        this.logins = new LoginHandler(executor, auth, tokens, passwords);
    }

    private <T extends Message> void change(
            AuthCommand command, StreamObserver<T> out, T response) {
        executor.proposeAuthChange(CallContext.current(), command, out, response);
    }

    @Override
    public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> out) {
        change(new AuthCommand.Enable(), out, AuthEnableResponse.getDefaultInstance());
    }

    @Override
    public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> out) {
        change(new AuthCommand.Disable(), out, AuthDisableResponse.getDefaultInstance());
    }

    @Override
    public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> out) {
        readAsRoot(
                out,
                state ->
                        AuthStatusResponse.newBuilder()
                                .setEnabled(state.enabled())
                                .setAuthRevision(state.revision())
                                .build());
    }

    /** Responds from the users and roles after a linearizable read. {@code read} may throw. */
    private <T extends Message> void readAuthState(
            StreamObserver<T> out, BiFunction<Caller, AuthStore.State, T> read) {
        Caller caller = CallContext.current().caller();
        executor.afterRead(
                out, () -> executor.respond(out, read.apply(caller, auth.get().state())));
    }

    private <T extends Message> void readAsRoot(
            StreamObserver<T> out, Function<AuthStore.State, T> read) {
        readAuthState(
                out,
                (caller, state) -> {
                    requireRoot(caller);
                    return read.apply(state);
                });
    }

    private void requireRoot(Caller caller) {
        EtcdError.throwIfRefused(auth.get().checkRoot(caller));
    }

    /**
     * Like {@link #change}, but builds the command on a password thread. Callers other than root
     * are rejected before the costly hashing.
     */
    private <T extends Message> void changeWithPassword(
            Supplier<AuthCommand> command, StreamObserver<T> out, T response) {
        CallContext call = CallContext.current();
        Refusal refusal = auth.get().checkRoot(call.caller());
        if (refusal != null) {
            executor.rejectAuthChange(call, refusal, out, response);
        } else {
            passwords.submit(call, out, () -> change(command.get(), out, response));
        }
    }

    @Override
    public void authenticate(
            AuthenticateRequest request, StreamObserver<AuthenticateResponse> out) {
        logins.authenticate(request, out);
    }

    @Override
    public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> out) {
        boolean noPassword = request.getOptions().getNoPassword();
        changeWithPassword(
                () ->
                        new AuthCommand.AddUser(
                                request.getName(),
                                noPassword ? "" : passwords.hash(request.getPassword())),
                out,
                AuthUserAddResponse.getDefaultInstance());
    }

    @Override
    public void userChangePassword(
            AuthUserChangePasswordRequest request,
            StreamObserver<AuthUserChangePasswordResponse> out) {
        changeWithPassword(
                () -> new AuthCommand.ChangePassword(request.getName(), newPasswordHash(request)),
                out,
                AuthUserChangePasswordResponse.getDefaultInstance());
    }

    /** A request with neither a password nor a hash sets a hash that no password matches. */
    private String newPasswordHash(AuthUserChangePasswordRequest request) {
        if (!request.getPassword().isEmpty()) {
            return passwords.hash(request.getPassword());
        }
        return request.getHashedPassword().isEmpty()
                ? passwords.unmatchableHash()
                : request.getHashedPassword();
    }

    @Override
    public void userDelete(
            AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> out) {
        change(
                new AuthCommand.DeleteUser(request.getName()),
                out,
                AuthUserDeleteResponse.getDefaultInstance());
    }

    /** Users may read their own record. */
    @Override
    public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> out) {
        readAuthState(
                out,
                (caller, state) -> {
                    if (!caller.name().equals(request.getName())) {
                        requireRoot(caller);
                    }
                    AuthStore.User user = state.users().get(request.getName());
                    if (user == null) {
                        throw EtcdError.USER_NOT_FOUND.exception();
                    }
                    return AuthUserGetResponse.newBuilder().addAllRoles(user.roles()).build();
                });
    }

    @Override
    public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> out) {
        readAsRoot(
                out,
                state ->
                        AuthUserListResponse.newBuilder()
                                .addAllUsers(state.users().keySet())
                                .build());
    }

    @Override
    public void userGrantRole(
            AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> out) {
        change(
                new AuthCommand.GrantRole(request.getUser(), request.getRole()),
                out,
                AuthUserGrantRoleResponse.getDefaultInstance());
    }

    @Override
    public void userRevokeRole(
            AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> out) {
        change(
                new AuthCommand.RevokeRole(request.getName(), request.getRole()),
                out,
                AuthUserRevokeRoleResponse.getDefaultInstance());
    }

    @Override
    public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> out) {
        change(
                new AuthCommand.AddRole(request.getName()),
                out,
                AuthRoleAddResponse.getDefaultInstance());
    }

    @Override
    public void roleDelete(
            AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> out) {
        change(
                new AuthCommand.DeleteRole(request.getRole()),
                out,
                AuthRoleDeleteResponse.getDefaultInstance());
    }

    /** Users may read the roles that they have. */
    @Override
    public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> out) {
        readAuthState(out, (caller, state) -> describeRole(request.getRole(), caller, state));
    }

    private AuthRoleGetResponse describeRole(String role, Caller caller, AuthStore.State state) {
        AuthStore.User user = state.users().get(caller.name());
        if (user == null || !user.roles().contains(role)) {
            requireRoot(caller);
        }
        var granted = state.permissions().get(role);
        if (granted == null) {
            throw EtcdError.ROLE_NOT_FOUND.exception();
        }
        AuthRoleGetResponse.Builder response = AuthRoleGetResponse.newBuilder();
        if (role.equals(AuthStore.ROOT)) {
            response.addPerm(
                    permission(KeyRange.from(Key.EMPTY), Permission.Type.READWRITE.name()));
        } else {
            granted.forEach(
                    each -> response.addPerm(permission(each.keyRange(), each.type().name())));
        }
        return response.build();
    }

    private static Permission permission(KeyRange keyRange, String type) {
        return Permission.newBuilder()
                .setPermType(Permission.Type.valueOf(type))
                .setKey(ResponseMapper.bytes(keyRange.key()))
                .setRangeEnd(ResponseMapper.bytes(keyRange.end()))
                .build();
    }

    @Override
    public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> out) {
        readAsRoot(
                out,
                state ->
                        AuthRoleListResponse.newBuilder()
                                .addAllRoles(state.permissions().keySet())
                                .build());
    }

    @Override
    public void roleGrantPermission(
            AuthRoleGrantPermissionRequest request,
            StreamObserver<AuthRoleGrantPermissionResponse> out) {
        Permission wanted = request.getPerm();
        if (!request.hasPerm() || wanted.getPermType() == Permission.Type.UNRECOGNIZED) {
            throw EtcdError.PERMISSION_NOT_GIVEN.exception();
        }
        var type = io.jangada.kv.auth.Permission.Type.valueOf(wanted.getPermType().name());
        change(
                new AuthCommand.GrantPermission(
                        request.getName(),
                        new io.jangada.kv.auth.Permission(
                                RequestMapper.keyRange(wanted.getKey(), wanted.getRangeEnd()),
                                type)),
                out,
                AuthRoleGrantPermissionResponse.getDefaultInstance());
    }

    @Override
    public void roleRevokePermission(
            AuthRoleRevokePermissionRequest request,
            StreamObserver<AuthRoleRevokePermissionResponse> out) {
        change(
                new AuthCommand.RevokePermission(
                        request.getRole(),
                        RequestMapper.keyRange(request.getKey(), request.getRangeEnd())),
                out,
                AuthRoleRevokePermissionResponse.getDefaultInstance());
    }
}

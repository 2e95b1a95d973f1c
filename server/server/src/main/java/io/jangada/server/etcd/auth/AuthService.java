package io.jangada.server.etcd.auth;

import com.google.protobuf.Message;

import io.grpc.MethodDescriptor;
import io.grpc.stub.StreamObserver;
import io.jangada.api.authpb.Permission;
import io.jangada.api.etcdserverpb.AuthDisableRequest;
import io.jangada.api.etcdserverpb.AuthEnableRequest;
import io.jangada.api.etcdserverpb.AuthGrpc;
import io.jangada.api.etcdserverpb.AuthRoleAddRequest;
import io.jangada.api.etcdserverpb.AuthRoleDeleteRequest;
import io.jangada.api.etcdserverpb.AuthRoleGetRequest;
import io.jangada.api.etcdserverpb.AuthRoleGetResponse;
import io.jangada.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.jangada.api.etcdserverpb.AuthRoleListRequest;
import io.jangada.api.etcdserverpb.AuthRoleListResponse;
import io.jangada.api.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.jangada.api.etcdserverpb.AuthStatusRequest;
import io.jangada.api.etcdserverpb.AuthStatusResponse;
import io.jangada.api.etcdserverpb.AuthUserAddRequest;
import io.jangada.api.etcdserverpb.AuthUserChangePasswordRequest;
import io.jangada.api.etcdserverpb.AuthUserDeleteRequest;
import io.jangada.api.etcdserverpb.AuthUserGetRequest;
import io.jangada.api.etcdserverpb.AuthUserGetResponse;
import io.jangada.api.etcdserverpb.AuthUserGrantRoleRequest;
import io.jangada.api.etcdserverpb.AuthUserListRequest;
import io.jangada.api.etcdserverpb.AuthUserListResponse;
import io.jangada.api.etcdserverpb.AuthUserRevokeRoleRequest;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.call.ServiceCall;
import io.jangada.frontend.call.ServiceMethod;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.server.etcd.rpc.Proposal;
import io.jangada.server.etcd.rpc.RequestExecutor;
import io.jangada.server.etcd.rpc.RequestMapper;
import io.jangada.server.etcd.rpc.ResponseMapper;
import io.jangada.server.etcd.state.AuthTokens;
import io.jangada.server.etcd.state.EtcdError;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * etcd's Auth service: users, roles and permissions. Every call but a login has made a linearizable
 * read in its checks, so the users and roles are current. Passwords are hashed before they are
 * written to the log.
 */
public final class AuthService {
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

    public List<ServiceMethod> methods() {
        return AuthGrpc.getServiceDescriptor().getMethods().stream().map(this::bind).toList();
    }

    @SuppressWarnings("unchecked") // Each method is served with its own type of response.
    private ServiceMethod bind(MethodDescriptor<?, ?> method) {
        if (method.equals(AuthGrpc.getAuthenticateMethod())) {
            return ServiceMethod.of(AuthGrpc.getAuthenticateMethod(), logins::authenticate);
        }
        var marshaller =
                (MethodDescriptor.PrototypeMarshaller<Message>) method.getResponseMarshaller();
        Message empty = Objects.requireNonNull(marshaller.getMessagePrototype());
        return ServiceMethod.of(
                (MethodDescriptor<Object, Message>) method,
                (request, out) -> serve(request, out, empty));
    }

    /**
     * @param empty the response to a change
     */
    private void serve(Object request, StreamObserver<Message> out, Message empty) {
        ServiceCall call = (ServiceCall) CallContext.current();
        Message found = read(request, call.caller(), auth.get().state());
        if (found != null) {
            executor.respond(out, found);
            return;
        }
        Proposal write =
                executor.newProposal(
                        out::onError,
                        (result, _) -> executor.respond(out, result.revision(), empty));
        if (!(request instanceof AuthUserAddRequest
                || request instanceof AuthUserChangePasswordRequest)) {
            write.propose(toCommand(request), (Message) request);
        } else if (write.requireRoot()) { // Other callers must not cause the costly hashing.
            passwords.submit(call, () -> write.propose(toCommand(request), (Message) request));
        }
    }

    /** Returns null if the request is a change. */
    private @Nullable Message read(Object request, Caller caller, AuthStore.State state) {
        return switch (request) {
            case AuthUserGetRequest get -> describeUser(get.getName(), caller, state);
            case AuthRoleGetRequest get -> describeRole(get.getRole(), caller, state);
            case AuthStatusRequest _ -> {
                requireRoot(caller);
                yield AuthStatusResponse.newBuilder()
                        .setEnabled(state.enabled())
                        .setAuthRevision(state.revision())
                        .build();
            }
            case AuthUserListRequest _ -> {
                requireRoot(caller);
                yield AuthUserListResponse.newBuilder().addAllUsers(state.users().keySet()).build();
            }
            case AuthRoleListRequest _ -> {
                requireRoot(caller);
                yield AuthRoleListResponse.newBuilder()
                        .addAllRoles(state.permissions().keySet())
                        .build();
            }
            default -> null;
        };
    }

    private void requireRoot(Caller caller) {
        EtcdError.throwIfRefused(auth.get().checkRoot(caller));
    }

    /** Users may read their own record. */
    private Message describeUser(String name, Caller caller, AuthStore.State state) {
        if (!caller.name().equals(name)) {
            requireRoot(caller);
        }
        AuthStore.User user = state.users().get(name);
        if (user == null) {
            throw EtcdError.USER_NOT_FOUND.exception();
        }
        return AuthUserGetResponse.newBuilder().addAllRoles(user.roles()).build();
    }

    /** Users may read the roles that they have. */
    private Message describeRole(String role, Caller caller, AuthStore.State state) {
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

    private AuthCommand toCommand(Object request) {
        return switch (request) {
            case AuthEnableRequest _ -> new AuthCommand.Enable();
            case AuthDisableRequest _ -> new AuthCommand.Disable();
            case AuthUserAddRequest add ->
                    new AuthCommand.AddUser(
                            add.getName(),
                            add.getOptions().getNoPassword()
                                    ? ""
                                    : passwords.hash(add.getPassword()));
            case AuthUserChangePasswordRequest change ->
                    new AuthCommand.ChangePassword(change.getName(), newPasswordHash(change));
            case AuthUserDeleteRequest delete -> new AuthCommand.DeleteUser(delete.getName());
            case AuthUserGrantRoleRequest grant ->
                    new AuthCommand.GrantRole(grant.getUser(), grant.getRole());
            case AuthUserRevokeRoleRequest revoke ->
                    new AuthCommand.RevokeRole(revoke.getName(), revoke.getRole());
            case AuthRoleAddRequest add -> new AuthCommand.AddRole(add.getName());
            case AuthRoleDeleteRequest delete -> new AuthCommand.DeleteRole(delete.getRole());
            case AuthRoleGrantPermissionRequest grant -> grantOf(grant);
            case AuthRoleRevokePermissionRequest revoke ->
                    new AuthCommand.RevokePermission(
                            revoke.getRole(),
                            RequestMapper.keyRange(revoke.getKey(), revoke.getRangeEnd()));
            default ->
                    throw new IllegalArgumentException(
                            "no command stands for " + request.getClass());
        };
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

    private static AuthCommand grantOf(AuthRoleGrantPermissionRequest request) {
        Permission wanted = request.getPerm();
        if (!request.hasPerm() || wanted.getPermType() == Permission.Type.UNRECOGNIZED) {
            throw EtcdError.PERMISSION_NOT_GIVEN.exception();
        }
        var type = io.jangada.kv.auth.Permission.Type.valueOf(wanted.getPermType().name());
        KeyRange keys = RequestMapper.keyRange(wanted.getKey(), wanted.getRangeEnd());
        return new AuthCommand.GrantPermission(
                request.getName(), new io.jangada.kv.auth.Permission(keys, type));
    }
}

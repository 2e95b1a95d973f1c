package io.jangada.server.etcd.state;

import io.jangada.kv.DeleteRange;
import io.jangada.kv.Operation;
import io.jangada.kv.Put;
import io.jangada.kv.Range;
import io.jangada.kv.Txn;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Permission;
import io.jangada.kv.store.Store;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.SessionLimits;
import io.jangada.node.session.SessionStats;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** Tells what replicated state takes of the heap, and how much a command can add. */
public final class StateCosts {
    /** One lease on the leader: in the store and in the expirer. */
    public static final int LEASE_BYTES = 112;

    /** A request that a session remembers, with its record in a checkpoint. */
    private static final int REQUEST_BYTES = 288;

    /** A session with one request. */
    public static final int SESSION_BYTES = 320 + REQUEST_BYTES;

    /** The encoded result of an operation that returns no pair. */
    private static final int RESULT_BYTES = 16;

    /** A shorter response counts as a part of its request. */
    private static final int INCLUDED_RESPONSE_BYTES = 64;

    /** A user, role, grant or permission, in the old state and in the one that a change builds. */
    private static final int AUTH_ENTRY_BYTES = 512;

    /** Names and keys are in the state, in both indexes, and in the buffers that store it. */
    private static final int AUTH_COPIES = 8;

    private static final int BCRYPT_HASH_LENGTH = 60;

    private StateCosts() {}

    static long ofLeases(Store store) {
        return (long) LEASE_BYTES * store.leaseCount();
    }

    static long ofSessions(SessionStats table) {
        long sessions = table.sessions();
        return SESSION_BYTES * sessions + REQUEST_BYTES * Math.max(0, table.requests() - sessions);
    }

    /** A request that completes all earlier ones takes their place. */
    public static long ofRequest(RequestId id) {
        return id.sequence() == id.firstIncomplete() ? 0 : REQUEST_BYTES;
    }

    /** Returns the most that a session caches for {@code operation}. */
    public static long ofResponse(Operation operation) {
        long bytes = resultBytesMax(operation);
        return bytes <= INCLUDED_RESPONSE_BYTES
                ? 0
                : Math.min(bytes, SessionLimits.RESPONSE_BYTES_MAX);
    }

    private static long resultBytesMax(Operation operation) {
        return switch (operation) {
            case Put put -> put.prevKv() ? SessionLimits.RESPONSE_BYTES_MAX : RESULT_BYTES;
            case DeleteRange delete ->
                    delete.prevKv() ? SessionLimits.RESPONSE_BYTES_MAX : RESULT_BYTES;
            case Range _ -> SessionLimits.RESPONSE_BYTES_MAX;
            case Txn txn ->
                    RESULT_BYTES
                            + Math.max(
                                    resultBytesMax(txn.success()), resultBytesMax(txn.failure()));
        };
    }

    private static long resultBytesMax(List<Operation> branch) {
        return branch.stream().mapToLong(StateCosts::resultBytesMax).sum();
    }

    /** A token and its record, which both have the user's name. */
    static long ofToken(String user) {
        return 512 + 3 * length(user);
    }

    static long ofUsers(AuthStore.State state) {
        long bytes = 0;
        for (var user : state.users().entrySet()) {
            bytes += ofName(user.getKey()) + ofHash(user.getValue().hash());
            bytes += user.getValue().roles().stream().mapToLong(StateCosts::ofName).sum();
        }
        for (var role : state.permissions().entrySet()) {
            bytes += ofName(role.getKey());
            bytes += role.getValue().stream().mapToLong(StateCosts::ofPermission).sum();
        }
        return bytes;
    }

    /** Returns the most that {@code command} adds to {@link #ofUsers}. */
    public static long ofChange(AuthCommand command) {
        return switch (command) {
            case AuthCommand.AddUser add -> ofName(add.user()) + ofHash(add.hash());
            case AuthCommand.ChangePassword change -> ofHash(change.hash()) - ofHash("");
            case AuthCommand.AddRole add -> ofName(add.role());
            case AuthCommand.GrantRole grant -> ofName(grant.role());
            case AuthCommand.GrantPermission grant -> ofPermission(grant.permission());
            case AuthCommand.Enable _,
                    AuthCommand.Disable _,
                    AuthCommand.DeleteUser _,
                    AuthCommand.DeleteRole _,
                    AuthCommand.RevokeRole _,
                    AuthCommand.RevokePermission _ ->
                    0;
        };
    }

    private static long ofName(String name) {
        return AUTH_ENTRY_BYTES + AUTH_COPIES * length(name);
    }

    private static long ofHash(String hash) {
        return AUTH_COPIES * Math.max(BCRYPT_HASH_LENGTH, length(hash));
    }

    private static long ofPermission(Permission permission) {
        long keyBytes =
                (long) permission.keyRange().key().size() + permission.keyRange().end().size();
        return AUTH_ENTRY_BYTES + AUTH_COPIES * keyBytes;
    }

    /** The table, its record and its copy in a snapshot. */
    static long ofMembers(MemberAttributes attributes) {
        return 4L * attributes.encode().size();
    }

    private static long length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}

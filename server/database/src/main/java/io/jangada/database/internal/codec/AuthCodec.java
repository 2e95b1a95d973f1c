package io.jangada.database.internal.codec;

import io.jangada.kv.Key;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore.State;
import io.jangada.kv.auth.AuthStore.User;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.auth.Permission;
import io.jangada.raft.Bytes;

import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Encodes and decodes auth commands and the caller prefix in log entries, and the users and roles
 * in a snapshot.
 */
public final class AuthCodec {
    /**
     * The tag of an entry that starts with a caller (user name and auth revision), followed by the
     * command.
     */
    static final int WITH_CALLER = 3;

    /** The tag of an auth command. */
    static final int AUTH = 4;

    private static final int ENABLE = 1;
    private static final int DISABLE = 2;
    private static final int ADD_USER = 3;
    private static final int DELETE_USER = 4;
    private static final int CHANGE_PASSWORD = 5;
    private static final int GRANT_ROLE = 6;
    private static final int REVOKE_ROLE = 7;
    private static final int ADD_ROLE = 8;
    private static final int DELETE_ROLE = 9;
    private static final int GRANT_PERMISSION = 10;
    private static final int REVOKE_PERMISSION = 11;

    private static final List<Permission.Type> TYPES = List.of(Permission.Type.values());

    /** The command names, indexed by type minus one. */
    private static final List<String> NAMES =
            List.of(
                    "AuthEnable",
                    "AuthDisable",
                    "AuthUserAdd",
                    "AuthUserDelete",
                    "AuthUserChangePassword",
                    "AuthUserGrantRole",
                    "AuthUserRevokeRole",
                    "AuthRoleAdd",
                    "AuthRoleDelete",
                    "AuthRoleGrantPermission",
                    "AuthRoleRevokePermission");

    private AuthCodec() {}

    /** The name of an encoded auth command. */
    public static String name(Bytes command) {
        return NAMES.get(command.at(1) - ENABLE);
    }

    private static void writeText(String text, FieldEncoder to) {
        to.key(Key.of(text));
    }

    private static String readText(FieldDecoder from) {
        Key bytes = from.key();
        String text = bytes.toString();
        if (!Key.of(text).equals(bytes)) {
            throw from.malformed("a name is not valid UTF-8");
        }
        return text;
    }

    /** Starts a log entry with its caller, if it has one. */
    public static void writeCaller(Caller caller, FieldEncoder to) {
        if (!caller.equals(Caller.ANONYMOUS)) {
            to.oneByte(WITH_CALLER);
            writeText(caller.name(), to);
            to.unsigned(caller.revision());
        }
    }

    /** Returns the caller of a log entry. */
    public static Caller callerOf(Bytes entry) {
        if (!hasCaller(entry)) {
            return Caller.ANONYMOUS;
        }
        FieldDecoder from = afterTag(entry);
        return new Caller(readText(from), from.unsigned());
    }

    /** Returns a log entry without its caller. */
    public static Bytes commandOf(Bytes entry) {
        if (!hasCaller(entry)) {
            return entry;
        }
        FieldDecoder from = afterTag(entry);
        from.skipString();
        long unusedRevision = from.unsigned();
        return entry.slice(entry.size() - from.remaining(), entry.size());
    }

    /** Whether a log entry has no caller, and does not change users or roles. */
    public static boolean isPlain(Bytes entry) {
        int tag = entry.isEmpty() ? 0 : entry.at(0);
        return tag != WITH_CALLER && tag != AUTH;
    }

    private static boolean hasCaller(Bytes entry) {
        return !entry.isEmpty() && entry.at(0) == WITH_CALLER;
    }

    /** Whether a command without its caller changes users or roles. */
    public static boolean isAuth(Bytes command) {
        return !command.isEmpty() && command.at(0) == AUTH;
    }

    private static FieldDecoder afterTag(Bytes bytes) {
        return new FieldDecoder(bytes.slice(1, bytes.size()), MalformedCommand::new);
    }

    public static Bytes encode(AuthCommand command) {
        FieldEncoder to = new FieldEncoder();
        to.oneByte(AUTH);
        switch (command) {
            case AuthCommand.Enable ignored -> to.oneByte(ENABLE);
            case AuthCommand.Disable ignored -> to.oneByte(DISABLE);
            case AuthCommand.AddUser(var user, var hash) ->
                    writeTypeAndTexts(ADD_USER, to, user, hash);
            case AuthCommand.DeleteUser(var user) -> writeTypeAndTexts(DELETE_USER, to, user);
            case AuthCommand.ChangePassword(var user, var hash) ->
                    writeTypeAndTexts(CHANGE_PASSWORD, to, user, hash);
            case AuthCommand.GrantRole(var user, var role) ->
                    writeTypeAndTexts(GRANT_ROLE, to, user, role);
            case AuthCommand.RevokeRole(var user, var role) ->
                    writeTypeAndTexts(REVOKE_ROLE, to, user, role);
            case AuthCommand.AddRole(var role) -> writeTypeAndTexts(ADD_ROLE, to, role);
            case AuthCommand.DeleteRole(var role) -> writeTypeAndTexts(DELETE_ROLE, to, role);
            case AuthCommand.GrantPermission(var role, var permission) -> {
                writeTypeAndTexts(GRANT_PERMISSION, to, role);
                writePermission(permission, to);
            }
            case AuthCommand.RevokePermission(var role, var keyRange) -> {
                writeTypeAndTexts(REVOKE_PERMISSION, to, role);
                to.keyRange(keyRange);
            }
        }
        return to.bytes();
    }

    private static void writeTypeAndTexts(int type, FieldEncoder to, String... texts) {
        to.oneByte(type);
        for (String each : texts) {
            writeText(each, to);
        }
    }

    private static void writePermission(Permission permission, FieldEncoder to) {
        to.keyRange(permission.keyRange());
        to.oneByte(TYPES.indexOf(permission.type()));
    }

    private static Permission readPermission(FieldDecoder from) {
        return new Permission(from.keyRange(), from.oneOf(TYPES, "permission type"));
    }

    public static AuthCommand decode(Bytes bytes) {
        FieldDecoder from = afterTag(bytes);
        int type = from.oneByte();
        AuthCommand command =
                switch (type) {
                    case ENABLE -> new AuthCommand.Enable();
                    case DISABLE -> new AuthCommand.Disable();
                    case ADD_USER -> new AuthCommand.AddUser(readText(from), readText(from));
                    case DELETE_USER -> new AuthCommand.DeleteUser(readText(from));
                    case CHANGE_PASSWORD ->
                            new AuthCommand.ChangePassword(readText(from), readText(from));
                    case GRANT_ROLE -> new AuthCommand.GrantRole(readText(from), readText(from));
                    case REVOKE_ROLE -> new AuthCommand.RevokeRole(readText(from), readText(from));
                    case ADD_ROLE -> new AuthCommand.AddRole(readText(from));
                    case DELETE_ROLE -> new AuthCommand.DeleteRole(readText(from));
                    case GRANT_PERMISSION ->
                            new AuthCommand.GrantPermission(readText(from), readPermission(from));
                    case REVOKE_PERMISSION ->
                            new AuthCommand.RevokePermission(readText(from), from.keyRange());
                    default -> throw from.malformed("unknown auth command type " + type);
                };
        from.requireEnd();
        return command;
    }

    public static void writeState(State state, FieldEncoder to) {
        to.oneByte(state.enabled() ? 1 : 0);
        to.unsigned(state.revision());
        to.unsigned(state.users().size());
        state.users()
                .forEach((name, user) -> {
                    writeText(name, to);
                    writeText(user.hash(), to);
                    to.unsigned(user.roles().size());
                    user.roles().forEach(role -> writeText(role, to));
                });
        to.unsigned(state.permissions().size());
        state.permissions()
                .forEach((role, permissions) -> {
                    writeText(role, to);
                    to.unsigned(permissions.size());
                    permissions.forEach(each -> writePermission(each, to));
                });
    }

    public static State readState(FieldDecoder from) {
        boolean enabled = from.flag();
        long revision = from.unsigned();
        TreeMap<String, User> users = new TreeMap<>();
        for (int left = from.count(); left > 0; left--) {
            String name = readSortedName(from, users.navigableKeySet());
            users.put(name, new User(readText(from), readRoles(from)));
        }
        TreeMap<String, List<Permission>> permissions = new TreeMap<>();
        for (int left = from.count(); left > 0; left--) {
            String role = readSortedName(from, permissions.navigableKeySet());
            permissions.put(role, from.list(() -> readPermission(from)));
        }
        State state = new State(enabled, revision, users, permissions);
        if (state.equals(State.INITIAL)) {
            throw from.malformed("the auth record holds the initial state, which is never written");
        }
        return state;
    }

    private static SortedSet<String> readRoles(FieldDecoder from) {
        SortedSet<String> roles = new TreeSet<>();
        for (int left = from.count(); left > 0; left--) {
            roles.add(readSortedName(from, roles));
        }
        return roles;
    }

    /** Reads a name, and checks that it sorts after those read so far. */
    private static String readSortedName(FieldDecoder from, SortedSet<String> before) {
        String name = readText(from);
        if (!before.isEmpty() && before.last().compareTo(name) >= 0) {
            throw from.malformed("names are not in ascending order");
        }
        return name;
    }
}

package io.jangada.kv.auth;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Refusal;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The replicated users, roles and permissions. One thread applies commands; any thread may read.
 *
 * <p>Changes are rare and checks are frequent, so each change builds a new immutable state with
 * every user's permitted key ranges precomputed.
 */
public final class AuthStore {
    /** The name of the administrator user, and of the role that permits everything. */
    public static final String ROOT = "root";

    /** A user's password hash, which is empty if it has no password, and its roles. */
    public record User(String hash, SortedSet<String> roles) {
        /** Returns a copy with another hash, unless this user has no password. */
        private User withHash(String newHash) {
            return hash.isEmpty() ? this : new User(newHash, roles);
        }
    }

    /**
     * The complete auth state.
     *
     * @param revision rises with every change; a caller authenticated at an older one must
     *     authenticate again
     * @param permissions each role's permissions, ordered by the start and end of their key ranges
     */
    public record State(
            boolean enabled,
            long revision,
            SortedMap<String, User> users,
            SortedMap<String, List<Permission>> permissions) {
        /** The state before the first change. */
        public static final State INITIAL = new State(false, 1, new TreeMap<>(), new TreeMap<>());
    }

    record PermittedRanges(KeyRangeSet toRead, KeyRangeSet toWrite) {
        static final PermittedRanges NONE = of(List.of());

        static PermittedRanges of(List<Permission> granted) {
            return new PermittedRanges(
                    select(granted, Permission.Type::reads),
                    select(granted, Permission.Type::writes));
        }

        private static KeyRangeSet select(List<Permission> all, Predicate<Permission.Type> types) {
            return new KeyRangeSet(
                    all.stream()
                            .filter(one -> types.test(one.type()))
                            .map(Permission::keyRange)
                            .toList());
        }

        static PermittedRanges union(List<PermittedRanges> roles) {
            return new PermittedRanges(
                    KeyRangeSet.union(roles.stream().map(PermittedRanges::toRead).toList()),
                    KeyRangeSet.union(roles.stream().map(PermittedRanges::toWrite).toList()));
        }
    }

    /** A state together with the precomputed key ranges of each role and each user. */
    private record IndexedState(
            State state,
            Map<String, PermittedRanges> byRole,
            Map<String, PermittedRanges> byUser,
            long readRestrictedRevision) {
        static final IndexedState INITIAL =
                new IndexedState(State.INITIAL, new TreeMap<>(), new TreeMap<>(), 0);

        /** Indexes another state. A role that has not changed keeps its ranges. */
        IndexedState next(State next, long restrictedRevision) {
            Map<String, PermittedRanges> roles = new TreeMap<>();
            next.permissions.forEach((role, granted) -> {
                boolean isKept = granted.equals(state.permissions.get(role));
                roles.put(role, isKept ? byRole.get(role) : PermittedRanges.of(granted));
            });
            Map<String, PermittedRanges> users = new TreeMap<>();
            next.users.forEach((name, user) -> {
                var granted = user.roles.stream().map(roles::get).filter(Objects::nonNull);
                users.put(name, PermittedRanges.union(granted.toList()));
            });
            return new IndexedState(next, roles, users, restrictedRevision);
        }

        /** Returns null if {@code caller} may use every key. */
        @Nullable PermittedRanges rangesOf(Caller caller) {
            User user = state.users.get(caller.name());
            boolean isRoot = user != null && user.roles.contains(ROOT);
            return !state.enabled || isRoot
                    ? null
                    : byUser.getOrDefault(caller.name(), PermittedRanges.NONE);
        }
    }

    private static final Comparator<Permission> BY_SPAN =
            Comparator.<Permission, Key>comparing(one -> one.keyRange().key())
                    .thenComparing(one -> one.keyRange().end());

    private volatile IndexedState current;

    /** Creates a store with this state. */
    public AuthStore(State state) {
        this.current = IndexedState.INITIAL.next(state, state.revision);
    }

    /** Returns the current state, which the caller must not modify. */
    public State state() {
        return current.state;
    }

    /** Whether authentication is enabled. */
    public boolean isEnabled() {
        return current.state.enabled;
    }

    /** The auth revision, which rises with every change. */
    public long revision() {
        return current.state.revision;
    }

    /**
     * Applies a command; returns null if it succeeded or had nothing to change. Only one thread may
     * call this.
     */
    public @Nullable Refusal apply(AuthCommand command) {
        IndexedState old = current;
        StateUpdate change = new StateUpdate(old.state);
        Refusal refusal = change.apply(command);
        if (refusal == null && change.changed) {
            State next = change.state();
            long restricted = mayRestrictReads(command) ? next.revision : readRestrictedRevision();
            current = old.next(next, restricted);
        }
        return refusal;
    }

    long readRestrictedRevision() {
        return current.readRestrictedRevision;
    }

    private static boolean mayRestrictReads(AuthCommand command) {
        return switch (command) {
            case AuthCommand.AddUser _,
                    AuthCommand.AddRole _,
                    AuthCommand.ChangePassword _,
                    AuthCommand.GrantRole _ ->
                    false;
            // A grant replaces the role's permission for the same range.
            case AuthCommand.GrantPermission grant -> !grant.permission().type().reads();
            default -> true;
        };
    }

    /**
     * Returns null if {@code caller} may perform administrative operations, and otherwise the
     * reason. The caller's auth revision is ignored, since concurrent auth changes would reject
     * each other.
     */
    public @Nullable Refusal checkRoot(Caller caller) {
        if (current.rangesOf(caller) == null) {
            return null;
        }
        return caller.name().isEmpty() ? Refusal.USER_EMPTY : Refusal.PERMISSION_DENIED;
    }

    /** Checks that {@code caller} is a user who was authenticated after the last auth change. */
    @Nullable Refusal checkCaller(Caller caller) {
        return checkCaller(current, caller);
    }

    List<KeyRange> readableParts(Caller caller, KeyRange keyRange) {
        IndexedState now = current;
        if (checkCaller(now, caller) != null) {
            return List.of();
        }
        PermittedRanges allowed = now.rangesOf(caller);
        return allowed == null ? List.of(keyRange) : allowed.toRead.partsOf(keyRange);
    }

    /** An unauthenticated client has no ranges, so any request that needs one is refused. */
    @Nullable Refusal check(Caller caller, Predicate<PermittedRanges> permits) {
        IndexedState now = current;
        Refusal refusal = checkCaller(now, caller);
        PermittedRanges allowed = refusal == null ? now.rangesOf(caller) : PermittedRanges.NONE;
        return allowed == null || permits.test(allowed)
                ? null
                : Objects.requireNonNullElse(refusal, Refusal.PERMISSION_DENIED);
    }

    private static @Nullable Refusal checkCaller(IndexedState now, Caller caller) {
        if (!now.state.enabled) {
            return null;
        }
        if (caller.name().isEmpty()) {
            return Refusal.USER_EMPTY;
        }
        return caller.revision() < now.state.revision ? Refusal.OLD_AUTH_REVISION : null;
    }

    /** Applies one command to a copy of the state. */
    private static final class StateUpdate {
        private final TreeMap<String, User> users;
        private final TreeMap<String, List<Permission>> permissions;
        private final long revision;
        private boolean enabled;
        private boolean changed = true;

        StateUpdate(State old) {
            users = new TreeMap<>(old.users);
            permissions = new TreeMap<>(old.permissions);
            revision = old.revision;
            enabled = old.enabled;
        }

        State state() {
            return new State(enabled, revision + 1, users, permissions);
        }

        @Nullable Refusal apply(AuthCommand command) {
            return switch (command) {
                case AuthCommand.Enable _ -> enable();
                case AuthCommand.Disable _ -> {
                    changed = enabled;
                    enabled = false;
                    yield null;
                }
                case AuthCommand.AddUser(String user, String hash) -> {
                    if (user.isEmpty()) {
                        yield Refusal.USER_EMPTY;
                    }
                    yield users.putIfAbsent(user, new User(hash, new TreeSet<>())) == null
                            ? null
                            : Refusal.USER_EXISTS;
                }
                case AuthCommand.DeleteUser(String user) -> {
                    if (enabled && user.equals(ROOT)) {
                        yield Refusal.INVALID_AUTH_MANAGEMENT;
                    }
                    yield users.remove(user) == null ? Refusal.USER_NOT_FOUND : null;
                }
                case AuthCommand.ChangePassword(String user, String hash) ->
                        users.computeIfPresent(user, (ignored, old) -> old.withHash(hash)) == null
                                ? Refusal.USER_NOT_FOUND
                                : null;
                case AuthCommand.GrantRole(String user, String role) -> grantRole(user, role);
                case AuthCommand.RevokeRole(String user, String role) -> revokeRole(user, role);
                case AuthCommand.AddRole(String role) -> {
                    if (role.isEmpty()) {
                        yield Refusal.ROLE_EMPTY;
                    }
                    yield permissions.putIfAbsent(role, List.of()) == null
                            ? null
                            : Refusal.ROLE_EXISTS;
                }
                case AuthCommand.DeleteRole(String role) -> deleteRole(role);
                case AuthCommand.GrantPermission(String role, Permission permission) ->
                        grant(role, permission);
                case AuthCommand.RevokePermission(String role, KeyRange keyRange) ->
                        revoke(role, keyRange);
            };
        }

        private @Nullable Refusal enable() {
            User root = users.get(ROOT);
            if (enabled) {
                changed = false;
                return null;
            }
            if (root == null) {
                return Refusal.NO_ROOT_USER;
            }
            enabled = root.roles.contains(ROOT);
            return enabled ? null : Refusal.NO_ROOT_ROLE;
        }

        private @Nullable Refusal grantRole(String user, String role) {
            User old = users.get(user);
            if (old == null) {
                return Refusal.USER_NOT_FOUND;
            }
            if (!role.equals(ROOT) && !permissions.containsKey(role)) {
                return Refusal.ROLE_NOT_FOUND;
            }
            TreeSet<String> roles = new TreeSet<>(old.roles);
            changed = roles.add(role);
            users.put(user, new User(old.hash, roles));
            return null;
        }

        private @Nullable Refusal revokeRole(String user, String role) {
            if (enabled && user.equals(ROOT) && role.equals(ROOT)) {
                return Refusal.INVALID_AUTH_MANAGEMENT;
            }
            User old = users.get(user);
            if (old == null) {
                return Refusal.USER_NOT_FOUND;
            }
            TreeSet<String> roles = new TreeSet<>(old.roles);
            if (!roles.remove(role)) {
                return Refusal.ROLE_NOT_GRANTED;
            }
            users.put(user, new User(old.hash, roles));
            return null;
        }

        private @Nullable Refusal deleteRole(String role) {
            if (enabled && role.equals(ROOT)) {
                return Refusal.INVALID_AUTH_MANAGEMENT;
            }
            if (permissions.remove(role) == null) {
                return Refusal.ROLE_NOT_FOUND;
            }
            users.replaceAll((ignored, user) -> {
                TreeSet<String> roles = new TreeSet<>(user.roles);
                return roles.remove(role) ? new User(user.hash, roles) : user;
            });
            return null;
        }

        private @Nullable Refusal grant(String role, Permission permission) {
            List<Permission> old = permissions.get(role);
            if (old == null) {
                return Refusal.ROLE_NOT_FOUND;
            }
            KeyRange keyRange = permission.keyRange();
            boolean emptyRange =
                    !keyRange.isSingleKey()
                            && !keyRange.isOpen()
                            && keyRange.end().compareTo(keyRange.key()) <= 0;
            if (emptyRange || keyRange.key().isEmpty()) {
                return Refusal.INVALID_AUTH_MANAGEMENT;
            }
            List<Permission> next = without(old, keyRange);
            next.add(permission);
            next.sort(BY_SPAN);
            permissions.put(role, List.copyOf(next));
            return null;
        }

        private @Nullable Refusal revoke(String role, KeyRange keyRange) {
            List<Permission> old = permissions.get(role);
            if (old == null) {
                return Refusal.ROLE_NOT_FOUND;
            }
            List<Permission> next = without(old, keyRange);
            if (next.size() == old.size()) {
                return Refusal.PERMISSION_NOT_GRANTED;
            }
            permissions.put(role, List.copyOf(next));
            return null;
        }

        private static List<Permission> without(Collection<Permission> all, KeyRange keyRange) {
            return new ArrayList<>(
                    all.stream().filter(one -> !one.keyRange().equals(keyRange)).toList());
        }
    }
}

package io.jangada.simtools.model;

import io.jangada.kv.KeyRange;
import io.jangada.kv.Refusal;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.auth.Permission;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The model of users, roles and permissions, as flat tables. A method returns null where it refuses
 * nothing.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class AuthModel {
    private static final String ROOT = "root";

    private record Membership(String user, String role) {}

    private record Grant(String role, Permission permission) {}

    private final TreeMap<String, String> passwords = new TreeMap<>();
    private final TreeSet<String> roles = new TreeSet<>();
    private final List<Membership> memberships = new ArrayList<>();
    private final List<Grant> grants = new ArrayList<>();
    private boolean enabled;
    private long revision = 1;

    AuthModel() {}

    AuthModel(AuthModel original) {
        passwords.putAll(original.passwords);
        roles.addAll(original.roles);
        memberships.addAll(original.memberships);
        grants.addAll(original.grants);
        enabled = original.enabled;
        revision = original.revision;
    }

    public boolean isEnabled() {
        return enabled;
    }

    public long revision() {
        return revision;
    }

    /** The tables in the product's form, for comparison. */
    public AuthStore.State state() {
        TreeMap<String, AuthStore.User> users = new TreeMap<>();
        passwords.forEach((user, hash) -> users.put(user, new AuthStore.User(hash, rolesOf(user))));
        TreeMap<String, List<Permission>> permissions = new TreeMap<>();
        roles.forEach(role -> permissions.put(role, permissionsOf(role)));
        return new AuthStore.State(enabled, revision, users, permissions);
    }

    private SortedSet<String> rolesOf(String user) {
        TreeSet<String> granted = new TreeSet<>();
        memberships.stream()
                .filter(membership -> membership.user().equals(user))
                .forEach(membership -> granted.add(membership.role()));
        return granted;
    }

    private List<Permission> permissionsOf(String role) {
        return grants.stream()
                .filter(grant -> grant.role().equals(role))
                .map(Grant::permission)
                .sorted(
                        Comparator.comparing(
                                Permission::keyRange,
                                Comparator.comparing(KeyRange::key).thenComparing(KeyRange::end)))
                .toList();
    }

    private boolean isRoot(String user) {
        return memberships.contains(new Membership(user, ROOT));
    }

    /** Administration needs the root role, but no current auth revision. */
    @Nullable Refusal checkRoot(Caller caller) {
        if (!enabled || isRoot(caller.name())) {
            return null;
        }
        return caller.name().isEmpty() ? Refusal.USER_EMPTY : Refusal.PERMISSION_DENIED;
    }

    @Nullable Refusal checkAuthenticated(Caller caller) {
        if (enabled && caller.name().isEmpty()) {
            return Refusal.USER_EMPTY;
        }
        return enabled && caller.revision() < revision ? Refusal.OLD_AUTH_REVISION : null;
    }

    /**
     * @param needed {@code READ} or {@code WRITE}
     */
    @Nullable Refusal check(Caller caller, Permission.Type needed, KeyRange keyRange) {
        Refusal unauthenticated = checkAuthenticated(caller);
        if (unauthenticated != null || !enabled || isRoot(caller.name())) {
            return unauthenticated;
        }
        List<KeyRange> granted =
                grants.stream()
                        .filter(grant ->
                                memberships.contains(new Membership(caller.name(), grant.role())))
                        .map(Grant::permission)
                        .filter(each ->
                                each.type() == needed || each.type() == Permission.Type.READWRITE)
                        .map(Permission::keyRange)
                        .toList();
        return KeyRangeModel.cover(granted, keyRange) ? null : Refusal.PERMISSION_DENIED;
    }

    @Nullable Refusal apply(AuthCommand command) {
        Refusal refusal = validate(command);
        if (refusal == null && !isRedundant(command)) {
            change(command);
            revision++;
        }
        return refusal;
    }

    private @Nullable Refusal validate(AuthCommand command) {
        if (enabled && locksOutRoot(command)) {
            return Refusal.INVALID_AUTH_MANAGEMENT;
        }
        return switch (command) {
            case AuthCommand.Enable ignored when !passwords.containsKey(ROOT) ->
                    Refusal.NO_ROOT_USER;
            case AuthCommand.Enable ignored -> unless(isRoot(ROOT), Refusal.NO_ROOT_ROLE);
            case AuthCommand.Disable ignored -> null;
            case AuthCommand.AddUser(var user, var hash) when user.isEmpty() -> Refusal.USER_EMPTY;
            case AuthCommand.AddUser(var user, var hash) ->
                    unless(!passwords.containsKey(user), Refusal.USER_EXISTS);
            case AuthCommand.DeleteUser(var user) -> requireUser(user);
            case AuthCommand.ChangePassword(var user, var hash) -> requireUser(user);
            case AuthCommand.GrantRole(var user, var unusedRole)
                    when !passwords.containsKey(user) ->
                    Refusal.USER_NOT_FOUND;
            case AuthCommand.GrantRole(var unusedUser, var role) ->
                    role.equals(ROOT) ? null : requireRole(role);
            case AuthCommand.RevokeRole(var user, var unusedRole)
                    when !passwords.containsKey(user) ->
                    Refusal.USER_NOT_FOUND;
            case AuthCommand.RevokeRole(var user, var role) ->
                    unless(rolesOf(user).contains(role), Refusal.ROLE_NOT_GRANTED);
            case AuthCommand.AddRole(var role) when role.isEmpty() -> Refusal.ROLE_EMPTY;
            case AuthCommand.AddRole(var role) ->
                    unless(!roles.contains(role), Refusal.ROLE_EXISTS);
            case AuthCommand.DeleteRole(var role) -> requireRole(role);
            case AuthCommand.GrantPermission(var role, var permission) when !roles.contains(role) ->
                    Refusal.ROLE_NOT_FOUND;
            case AuthCommand.GrantPermission(
                            var unusedRole,
                            Permission(KeyRange keyRange, var type)) ->
                    unless(
                            !keyRange.key().isEmpty() && !KeyRangeModel.isEmpty(keyRange),
                            Refusal.INVALID_AUTH_MANAGEMENT);
            case AuthCommand.RevokePermission(var role, var unusedSpan)
                    when !roles.contains(role) ->
                    Refusal.ROLE_NOT_FOUND;
            case AuthCommand.RevokePermission(var role, var keyRange) ->
                    unless(
                            permissionsOf(role).stream()
                                    .anyMatch(each -> each.keyRange().equals(keyRange)),
                            Refusal.PERMISSION_NOT_GRANTED);
        };
    }

    private static boolean locksOutRoot(AuthCommand command) {
        return command.equals(new AuthCommand.DeleteUser(ROOT))
                || command.equals(new AuthCommand.DeleteRole(ROOT))
                || command.equals(new AuthCommand.RevokeRole(ROOT, ROOT));
    }

    private @Nullable Refusal requireUser(String user) {
        return unless(passwords.containsKey(user), Refusal.USER_NOT_FOUND);
    }

    private @Nullable Refusal requireRole(String role) {
        return unless(roles.contains(role), Refusal.ROLE_NOT_FOUND);
    }

    private static @Nullable Refusal unless(boolean condition, Refusal refusal) {
        return condition ? null : refusal;
    }

    /** These commands succeed without a new auth revision. */
    private boolean isRedundant(AuthCommand command) {
        return switch (command) {
            case AuthCommand.Enable ignored -> enabled;
            case AuthCommand.Disable ignored -> !enabled;
            case AuthCommand.GrantRole(var user, var role) -> rolesOf(user).contains(role);
            default -> false;
        };
    }

    private void change(AuthCommand command) {
        switch (command) {
            case AuthCommand.Enable ignored -> enabled = true;
            case AuthCommand.Disable ignored -> enabled = false;
            case AuthCommand.AddUser(var user, var hash) -> passwords.put(user, hash);
            case AuthCommand.DeleteUser(var user) -> {
                passwords.remove(user);
                memberships.removeIf(membership -> membership.user().equals(user));
            }
            case AuthCommand.ChangePassword(var user, var hash) -> {
                if (!"".equals(passwords.get(user))) {
                    passwords.put(user, hash);
                }
            }
            case AuthCommand.GrantRole(var user, var role) ->
                    memberships.add(new Membership(user, role));
            case AuthCommand.RevokeRole(var user, var role) ->
                    memberships.remove(new Membership(user, role));
            case AuthCommand.AddRole(var role) -> roles.add(role);
            case AuthCommand.DeleteRole(var role) -> {
                roles.remove(role);
                memberships.removeIf(membership -> membership.role().equals(role));
                grants.removeIf(grant -> grant.role().equals(role));
            }
            case AuthCommand.GrantPermission(var role, var permission) -> {
                revoke(role, permission.keyRange());
                grants.add(new Grant(role, permission));
            }
            case AuthCommand.RevokePermission(var role, var keyRange) -> revoke(role, keyRange);
        }
    }

    private void revoke(String role, KeyRange keyRange) {
        grants.removeIf(grant ->
                grant.role().equals(role) && grant.permission().keyRange().equals(keyRange));
    }
}

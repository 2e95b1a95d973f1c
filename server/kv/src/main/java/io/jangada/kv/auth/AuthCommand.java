package io.jangada.kv.auth;

import io.jangada.kv.KeyRange;

/** A command that changes an {@link AuthStore}. Passwords appear only as hashes. */
public sealed interface AuthCommand {
    /** Enables authentication: from then on every request needs a user. */
    record Enable() implements AuthCommand {}

    /** Disables authentication. */
    record Disable() implements AuthCommand {}

    /**
     * Adds a user.
     *
     * @param hash the password hash; empty for a user without a password
     */
    record AddUser(String user, String hash) implements AuthCommand {}

    /** Deletes a user. The user root cannot be deleted while authentication is enabled. */
    record DeleteUser(String user) implements AuthCommand {}

    /**
     * Replaces a user's password hash. A user that was added without a password keeps having none.
     */
    record ChangePassword(String user, String hash) implements AuthCommand {}

    /** Grants a role to a user. */
    record GrantRole(String user, String role) implements AuthCommand {}

    /** Revokes a role from a user. */
    record RevokeRole(String user, String role) implements AuthCommand {}

    /** Adds a role without permissions. */
    record AddRole(String role) implements AuthCommand {}

    /** Deletes a role and revokes it from all users. */
    record DeleteRole(String role) implements AuthCommand {}

    /** Grants a permission to a role, replacing any that it has for the same key range. */
    record GrantPermission(String role, Permission permission) implements AuthCommand {}

    /** Revokes a role's permission for exactly this key range. */
    record RevokePermission(String role, KeyRange keyRange) implements AuthCommand {}
}

package io.jangada.server.etcd.state;

import static io.jangada.frontend.log.UserText.quote;

import io.jangada.kv.KeyRange;
import io.jangada.kv.auth.AuthCommand;

/** Describes changes of users and roles for the log, without password hashes. */
final class AuthChangeText {
    private AuthChangeText() {}

    static String describe(AuthCommand command) {
        return switch (command) {
            case AuthCommand.Enable _ -> "enabled authentication";
            case AuthCommand.Disable _ -> "disabled authentication";
            case AuthCommand.AddUser add -> "added user " + quote(add.user());
            case AuthCommand.DeleteUser delete -> "deleted user " + quote(delete.user());
            case AuthCommand.ChangePassword change ->
                    "changed the password of user " + quote(change.user());
            case AuthCommand.GrantRole grant ->
                    "granted role " + quote(grant.role()) + " to user " + quote(grant.user());
            case AuthCommand.RevokeRole revoke ->
                    "revoked role " + quote(revoke.role()) + " from user " + quote(revoke.user());
            case AuthCommand.AddRole add -> "added role " + quote(add.role());
            case AuthCommand.DeleteRole delete -> "deleted role " + quote(delete.role());
            case AuthCommand.GrantPermission grant ->
                    "granted permission %s on %s to role %s"
                            .formatted(
                                    grant.permission().type(),
                                    keys(grant.permission().keyRange()),
                                    quote(grant.role()));
            case AuthCommand.RevokePermission revoke ->
                    "revoked the permission on %s from role %s"
                            .formatted(keys(revoke.keyRange()), quote(revoke.role()));
        };
    }

    private static String keys(KeyRange keyRange) {
        String key = quote(keyRange.key().buffer());
        return keyRange.end().buffer().hasRemaining()
                ? "[" + key + ", " + quote(keyRange.end().buffer()) + ")"
                : key;
    }
}

package io.jangada.server.console;

import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.auth.Permission;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.List;

/**
 * Tells the page who its user is, so that it can offer a login and only what the user may do. It
 * grants nothing. The API tells users the same about themselves, by UserGet and RoleGet.
 *
 * @param user empty for an anonymous caller
 * @param expired whether the call has a token that the API no longer accepts
 * @param unrestricted whether the user is root, or authentication is disabled
 * @param readable the ranges that a restricted user may read
 * @param writable the ranges that a restricted user may write
 */
record CallerAccess(
        boolean authEnabled,
        String user,
        boolean expired,
        boolean unrestricted,
        List<KeyRange> readable,
        List<KeyRange> writable) {
    static final int RANGES_MAX = 100;

    /** A key and a range end as in the API, in base64. */
    record KeyRange(String key, String end) {}

    /**
     * @param caller null if the call's token is invalid
     */
    static CallerAccess of(@Nullable Caller caller, AuthStore.State auth) {
        if (!auth.enabled()) {
            return new CallerAccess(false, "", false, true, List.of(), List.of());
        }
        if (caller == null || (!caller.name().isEmpty() && caller.revision() < auth.revision())) {
            return new CallerAccess(true, "", true, false, List.of(), List.of());
        }
        AuthStore.User user = auth.users().get(caller.name());
        if (user == null) {
            return new CallerAccess(true, caller.name(), false, false, List.of(), List.of());
        }
        boolean isRoot = user.roles().contains(AuthStore.ROOT);
        return new CallerAccess(
                true,
                caller.name(),
                false,
                isRoot,
                ranges(user, auth, Permission.Type.READ),
                ranges(user, auth, Permission.Type.WRITE));
    }

    private static List<KeyRange> ranges(
            AuthStore.User user, AuthStore.State auth, Permission.Type wanted) {
        return user.roles().stream()
                .flatMap(role -> auth.permissions().getOrDefault(role, List.of()).stream())
                .filter(each -> each.type() == wanted || each.type() == Permission.Type.READWRITE)
                .map(Permission::keyRange)
                .distinct()
                .limit(RANGES_MAX)
                .map(keyRange ->
                        new KeyRange(
                                Base64.getEncoder().encodeToString(keyRange.key().array()),
                                Base64.getEncoder().encodeToString(keyRange.end().array())))
                .toList();
    }
}

package io.jangada.simtools.load.database;

import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.AuthStore;
import io.jangada.kv.auth.Permission;
import io.jangada.sim.chance.Choice;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Generates the auth commands of an administrator, who sets up auth and then keeps changing it. */
record AuthGenerator(Choice choice, RequestGenerator requests) {
    private static final List<String> ROLES = List.of("red", "green");

    /** The next step towards enabled auth with a role for each user, or null if none is needed. */
    @Nullable AuthCommand setUp(AuthStore.State state) {
        for (String role : ROLES) {
            List<Permission> permissions = state.permissions().get(role);
            if (permissions == null) {
                return new AuthCommand.AddRole(role);
            }
            if (permissions.isEmpty()) {
                return new AuthCommand.GrantPermission(
                        role, new Permission(prefix(), Permission.Type.READWRITE));
            }
        }
        for (String name : RequestGenerator.USERS) {
            AuthCommand step = setUpUser(state, name, requests.oneOf(ROLES));
            if (step != null) {
                return step;
            }
        }
        AuthCommand step = setUpUser(state, AuthStore.ROOT, AuthStore.ROOT);
        return step != null || state.enabled() ? step : new AuthCommand.Enable();
    }

    private @Nullable AuthCommand setUpUser(AuthStore.State state, String name, String role) {
        AuthStore.User user = state.users().get(name);
        if (user == null) {
            return new AuthCommand.AddUser(name, hash());
        }
        boolean hasRole =
                name.equals(AuthStore.ROOT) ? user.roles().contains(role) : !user.roles().isEmpty();
        return hasRole ? null : new AuthCommand.GrantRole(name, role);
    }

    /** Any command, including those that the database refuses. */
    AuthCommand change(AuthStore.State state) {
        String user = choice.happens(0.1) ? AuthStore.ROOT : requests.oneOf(RequestGenerator.USERS);
        String role = choice.happens(0.1) ? AuthStore.ROOT : requests.oneOf(ROLES);
        return switch (choice.below(24)) {
            case 0 -> new AuthCommand.Disable();
            case 1 -> new AuthCommand.Enable();
            case 2 -> new AuthCommand.AddUser(user, hash());
            case 3 -> new AuthCommand.DeleteUser(user);
            case 4 -> new AuthCommand.ChangePassword(user, hash());
            case 5 -> new AuthCommand.AddRole(role);
            case 6 -> new AuthCommand.DeleteRole(role);
            case 7, 8, 9 -> new AuthCommand.GrantRole(user, role);
            case 10, 11 -> new AuthCommand.RevokeRole(user, role);
            case 12, 13, 14, 15 -> {
                List<Permission> granted = state.permissions().getOrDefault(role, List.of());
                yield new AuthCommand.RevokePermission(
                        role, granted.isEmpty() ? prefix() : requests.oneOf(granted).keyRange());
            }
            default -> {
                KeyRange keyRange = choice.happens(0.5) ? prefix() : requests.keyRange();
                Permission.Type type = requests.oneOf(List.of(Permission.Type.values()));
                yield new AuthCommand.GrantPermission(role, new Permission(keyRange, type));
            }
        };
    }

    private KeyRange prefix() {
        return KeyRange.prefix(Key.of(requests.oneOf(RequestGenerator.PREFIXES)));
    }

    private String hash() {
        return choice.happens(0.2) ? "" : "hash" + choice.below(100);
    }
}

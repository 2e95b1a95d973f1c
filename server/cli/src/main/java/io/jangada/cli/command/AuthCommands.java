package io.jangada.cli.command;

import static io.jangada.cli.text.ByteText.decode;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.output.KeyRangeFormatter;
import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.client.Users;

import java.util.List;
import java.util.Locale;

/** Runs the {@code auth}, {@code user} and {@code role} commands, with etcdctl's messages. */
public record AuthCommands(CommandFlags flags, ResultPrinter printer, CommandConsole console) {
    private static final String ROOT = "root";
    private static final String NO_ROOT_ROLE = "etcdserver: root user does not have root role";
    private static final String ROLE_EXISTS = "etcdserver: role name already exists";

    /** Validates the arguments before it sends any request. */
    public void run(String group, String command, Client client) {
        Users users = client.users();
        switch (group) {
            case "auth" -> runAuth(command, users);
            case "user" -> runUser(command, users);
            default -> runRole(command, users);
        }
    }

    private void runAuth(String command, Users users) {
        flags.requireArguments(0, "auth " + command + " command does not accept any arguments");
        switch (command) {
            case "enable" -> {
                enable(users);
                console.out("Authentication Enabled\n");
            }
            case "disable" -> {
                users.disable();
                console.out("Authentication Disabled\n");
            }
            default -> printer.authStatus(users.status());
        }
    }

    /** Enables authentication. Like etcdctl, grants the root role to the root user if needed. */
    private static void enable(Users users) {
        try {
            users.enable();
        } catch (CallException refused) {
            if (!NO_ROOT_ROLE.equals(refused.getMessage())) {
                throw refused;
            }
            try {
                users.addRole(ROOT);
            } catch (CallException alreadyExists) {
                if (!ROLE_EXISTS.equals(alreadyExists.getMessage())) {
                    throw alreadyExists;
                }
            }
            users.grantRole(ROOT, ROOT);
            users.enable();
        }
    }

    private void runUser(String command, Users users) {
        switch (command) {
            case "add" -> addUser(users);
            case "delete" -> {
                String user = name("user", "delete");
                printer.authChanged("User " + user + " deleted", users.delete(decode(user)));
            }
            case "get" -> getUser(users);
            case "grant-role" -> {
                List<String> names = userAndRole("user grant command");
                printer.authChanged(
                        "Role " + names.get(1) + " is granted to user " + names.get(0),
                        users.grantRole(decode(names.get(0)), decode(names.get(1))));
            }
            case "passwd" -> {
                String user = name("user", "passwd");
                String password = readPassword(user);
                printer.authChanged(
                        "Password updated", users.changePassword(decode(user), decode(password)));
            }
            case "revoke-role" -> {
                List<String> names = userAndRole("user revoke-role");
                printer.authChanged(
                        "Role " + names.get(1) + " is revoked from user " + names.get(0),
                        users.revokeRole(decode(names.get(0)), decode(names.get(1))));
            }
            default -> {
                flags.requireArguments(0, "user list command requires no arguments");
                printer.users(users.all());
            }
        }
    }

    private void addUser(Users users) {
        String argument = name("user", "add");
        String passwordFlag = flags.text("--new-user-password", "");
        boolean noPassword = flags.isEnabled("--no-password");
        String user = argument;
        String password = passwordFlag;
        int colon = argument.indexOf(':');
        if (!noPassword && passwordFlag.isEmpty() && colon >= 0) {
            user = argument.substring(0, colon);
            password = argument.substring(colon + 1);
            if (user.isEmpty()) {
                throw new CommandException("empty user name is not allowed");
            }
        } else if (!noPassword && passwordFlag.isEmpty()) {
            password = readPassword(user);
        }
        printer.authChanged(
                "User " + user + " created",
                noPassword
                        ? users.addWithoutPassword(decode(user))
                        : users.add(decode(user), decode(password)));
    }

    private String readPassword(String user) {
        if (!flags.isEnabled("--interactive", true)) {
            return console.readLastLine();
        }
        String password = console.readPassword("Password of " + user + ": ");
        if (password.isEmpty()) {
            throw new CommandException("empty password");
        }
        if (!console.readPassword("Type password of " + user + " again for confirmation: ")
                .equals(password)) {
            throw new CommandException("given passwords are different");
        }
        return password;
    }

    private void getUser(Users users) {
        String user = name("user", "get");
        Users.Names roles = users.rolesOf(decode(user));
        if (!flags.isEnabled("--detail")) {
            printer.userRoles(user, roles);
            return;
        }
        console.out("User: " + user + "\n");
        for (String role : roles.names()) {
            console.out("\n");
            printer.role(ByteText.of(role), users.role(role));
        }
    }

    private void runRole(String command, Users users) {
        switch (command) {
            case "add" -> {
                String role = name("role", "add");
                printer.authChanged("Role " + role + " created", users.addRole(decode(role)));
            }
            case "delete" -> {
                String role = name("role", "delete");
                printer.authChanged("Role " + role + " deleted", users.deleteRole(decode(role)));
            }
            case "get" -> {
                String role = name("role", "get");
                printer.role(role, users.role(decode(role)));
            }
            case "grant-permission" -> grantPermission(users);
            case "revoke-permission" -> revokePermission(users);
            default -> {
                flags.requireArguments(0, "role list command requires no arguments");
                printer.roles(users.roles());
            }
        }
    }

    private void grantPermission(Users users) {
        List<String> arguments = flags.arguments();
        if (arguments.size() < 3) {
            throw new CommandException(
                    "role grant command requires role name, permission type, and key [endkey] as"
                            + " its argument");
        }
        Permission.Type type = parsePermissionType(arguments.get(1));
        Range range = parseRange(arguments.subList(2, arguments.size()));
        String role = arguments.getFirst();
        printer.authChanged(
                "Role " + role + " updated",
                users.grant(decode(role), new Permission(range, type)));
    }

    private static Permission.Type parsePermissionType(String text) {
        return switch (text.toUpperCase(Locale.ROOT)) {
            case "READ" -> Permission.Type.READ;
            case "WRITE" -> Permission.Type.WRITE;
            case "READWRITE" -> Permission.Type.READWRITE;
            default -> throw new CommandException("invalid permission type: " + text);
        };
    }

    private void revokePermission(Users users) {
        List<String> arguments = flags.arguments();
        if (arguments.size() < 2) {
            throw new CommandException(
                    "role revoke-permission command requires role name and key [endkey] as its"
                            + " argument");
        }
        String role = arguments.getFirst();
        Range range = parseRange(arguments.subList(1, arguments.size()));
        String what =
                range.end().isEmpty()
                        ? "key " + ByteText.of(range.key())
                        : "range " + KeyRangeFormatter.formatInterval(range);
        printer.authChanged(
                "Permission of " + what + " is revoked from role " + role,
                users.revoke(decode(role), range));
    }

    private Range parseRange(List<String> keys) {
        boolean prefix = flags.isEnabled("--prefix");
        boolean from = flags.isEnabled("--from-key");
        if (prefix && from) {
            throw new CommandException("--from-key and --prefix flags are mutually exclusive");
        }
        String flag = prefix ? "--prefix" : "--from-key";
        return KvArgumentParser.parseRange(
                flags, keys, "unexpected endkey argument with " + flag + " flag");
    }

    private String name(String group, String command) {
        return flags.onlyArgument(
                group + " " + command + " command requires " + group + " name as its argument");
    }

    private List<String> userAndRole(String command) {
        return flags.requireArguments(
                2, command + " requires user name and role name as its argument");
    }
}

package io.jangada.cli.args;

import static io.jangada.cli.args.CommandSpecs.NAME;

/** Defines the flags and help of the {@code auth}, {@code user} and {@code role} commands. */
final class AuthCommandSpecs {
    private AuthCommandSpecs() {}

    static void addAuth(CommandDefinition root) {
        CommandDefinition auth =
                root.addCommand("auth", "enable|disable|status", "Manages authentication.");
        auth.addCommand("disable", "", "Disables authentication.");
        auth.addCommand(
                "enable",
                "",
                "Enables authentication.",
                "Every request then needs a user. The user root must exist.");
        auth.addCommand("status", "", "Prints whether authentication is enabled.");
        auth.addExamples(
                NAME + " user add root", NAME + " auth enable", NAME + " --user root auth status");
    }

    static void addUser(CommandDefinition root) {
        CommandDefinition user =
                root.addCommand(
                        "user",
                        "add|delete|get|grant-role|list|passwd|revoke-role",
                        "Manages users.");
        CommandDefinition add = user.addCommand("add", "<name[:password]>", "Adds a user.");
        addInteractiveFlag(add);
        add.addBoolean("--no-password", "Create a user that cannot log in with a password.");
        add.addString(
                "--new-user-password",
                "Set the new user's password (default: prompt for it).",
                "<text>");
        user.addCommand("delete", "<name>", "Deletes a user.");
        CommandDefinition get = user.addCommand("get", "<name>", "Prints the roles of a user.");
        get.addBoolean("--detail", "Also print the permissions of each role.");
        user.addCommand("grant-role", "<name> <role>", "Grants a role to a user.");
        user.addCommand("list", "", "Lists all users.");
        CommandDefinition passwd =
                user.addCommand("passwd", "<name>", "Changes the password of a user.");
        addInteractiveFlag(passwd);
        user.addCommand("revoke-role", "<name> <role>", "Revokes a role from a user.");
        user.addExamples(
                NAME + " user add ana",
                NAME + " user grant-role ana reader",
                NAME + " user get ana --detail",
                NAME + " user passwd ana",
                NAME + " user revoke-role ana reader",
                NAME + " user delete ana");
    }

    private static void addInteractiveFlag(CommandDefinition spec) {
        spec.addBoolean(
                "--interactive",
                "Prompt for the password twice. With =false, read it once from standard"
                        + " input (default: true).");
    }

    static void addRole(CommandDefinition root) {
        CommandDefinition role =
                root.addCommand("role", "<command>", "Manages roles and their permissions.");
        role.addCommand("add", "<role>", "Adds a role.");
        role.addCommand("delete", "<role>", "Deletes a role.");
        role.addCommand("get", "<role>", "Prints the permissions of a role.");
        CommandDefinition grant =
                role.addCommand(
                        "grant-permission",
                        "<role> <permission> <key> [endkey]",
                        "Grants a role access to a key or a range of keys.",
                        "The permission is read, write or readwrite.");
        addRangeFlags(grant);
        role.addCommand("list", "", "Lists all roles.");
        CommandDefinition revoke =
                role.addCommand(
                        "revoke-permission",
                        "<role> <key> [endkey]",
                        "Revokes the permission granted for exactly these keys.");
        addRangeFlags(revoke);
        role.addExamples(
                NAME + " role add reader",
                NAME + " role grant-permission reader read --prefix app/",
                NAME + " role get reader",
                NAME + " role revoke-permission reader --prefix app/",
                NAME + " role delete reader");
    }

    private static void addRangeFlags(CommandDefinition spec) {
        spec.addBoolean("--prefix", "Apply to all keys that start with the given key.");
        spec.addBoolean("--from-key", "Apply to all keys from the given key on, in byte order.");
    }
}

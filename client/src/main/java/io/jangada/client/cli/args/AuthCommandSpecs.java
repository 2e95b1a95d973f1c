package io.jangada.client.cli.args;

import static io.jangada.client.cli.args.CommandSpecs.NAME;
import static io.jangada.client.cli.args.CommandSpecs.command;

/** Defines the flags and help of the {@code auth}, {@code user} and {@code role} commands. */
final class AuthCommandSpecs {
    private AuthCommandSpecs() {}

    static CommandDefinition auth() {
        return command("auth", "enable|disable|status", "Manages authentication.")
                .addSubcommand(command("auth disable", "", "Disables authentication."))
                .addSubcommand(
                        command(
                                "auth enable",
                                "",
                                "Enables authentication.",
                                "Every request then needs a user. The user root must" + " exist."))
                .addSubcommand(
                        command("auth status", "", "Prints whether authentication is enabled."))
                .addExamples(
                        NAME + " user add root",
                        NAME + " auth enable",
                        NAME + " --user root auth status");
    }

    static CommandDefinition user() {
        CommandDefinition add = command("user add", "<name[:password]>", "Adds a user.");
        addInteractiveFlag(add);
        add.addBoolean("--no-password", "Create a user that cannot log in with a password.");
        add.addString(
                "--new-user-password",
                "Set the new user's password (default: prompt for it).",
                "<text>");
        CommandDefinition passwd =
                command("user passwd", "<name>", "Changes the password of a user.");
        addInteractiveFlag(passwd);
        CommandDefinition get = command("user get", "<name>", "Prints the roles of a user.");
        get.addBoolean("--detail", "Also print the permissions of each role.");
        return command(
                        "user",
                        "add|delete|get|grant-role|list|passwd|revoke-role",
                        "Manages users.")
                .addSubcommand(add)
                .addSubcommand(command("user delete", "<name>", "Deletes a user."))
                .addSubcommand(get)
                .addSubcommand(
                        command("user grant-role", "<name> <role>", "Grants a role to a user."))
                .addSubcommand(command("user list", "", "Lists all users."))
                .addSubcommand(passwd)
                .addSubcommand(
                        command("user revoke-role", "<name> <role>", "Revokes a role from a user."))
                .addExamples(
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

    static CommandDefinition role() {
        CommandDefinition grant =
                command(
                        "role grant-permission",
                        "<role> <permission> <key> [endkey]",
                        "Grants a role access to a key or a range of keys.",
                        "The permission is read, write or readwrite.");
        CommandDefinition revoke =
                command(
                        "role revoke-permission",
                        "<role> <key> [endkey]",
                        "Revokes the permission granted for exactly these keys.");
        for (CommandDefinition each : new CommandDefinition[] {grant, revoke}) {
            each.addBoolean("--prefix", "Apply to all keys that start with the given key.");
            each.addBoolean(
                    "--from-key", "Apply to all keys from the given key on, in byte order.");
        }
        return command("role", "<command>", "Manages roles and their permissions.")
                .addSubcommand(command("role add", "<role>", "Adds a role."))
                .addSubcommand(command("role delete", "<role>", "Deletes a role."))
                .addSubcommand(command("role get", "<role>", "Prints the permissions of a role."))
                .addSubcommand(grant)
                .addSubcommand(command("role list", "", "Lists all roles."))
                .addSubcommand(revoke)
                .addExamples(
                        NAME + " role add reader",
                        NAME + " role grant-permission reader read --prefix app/",
                        NAME + " role get reader",
                        NAME + " role revoke-permission reader --prefix app/",
                        NAME + " role delete reader");
    }
}

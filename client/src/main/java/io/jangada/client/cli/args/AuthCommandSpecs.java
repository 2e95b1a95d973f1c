package io.jangada.client.cli.args;

import static io.jangada.client.cli.args.CommandSpecs.NAME;
import static io.jangada.client.cli.args.CommandSpecs.addOption;
import static io.jangada.client.cli.args.CommandSpecs.booleanFlag;
import static io.jangada.client.cli.args.CommandSpecs.group;
import static io.jangada.client.cli.args.CommandSpecs.leaf;
import static io.jangada.client.cli.args.CommandSpecs.stringFlag;
import static io.jangada.client.cli.args.CommandSpecs.withExamples;

/** Defines the flags and help of the {@code auth}, {@code user} and {@code role} commands. */
final class AuthCommandSpecs {
    private AuthCommandSpecs() {}

    static CommandDefinition auth() {
        return withExamples(
                group("auth", "enable|disable|status", "Manages authentication.")
                        .addSubcommand(leaf("auth disable", "", "Disables authentication."))
                        .addSubcommand(
                                leaf(
                                        "auth enable",
                                        "",
                                        "Enables authentication.",
                                        "Every request then needs a user. The user root must"
                                                + " exist."))
                        .addSubcommand(
                                leaf(
                                        "auth status",
                                        "",
                                        "Prints whether authentication is enabled.")),
                NAME + " user add root",
                NAME + " auth enable",
                NAME + " --user root auth status");
    }

    static CommandDefinition user() {
        CommandDefinition add = leaf("user add", "<name[:password]>", "Adds a user.");
        addInteractiveFlag(add);
        addOption(
                add,
                booleanFlag("--no-password", "Create a user that cannot log in with a password."));
        addOption(
                add,
                stringFlag(
                        "--new-user-password",
                        "Set the new user's password (default: prompt for it).",
                        "<text>"));
        CommandDefinition passwd = leaf("user passwd", "<name>", "Changes the password of a user.");
        addInteractiveFlag(passwd);
        CommandDefinition get = leaf("user get", "<name>", "Prints the roles of a user.");
        addOption(get, booleanFlag("--detail", "Also print the permissions of each role."));
        return withExamples(
                group("user", "add|delete|get|grant-role|list|passwd|revoke-role", "Manages users.")
                        .addSubcommand(add)
                        .addSubcommand(leaf("user delete", "<name>", "Deletes a user."))
                        .addSubcommand(get)
                        .addSubcommand(
                                leaf(
                                        "user grant-role",
                                        "<name> <role>",
                                        "Grants a role to a user."))
                        .addSubcommand(leaf("user list", "", "Lists all users."))
                        .addSubcommand(passwd)
                        .addSubcommand(
                                leaf(
                                        "user revoke-role",
                                        "<name> <role>",
                                        "Revokes a role from a user.")),
                NAME + " user add ana",
                NAME + " user grant-role ana reader",
                NAME + " user get ana --detail",
                NAME + " user passwd ana",
                NAME + " user revoke-role ana reader",
                NAME + " user delete ana");
    }

    private static void addInteractiveFlag(CommandDefinition spec) {
        addOption(
                spec,
                booleanFlag(
                        "--interactive",
                        "Prompt for the password twice. With =false, read it once from standard"
                                + " input (default: true)."));
    }

    static CommandDefinition role() {
        CommandDefinition grant =
                leaf(
                        "role grant-permission",
                        "<role> <permission> <key> [endkey]",
                        "Grants a role access to a key or a range of keys.",
                        "The permission is read, write or readwrite.");
        CommandDefinition revoke =
                leaf(
                        "role revoke-permission",
                        "<role> <key> [endkey]",
                        "Revokes the permission granted for exactly these keys.");
        for (CommandDefinition each : new CommandDefinition[] {grant, revoke}) {
            addOption(
                    each,
                    booleanFlag("--prefix", "Apply to all keys that start with the given key."));
            addOption(
                    each,
                    booleanFlag(
                            "--from-key",
                            "Apply to all keys from the given key on, in byte order."));
        }
        return withExamples(
                group("role", "<command>", "Manages roles and their permissions.")
                        .addSubcommand(leaf("role add", "<role>", "Adds a role."))
                        .addSubcommand(leaf("role delete", "<role>", "Deletes a role."))
                        .addSubcommand(
                                leaf("role get", "<role>", "Prints the permissions of a role."))
                        .addSubcommand(grant)
                        .addSubcommand(leaf("role list", "", "Lists all roles."))
                        .addSubcommand(revoke),
                NAME + " role add reader",
                NAME + " role grant-permission reader read --prefix app/",
                NAME + " role get reader",
                NAME + " role revoke-permission reader --prefix app/",
                NAME + " role delete reader");
    }
}

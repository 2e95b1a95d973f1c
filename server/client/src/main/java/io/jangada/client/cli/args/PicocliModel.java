package io.jangada.client.cli.args;

import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ScopeType;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Renders the help pages and the completion script with picocli. Nothing else loads picocli, whose
 * classes are too old for the JVM's AOT cache.
 */
public final class PicocliModel {
    private static final List<String> ROOT_FOOTER =
            List.of(
                    "",
                    "Every global flag has an environment variable, such as ETCDCTL_ENDPOINTS",
                    "or ETCDCTL_WRITE_OUT. A flag overrides its variable.",
                    "Exit status: 0 on success, 1 on failure, 130 if interrupted.");

    private PicocliModel() {}

    /** Builds the whole command tree. */
    public static CommandLine all() {
        return HelpRenderer.install(spec(CommandSpecs.root())).setInterpolateVariables(false);
    }

    /** Returns the help page of the command with these full words. */
    public static String helpPage(List<String> words) {
        CommandLine command = all();
        for (String word : words) {
            command = subcommand(command, word);
        }
        return command.getUsageMessage(CommandLine.Help.Ansi.OFF);
    }

    /** Returns the completion script, which works in both bash and zsh. */
    public static String completionScript() {
        CommandLine commands = all();
        // The launcher passes these to the server module, so only their names are known here.
        addNames(
                commands,
                List.of(
                        "server",
                        "demo",
                        "verify",
                        "repair",
                        "reset-root-password",
                        "certificates",
                        "replay",
                        "raft",
                        "help"));
        for (CommandDefinition group : CommandSpecs.root().subcommands()) {
            addNames(subcommand(commands, group.name()), group.launcherCommands());
        }
        return AutoComplete.bash(CommandSpecs.NAME, commands);
    }

    private static CommandLine subcommand(CommandLine parent, String name) {
        return Objects.requireNonNull(parent.getSubcommands().get(name));
    }

    private static void addNames(CommandLine parent, List<String> names) {
        names.forEach(name -> parent.addSubcommand(name, CommandSpec.create()));
    }

    private static CommandSpec spec(CommandDefinition command) {
        CommandSpec spec =
                CommandSpec.create()
                        .name(command.name())
                        .aliases(command.aliases().toArray(String[]::new));
        spec.usageMessage()
                .descriptionHeading("%n")
                .description(command.description().toArray(String[]::new))
                .commandListHeading("%nCommands:%n")
                .sortOptions(true)
                .customSynopsis(command.synopsis())
                .footer(footer(command).toArray(String[]::new));
        for (CommandDefinition subcommand : command.subcommands()) {
            spec.addSubcommand(subcommand.name(), spec(subcommand));
        }
        for (FlagDefinition flag : command.flags()) {
            spec.addOption(option(flag).scopeType(ScopeType.INHERIT).build());
        }
        return spec;
    }

    private static List<String> footer(CommandDefinition command) {
        if (command.examples().isEmpty()) {
            return List.of();
        }
        List<String> footer = new ArrayList<>(List.of("", "Examples:"));
        // picocli treats these lines as format strings.
        command.examples().forEach(line -> footer.add("  " + line.replace("%", "%%")));
        if (command.name().equals(CommandSpecs.NAME)) {
            footer.addAll(ROOT_FOOTER);
        }
        return footer;
    }

    private static OptionSpec.Builder option(FlagDefinition flag) {
        OptionSpec.Builder option =
                OptionSpec.builder(flag.names().toArray(String[]::new))
                        .usageHelp(flag.longName().equals(CommandSpecs.HELP_FLAG));
        if (flag.description().isEmpty()) {
            option.hidden(true);
        } else {
            option.description(flag.description());
        }
        if (!flag.label().isEmpty()) {
            option.paramLabel(flag.label());
        }
        return switch (flag.type()) {
            case BOOLEAN -> option.type(boolean.class);
            case STRING, SELECTOR -> option.type(String.class);
            case LIST ->
                    option.type(List.class)
                            .auxiliaryTypes(String.class)
                            .splitRegex(",")
                            .hideParamSyntax(true);
        };
    }
}

package io.jangada.client.cli.args;

import io.jangada.client.cli.args.FlagDefinition.ValueType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * One command with its flags, subcommands and help texts. A command without subcommands accepts any
 * number of positional arguments. {@link CommandSpecs} fills it, and others only read it. A group's
 * flags apply to all commands below it.
 */
final class CommandDefinition {
    private final String name;
    private final String synopsis;
    private final List<String> description;
    private final List<String> aliases = new ArrayList<>();
    private final List<String> examples = new ArrayList<>();
    private final List<FlagDefinition> flags = new ArrayList<>();
    private final List<String> launcherCommands = new ArrayList<>();
    private final List<CommandDefinition> subcommands = new ArrayList<>();

    CommandDefinition(String name, String synopsis, List<String> description) {
        this.name = name;
        this.synopsis = synopsis;
        this.description = description;
    }

    void addAlias(String alias) {
        aliases.add(alias);
    }

    CommandDefinition addExamples(String... lines) {
        examples.addAll(List.of(lines));
        return this;
    }

    void addFlag(FlagDefinition flag) {
        flags.add(flag);
    }

    void addBoolean(String flag, String help) {
        addFlag(new FlagDefinition(List.of(flag), ValueType.BOOLEAN, "", help));
    }

    void addString(String flag, String help, String label) {
        addFlag(new FlagDefinition(List.of(flag), ValueType.STRING, label, help));
    }

    /** The launcher runs these subcommands elsewhere, but they make an abbreviation ambiguous. */
    void addLauncherCommands(String... names) {
        launcherCommands.addAll(List.of(names));
    }

    CommandDefinition addSubcommand(CommandDefinition subcommand) {
        subcommands.add(subcommand);
        return this;
    }

    boolean isNamed(String word) {
        return name.equals(word) || aliases.contains(word);
    }

    boolean isGroup() {
        return !subcommands.isEmpty();
    }

    /** Returns the subcommand that {@code word} names, or the only one that it abbreviates. */
    @Nullable CommandDefinition subcommand(String word) {
        List<CommandDefinition> matches = new ArrayList<>();
        for (CommandDefinition each : subcommands) {
            if (each.isNamed(word)) {
                return each;
            }
            if (each.name.startsWith(word)) {
                matches.add(each);
            }
        }
        boolean isUnique =
                matches.size() == 1
                        && launcherCommands.stream().noneMatch(other -> other.startsWith(word));
        return isUnique ? matches.getFirst() : null;
    }

    String name() {
        return name;
    }

    String synopsis() {
        return synopsis;
    }

    List<String> description() {
        return description;
    }

    List<String> aliases() {
        return aliases;
    }

    List<String> examples() {
        return examples;
    }

    List<FlagDefinition> flags() {
        return flags;
    }

    List<String> launcherCommands() {
        return launcherCommands;
    }

    List<CommandDefinition> subcommands() {
        return subcommands;
    }
}

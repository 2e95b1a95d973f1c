package io.jangada.client.cli.args;

import java.util.ArrayList;
import java.util.List;

/**
 * One command with its flags, subcommands and help texts. A command without subcommands accepts any
 * number of positional arguments. {@link CommandSpecs} fills it, and the parsers only read it.
 */
final class CommandDefinition {
    private final String name;
    private final String synopsis;
    private final List<String> description;
    private final List<String> aliases = new ArrayList<>();
    private final List<String> examples = new ArrayList<>();
    private final List<FlagDefinition> flags = new ArrayList<>();
    private final List<FlagDefinition> inheritedFlags = new ArrayList<>();
    private final List<CommandDefinition> subcommands = new ArrayList<>();

    CommandDefinition(String name, String synopsis, List<String> description) {
        this.name = name;
        this.synopsis = synopsis;
        this.description = description;
    }

    void addAlias(String alias) {
        aliases.add(alias);
    }

    CommandDefinition addExamples(List<String> lines) {
        examples.addAll(lines);
        return this;
    }

    void addFlag(FlagDefinition flag) {
        flags.add(flag);
    }

    /** Adds a flag to this command and all commands below it. */
    void addInheritedFlag(FlagDefinition flag) {
        inheritedFlags.add(flag);
    }

    CommandDefinition addSubcommand(CommandDefinition subcommand) {
        subcommands.add(subcommand);
        return this;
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

    List<FlagDefinition> inheritedFlags() {
        return inheritedFlags;
    }

    List<CommandDefinition> subcommands() {
        return subcommands;
    }
}

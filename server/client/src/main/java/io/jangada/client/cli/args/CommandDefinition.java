package io.jangada.client.cli.args;

import io.jangada.client.cli.args.FlagDefinition.ValueType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * One command with its flags, subcommands and help texts. A command without subcommands accepts any
 * number of positional arguments. {@link CommandSpecs} fills it, and others only read it. A group's
 * flags apply to all commands below it.
 *
 * @param path the words that run the command, from the program's name on
 */
record CommandDefinition(
        String path,
        String synopsis,
        List<String> description,
        List<String> aliases,
        List<String> examples,
        List<FlagDefinition> flags,
        List<String> launcherCommands,
        List<String> unabbreviatedCommands,
        List<CommandDefinition> subcommands) {
    CommandDefinition(String path, String usage, String... description) {
        this(
                path,
                path + " " + usage,
                List.of(description),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new ArrayList<>());
    }

    String name() {
        return path.substring(path.lastIndexOf(' ') + 1);
    }

    void addAlias(String alias) {
        aliases.add(alias);
    }

    void addExamples(String... lines) {
        examples.addAll(List.of(lines));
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

    void addSelector(String flag, String help, String label) {
        addFlag(new FlagDefinition(List.of(flag), ValueType.SELECTOR, label, help));
    }

    /** The launcher runs these subcommands elsewhere, but they make an abbreviation ambiguous. */
    void addLauncherCommands(String... names) {
        launcherCommands.addAll(List.of(names));
    }

    /** Keeps a subcommand that etcdctl lacks from making an abbreviation of etcdctl ambiguous. */
    void requireFullName(CommandDefinition subcommand) {
        unabbreviatedCommands.add(subcommand.name());
    }

    /** Adds a subcommand and returns it. The help lists subcommands in this order. */
    CommandDefinition addCommand(String name, String arguments, String... help) {
        subcommands.add(new CommandDefinition(path + " " + name, "[flags] " + arguments, help));
        return subcommands.getLast();
    }

    boolean isNamed(String word) {
        return name().equals(word) || aliases.contains(word);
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
            if (each.name().startsWith(word) && !unabbreviatedCommands.contains(each.name())) {
                matches.add(each);
            }
        }
        boolean isUnique =
                matches.size() == 1
                        && launcherCommands.stream().noneMatch(other -> other.startsWith(word));
        return isUnique ? matches.getFirst() : null;
    }
}

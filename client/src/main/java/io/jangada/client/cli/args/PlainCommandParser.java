package io.jangada.client.cli.args;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses the usual command lines without loading picocli, whose classes are too old for the JVM's
 * AOT cache. It accepts only full command words, and known flags that appear once, not before their
 * command, with an unambiguous value. For anything else it returns null, and {@link PicocliParser}
 * decides; so this class reports no errors.
 */
public final class PlainCommandParser {
    private static final String END_OF_FLAGS = "--";

    private final List<String> words = new ArrayList<>();
    private final Map<String, FlagDefinition> knownFlags = new HashMap<>();
    private final Map<String, Object> values = new HashMap<>();
    private final List<String> positional = new ArrayList<>();
    private final List<String> arguments;
    private CommandDefinition command;
    private int next;

    private PlainCommandParser(CommandDefinition root, List<String> arguments) {
        this.arguments = arguments;
        this.command = root;
        addFlagsOf(root);
    }

    /** Parses a whole command line, or returns null if it is not plain or asks for help. */
    public static @Nullable CommandFlags parse(List<String> arguments) {
        return new PlainCommandParser(CommandSpecs.root(), arguments).parse();
    }

    /** Parses the arguments of a command on a line of {@code txn}, or returns null. */
    public static @Nullable CommandFlags parseEmbedded(String name, List<String> arguments) {
        return new PlainCommandParser(CommandSpecs.embeddedCommand(name), arguments).parse();
    }

    private @Nullable CommandFlags parse() {
        List<String> afterDashes = List.of();
        while (next < arguments.size()) {
            String argument = arguments.get(next++);
            if (argument.equals(END_OF_FLAGS)) {
                afterDashes = arguments.subList(next, arguments.size());
                positional.addAll(afterDashes);
                break;
            }
            if (!(argument.startsWith("-") ? readFlag(argument) : readWord(argument))) {
                return null;
            }
        }
        return command.subcommands().isEmpty() && !values.containsKey(CommandSpecs.HELP_FLAG)
                ? new CommandFlags(words, values, positional, afterDashes)
                : null;
    }

    private boolean readWord(String word) {
        if (command.subcommands().isEmpty()) {
            positional.add(word);
            return true;
        }
        for (CommandDefinition subcommand : command.subcommands()) {
            if (subcommand.name().equals(word)) {
                command = subcommand;
                words.add(word);
                addFlagsOf(subcommand);
                return true;
            }
        }
        return false;
    }

    private void addFlagsOf(CommandDefinition definition) {
        definition.inheritedFlags().forEach(this::addFlag);
        if (definition.subcommands().isEmpty()) {
            definition.flags().forEach(this::addFlag);
        }
    }

    private void addFlag(FlagDefinition flag) {
        flag.names().forEach(name -> knownFlags.put(name, flag));
    }

    private boolean readFlag(String argument) {
        int equals = argument.indexOf('=');
        FlagDefinition flag = knownFlags.get(equals < 0 ? argument : argument.substring(0, equals));
        if (flag == null) {
            return false;
        }
        String text;
        if (equals >= 0) {
            text = argument.substring(equals + 1);
        } else if (flag.type() == FlagDefinition.ValueType.BOOLEAN) {
            text = "true";
        } else if (next < arguments.size()) {
            text = arguments.get(next++);
        } else {
            return false;
        }
        Object value = convert(flag.type(), text);
        return value != null && values.putIfAbsent(flag.longName(), value) == null;
    }

    private static @Nullable Object convert(FlagDefinition.ValueType type, String text) {
        if (text.isEmpty() || text.startsWith("-")) {
            return null;
        }
        return switch (type) {
            case BOOLEAN ->
                    (text.equals("true") || text.equals("false")) ? Boolean.valueOf(text) : null;
            case STRING -> text;
            // picocli does not split within quotes.
            case LIST -> text.contains("\"") ? null : List.of(text.split(","));
        };
    }
}

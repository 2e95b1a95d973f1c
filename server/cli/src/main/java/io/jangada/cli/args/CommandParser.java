package io.jangada.cli.args;

import io.jangada.cli.args.CommandDefinition.Trait;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Parses a command line against {@link CommandSpecs}, with etcdctl's syntax and errors. It first
 * finds the command words, which may be abbreviated, and then gives all other arguments to that
 * command, wherever they stand.
 */
public final class CommandParser {
    private static final String END_OF_FLAGS = "--";
    private static final List<String> OUTPUT_FLAGS = List.of("--write-out", "--hex");
    private static final CommandDefinition ROOT = CommandSpecs.root();

    private final List<String> words = new ArrayList<>();
    private final Map<String, FlagDefinition> knownFlags = new HashMap<>();
    private final Map<String, Object> values = new HashMap<>();
    private final Deque<String> unread;
    private final boolean isWholeLine;
    private CommandDefinition command;

    /** The first unknown flag or command. A request for help overrides it. */
    private @Nullable CommandException unknown;

    private CommandParser(CommandDefinition root, List<String> arguments) {
        this.unread = new ArrayDeque<>(arguments);
        this.isWholeLine = root.isGroup();
        this.command = root;
        addFlagsOf(root);
    }

    /**
     * Parses a whole command line. One that names only one of etcdctl's groups asks for help.
     *
     * @throws CommandException on a syntax error
     */
    public static CommandFlags parse(List<String> arguments) {
        return new CommandParser(ROOT, arguments).read();
    }

    /**
     * Parses the arguments of a command on a line of {@code txn} or {@code watch -i}.
     *
     * @throws CommandException on a syntax error
     */
    public static CommandFlags parseEmbedded(String name, List<String> arguments) {
        return new CommandParser(Objects.requireNonNull(ROOT.subcommand(name)), arguments).read();
    }

    /** Returns the full command words of a line, even if the rest is malformed. */
    public static List<String> findCommand(List<String> arguments) {
        CommandParser parser = new CommandParser(ROOT, arguments);
        parser.readCommandWords();
        return parser.words;
    }

    /**
     * Returns whether a line is for a command that needs the server's classes, and not its help.
     */
    public static boolean selectsTool(List<String> arguments) {
        // The launcher gives such a line no server's classes, even if it is malformed.
        if (arguments.isEmpty() || List.of("help", "--help", "-h").contains(arguments.getFirst())) {
            return false;
        }
        CommandParser parser = new CommandParser(ROOT, arguments);
        parser.readCommandWords();
        try {
            return parser.command.is(Trait.TOOL) && !parse(arguments).asksForHelp();
        } catch (CommandException reportedByTheTool) {
            return true;
        }
    }

    private CommandFlags read() {
        readCommandWords();
        List<String> positional = new ArrayList<>();
        while (!unread.isEmpty()) {
            String argument = unread.remove();
            if (argument.equals(END_OF_FLAGS)) {
                break;
            }
            if (isFlag(argument)) {
                readFlag(argument);
            } else {
                positional.add(readPositional(argument));
            }
        }
        unread.forEach(argument -> positional.add(readPositional(argument)));
        if (unknown != null && !values.containsKey(CommandSpecs.HELP_FLAG)) {
            throw unknown;
        }
        if (command.isGroup()) {
            if (hasStrictCommands() && !values.containsKey(CommandSpecs.HELP_FLAG)) {
                throw new CommandException(
                        String.join(" ", words) + " needs a subcommand; see --help");
            }
            values.put(CommandSpecs.HELP_FLAG, true);
        }
        if (command.is(Trait.STRICT) && !values.containsKey(CommandSpecs.HELP_FLAG)) {
            checkCount(positional);
        }
        return new CommandFlags(words, values, positional, List.copyOf(unread));
    }

    /** Only etcdctl's groups take a missing subcommand for a request for help. */
    private boolean hasStrictCommands() {
        return !words.isEmpty()
                && command.subcommands().stream().anyMatch(each -> each.is(Trait.STRICT));
    }

    private void checkCount(List<String> positional) {
        List<String> operands = command.operands();
        int count = positional.size();
        if (count < operands.size() && operands.get(count).startsWith("<")) {
            throw syntaxError("missing argument: " + operands.get(count));
        }
        if (count > operands.size() && !command.synopsis().endsWith("...")) {
            throw syntaxError(
                    "unexpected argument: " + ByteText.quote(positional.get(operands.size())));
        }
    }

    /** Takes the command words out of the arguments. */
    private void readCommandWords() {
        List<String> others = new ArrayList<>();
        List<String> assumedToTakeAWord = new ArrayList<>();
        while (command.isGroup() && !unread.isEmpty()) {
            String argument = unread.remove();
            CommandDefinition subcommand = command.subcommand(argument);
            if (subcommand != null) {
                if (subcommand.is(Trait.STRICT) && !command.is(Trait.STRICT)) {
                    knownFlags.values().removeIf(flag -> !isKeptForStrictCommand(flag.longName()));
                }
                command = subcommand;
                words.add(subcommand.name());
                addFlagsOf(subcommand);
            } else if (argument.equals("help")) {
                others.addFirst(CommandSpecs.HELP_FLAG);
            } else if (isFlag(argument)) {
                others.add(argument);
                if (!unread.isEmpty() && mayTakeNext(argument)) {
                    others.add(unread.remove());
                    if (!isFlag(others.getLast())) {
                        assumedToTakeAWord.add(argument);
                    }
                }
            } else {
                others.add(argument);
                break;
            }
        }
        others.reversed().forEach(unread::addFirst);
        for (String flag : assumedToTakeAWord) {
            if (!takesValue(flag)) {
                // etcdctl would run "--prefix get del" as "del --prefix get".
                noteUnknownFlag(flag);
            }
        }
    }

    /**
     * One set of connection flags serves a whole group, such as {@code backup now} and {@code
     * list}.
     */
    private boolean isKeptForStrictCommand(String flag) {
        return words.isEmpty() ? flag.equals(CommandSpecs.HELP_FLAG) : !OUTPUT_FLAGS.contains(flag);
    }

    private void addFlagsOf(CommandDefinition definition) {
        for (FlagDefinition flag : definition.flags()) {
            flag.names().forEach(name -> knownFlags.put(name, flag));
        }
    }

    /** A flag of a later command word is not known yet; etcdctl assumes that it has a value. */
    private boolean mayTakeNext(String flag) {
        boolean hasValue = flag.contains("=") || (!flag.startsWith("--") && flag.length() > 2);
        return !hasValue && (!knownFlags.containsKey(flag) || takesValue(flag));
    }

    private boolean takesValue(String name) {
        FlagDefinition flag = knownFlags.get(name);
        return flag != null && flag.takesValue();
    }

    private boolean isFlag(String argument) {
        if (argument.startsWith("--")) {
            return !argument.equals(END_OF_FLAGS);
        }
        return argument.startsWith("-")
                && argument.length() > 1
                && (command.isGroup() || !isNegativeNumber(argument));
    }

    private static boolean isNegativeNumber(String argument) {
        try {
            var _ = Double.parseDouble(argument);
            return true;
        } catch (NumberFormatException notDecimal) {
            return argument.matches("-(0[xX]|#)\\p{XDigit}+");
        }
    }

    private String readPositional(String argument) {
        if (command.isGroup()) {
            noteUnknown(
                    "unknown command "
                            + ByteText.quote(argument)
                            + " for \""
                            + command.path()
                            + "\"");
        }
        return argument;
    }

    private void readFlag(String argument) {
        String name =
                argument.startsWith("--") ? argument.split("=", 2)[0] : argument.substring(0, 2);
        String attached = argument.substring(name.length());
        FlagDefinition flag = knownFlags.get(name);
        if (flag == null) {
            noteUnknownFlag(argument);
        } else if (attached.startsWith("=")) {
            set(flag, attached.substring(1));
        } else if (!flag.takesValue()) {
            set(flag, "true");
            if (!attached.isEmpty()) {
                unread.addFirst("-" + attached); // Short flags may share a dash.
            }
        } else if (attached.isEmpty() && !isValueNext()) {
            throw syntaxError("flag needs an argument: " + String.join(", ", flag.names()));
        } else {
            set(flag, attached.isEmpty() ? unread.remove() : attached);
        }
    }

    /**
     * With an empty variable, {@code --endpoints $LIST defrag} must fail and not print the help.
     * Nor may a command that etcdctl lacks take the next flag for a path or a prefix.
     */
    private boolean isValueNext() {
        String next = unread.peek();
        return next != null
                && !next.equals(END_OF_FLAGS)
                && !(command.is(Trait.TOOL) && next.startsWith("--"))
                && !(isOwnCommand() && knownFlags.containsKey(next.split("=", 2)[0]))
                && command.subcommands().stream().noneMatch(each -> each.isNamed(next));
    }

    private boolean isOwnCommand() {
        return command.is(Trait.TOOL)
                || (!words.isEmpty() && ROOT.unabbreviatedCommands().contains(words.getFirst()));
    }

    private void set(FlagDefinition flag, String text) {
        Object value =
                switch (flag.type()) {
                    case BOOLEAN -> parseBoolean(flag, text);
                    case STRING -> text;
                    case SELECTOR -> requireOnlyValue(flag, text);
                    case LIST -> withItems(flag, List.of(text.split(",")));
                    case REPEATED -> withItems(flag, List.of(text));
                };
        values.put(flag.longName(), value);
    }

    private String requireOnlyValue(FlagDefinition flag, String text) {
        if (values.get(flag.longName()) instanceof String earlier && !earlier.equals(text)) {
            throw syntaxError(
                    "%s takes one value, but was given both %s and %s"
                            .formatted(
                                    flag.longName(),
                                    ByteText.quote(earlier),
                                    ByteText.quote(text)));
        }
        return text;
    }

    private List<Object> withItems(FlagDefinition flag, List<String> added) {
        List<Object> items = new ArrayList<>();
        if (values.get(flag.longName()) instanceof List<?> earlier) {
            items.addAll(earlier);
        }
        items.addAll(added);
        return items;
    }

    private boolean parseBoolean(FlagDefinition flag, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "t", "1" -> true;
            case "false", "f", "0", "" -> false;
            default -> {
                String reason =
                        "strconv.ParseBool: parsing " + ByteText.quote(text) + ": invalid syntax";
                String names = String.join(", ", flag.names());
                throw syntaxError(CommandFlags.invalidArgumentMessage(text, names, reason));
            }
        };
    }

    private void noteUnknownFlag(String argument) {
        noteUnknown(
                argument.startsWith("--")
                        ? "unknown flag: " + argument.split("=", 2)[0]
                        : "unknown shorthand flag: '" + argument.charAt(1) + "' in " + argument);
    }

    private void noteUnknown(String message) {
        if (unknown == null) {
            unknown = syntaxError(message);
        }
    }

    private CommandException syntaxError(String message) {
        return new CommandException(
                isWholeLine && !command.is(Trait.TOOL)
                        ? message + "\nRun '" + command.path() + " --help' for usage."
                        : message);
    }
}

package io.jangada.client.cli.args;

import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandConsole;
import io.jangada.client.cli.text.CommandException;

import org.jspecify.annotations.Nullable;

import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** Parses any command line as etcdctl does, and reports syntax errors in etcdctl's words. */
public final class PicocliParser {

    private PicocliParser() {}

    /**
     * Parses a whole command line. If it asks for help or names only a group of commands, prints
     * the help page and returns null.
     *
     * @throws CommandException on a syntax error
     */
    public static @Nullable CommandFlags parseOrPrintHelp(
            List<String> arguments, CommandConsole console) {
        ParseResult root;
        try {
            root = parse(PicocliModel.all(), arguments);
        } catch (ParameterException syntaxError) {
            String command = syntaxError.getCommandLine().getCommandSpec().qualifiedName();
            throw new CommandException(
                    "%s\nRun '%s --help' for usage."
                            .formatted(describeSyntaxError(syntaxError), command));
        }
        List<CommandLine> path = root.asCommandLineList();
        if (path.getLast().getSubcommands().isEmpty()
                && path.stream().noneMatch(CommandLine::isUsageHelpRequested)) {
            return flags(root);
        }
        StringWriter text = new StringWriter();
        path.getLast().usage(new PrintWriter(text), CommandLine.Help.Ansi.OFF);
        console.out(ByteText.of(text.toString()));
        return null;
    }

    /**
     * Parses the arguments of a command on a line of {@code txn} or {@code watch -i}.
     *
     * @throws CommandException on a syntax error
     */
    public static CommandFlags parseEmbedded(String name, List<String> arguments) {
        try {
            return flags(parse(PicocliModel.of(CommandSpecs.embeddedCommand(name)), arguments));
        } catch (ParameterException syntaxError) {
            throw new CommandException(describeSyntaxError(syntaxError));
        }
    }

    static ParseResult parse(CommandLine command, List<String> arguments) {
        return command.parseArgs(
                ArgumentNormalizer.normalize(command.getCommandSpec(), arguments)
                        .toArray(String[]::new));
    }

    /** Collects the flags from {@code root} down to the last subcommand. */
    public static CommandFlags flags(ParseResult root) {
        Map<String, Object> values = new HashMap<>();
        ParseResult last = root;
        for (ParseResult result = root; result != null; result = result.subcommand()) {
            last = result;
            for (OptionSpec option : result.matchedOptions()) {
                Object value = option.getValue();
                if (value != null) {
                    values.put(option.longestName(), value);
                }
            }
        }
        List<String> words = List.of(last.commandSpec().qualifiedName().split(" "));
        List<String> all = root.originalArgs();
        int dashes = all.indexOf("--");
        return new CommandFlags(
                words.subList(1, words.size()),
                values,
                last.matchedPositionalValue(0, List.of()),
                dashes < 0 ? List.of() : all.subList(dashes + 1, all.size()));
    }

    /** Returns the completion script, which works in both bash and zsh. */
    public static String completionScript() {
        CommandLine commands = PicocliModel.all();
        // The launcher passes these to the server module, so only their names are known here.
        addNames(commands, "server", "demo", "verify", "repair", "certificates", "replay", "help");
        addNames(
                Objects.requireNonNull(commands.getSubcommands().get("snapshot")),
                "status",
                "restore");
        return AutoComplete.bash(CommandSpecs.NAME, commands);
    }

    private static void addNames(CommandLine parent, String... names) {
        for (String name : names) {
            parent.addSubcommand(name, CommandSpec.create());
        }
    }

    /** Rewords a picocli error as etcdctl would report it. */
    private static String describeSyntaxError(ParameterException error) {
        return switch (error) {
            case UnmatchedArgumentException unmatched -> describeUnmatched(unmatched);
            case MissingParameterException missing ->
                    "flag needs an argument: " + names(missing.getMissing().getFirst());
            default -> {
                ArgSpec spec = error.getArgSpec();
                String value = error.getValue();
                yield spec == null || value == null
                        ? String.valueOf(error.getMessage())
                        : CommandFlags.invalidArgumentMessage(
                                value,
                                names(spec),
                                "strconv.ParseBool: parsing "
                                        + ByteText.quote(value)
                                        + ": invalid syntax");
            }
        };
    }

    private static String describeUnmatched(UnmatchedArgumentException unmatched) {
        String first = unmatched.getUnmatched().getFirst();
        if (first.startsWith("--")) {
            int equals = first.indexOf('=');
            return "unknown flag: " + (equals < 0 ? first : first.substring(0, equals));
        }
        if (first.startsWith("-")) {
            return "unknown shorthand flag: '" + first.charAt(1) + "' in " + first;
        }
        String command = unmatched.getCommandLine().getCommandSpec().qualifiedName();
        return "unknown command " + ByteText.quote(first) + " for \"" + command + "\"";
    }

    private static String names(ArgSpec spec) {
        if (spec instanceof OptionSpec option) {
            return String.join(", ", option.names());
        }
        return spec.paramLabel().toLowerCase(Locale.ROOT);
    }
}

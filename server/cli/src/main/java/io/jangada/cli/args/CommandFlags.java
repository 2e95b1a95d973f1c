package io.jangada.cli.args;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;

import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * The parsed flags and positional arguments of one command.
 *
 * @param command the full command words, such as {@code [member, list]}
 * @param values the flags that were given, by long name: a Boolean, a String or a list of strings
 * @param arguments the positional arguments
 * @param argumentsAfterDashes the arguments after {@code --}, which are also the last of {@code
 *     arguments}
 */
public record CommandFlags(
        List<String> command,
        Map<String, Object> values,
        List<String> arguments,
        List<String> argumentsAfterDashes) {

    private static final int DECIMAL = 10;

    public CommandFlags {
        command = List.copyOf(command);
        values = Map.copyOf(values);
        arguments = List.copyOf(arguments);
        argumentsAfterDashes = List.copyOf(argumentsAfterDashes);
    }

    public boolean asksForHelp() {
        return values.containsKey(CommandSpecs.HELP_FLAG);
    }

    /** Returns a boolean flag, which may appear before or after the command name. */
    public boolean isEnabled(String name) {
        return isEnabled(name, false);
    }

    public boolean isEnabled(String name, boolean fallback) {
        return values.get(name) instanceof Boolean enabled ? enabled : fallback;
    }

    boolean isSet(String name) {
        return values.containsKey(name);
    }

    public String text(String name, String fallback) {
        return values.get(name) instanceof String text ? text : fallback;
    }

    public List<String> list(String name, List<String> fallback) {
        return values.get(name) instanceof List<?> list
                ? list.stream().map(String.class::cast).toList()
                : fallback;
    }

    /**
     * Returns an integer flag, 0 if absent. Accepts Go's forms: {@code 16}, {@code 0x10}, {@code
     * 0o20}, {@code 020}, {@code 0b1_0000}.
     */
    public long number(String name) {
        String text = text(name, "0");
        try {
            String digits = text.replaceAll("(?<=\\p{Alnum})_(?=\\p{XDigit})", "");
            return digits.matches("[+-]?0[bB][01]+")
                    ? Long.parseLong(digits.replaceFirst("0[bB]", ""), 2)
                    : Long.decode(digits.replaceFirst("^([+-]?0)[oO](?=[0-7])", "$1"));
        } catch (NumberFormatException notANumber) {
            throw new CommandException(
                    invalidArgumentMessage(text, name, parseIntError(text, DECIMAL)));
        }
    }

    static String invalidArgumentMessage(String text, String flag, String reason) {
        return "invalid argument " + ByteText.quote(text) + " for \"" + flag + "\" flag: " + reason;
    }

    /** Returns Go's error message for text that is not a valid integer. */
    public static String parseIntError(String text, int radix) {
        String digits = radix == DECIMAL ? "[+-]?[0-9]+" : "[+-]?[0-9a-fA-F]+";
        String reason = text.matches(digits) ? "value out of range" : "invalid syntax";
        return "strconv.ParseInt: parsing " + ByteText.quote(text) + ": " + reason;
    }

    /** Parses a member ID, which is an unsigned hexadecimal number. */
    public static long parseMemberId(String text) {
        boolean digits = text.matches("[0-9a-fA-F]+");
        try {
            if (digits) {
                return Long.parseUnsignedLong(text, 16);
            }
        } catch (NumberFormatException tooLarge) {
            // Reported below.
        }
        String reason = digits ? "value out of range" : "invalid syntax";
        throw new CommandException(
                "strconv.ParseUint: parsing " + ByteText.quote(text) + ": " + reason);
    }

    /** Returns the arguments, or fails with {@code usageError} unless there are {@code count}. */
    public List<String> requireArguments(int count, String usageError) {
        if (arguments().size() != count) {
            throw new CommandException(usageError);
        }
        return arguments();
    }

    public String onlyArgument(String usageError) {
        return requireArguments(1, usageError).getFirst();
    }

    /** Parses a number, or fails with what {@code describe} makes of Go's error message. */
    public static long parseLong(String text, int radix, UnaryOperator<String> describe) {
        try {
            return Long.parseLong(text, radix);
        } catch (NumberFormatException notANumber) {
            throw new CommandException(describe.apply(parseIntError(text, radix)));
        }
    }
}

package io.jangada.cli.tool;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.CommandParser;
import io.jangada.cli.text.ByteText;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;

/** A parsed command line as ordinary Java strings. {@link CommandFlags} has one char per byte. */
record ToolArguments(CommandFlags flags) {
    static ToolArguments parse(List<String> words) {
        return new ToolArguments(CommandParser.parse(words.stream().map(ByteText::of).toList()));
    }

    List<String> command() {
        return flags.command();
    }

    List<String> operands() {
        return flags.arguments().stream().map(ByteText::decode).toList();
    }

    /** Returns the first operand. */
    Path path() {
        return Path.of(operands().getFirst());
    }

    /** Returns null if the flag is absent. */
    @Nullable String text(String name) {
        return flags.values().containsKey(name) ? text(name, "") : null;
    }

    String text(String name, String fallback) {
        return ByteText.decode(flags.text(name, ByteText.of(fallback)));
    }

    List<String> list(String name) {
        return flags.list(name, List.of()).stream().map(ByteText::decode).toList();
    }

    boolean isOn(String name) {
        return flags.isEnabled(name);
    }

    /** Returns null if the flag is absent. */
    @Nullable Integer integer(String name) throws StartupException {
        String text = text(name);
        if (text == null) {
            return null;
        }
        long number = parseNumber(name, text);
        if (number != (int) number) {
            throw new StartupException(name + " is out of range, was " + text);
        }
        return (int) number;
    }

    static long parseNumber(String what, String text) throws StartupException {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException _) {
            throw new StartupException(
                    "%s must be a decimal integer, was \"%s\"".formatted(what, text));
        }
    }
}

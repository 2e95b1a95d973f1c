package io.jangada.server.cli;

import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The parsed command line of a tool that must start quickly. The JVM cannot cache picocli, whose
 * class files are too old, and loading it takes longer than checking a small backup.
 */
final class ToolArguments {
    /**
     * The declaration of a flag.
     *
     * @param label stands for the value in the help; empty for a switch
     * @param description empty for a flag that the help omits
     */
    record Option(String label, String description, List<String> names) {
        static Option of(String name, String label, String description) {
            return new Option(label, description, List.of(name));
        }

        boolean isSwitch() {
            return label.isEmpty();
        }
    }

    /** By the first name of their flags. */
    private final Map<String, String> values = new HashMap<>();

    private final List<String> operands = new ArrayList<>();
    private final Map<String, Option> options = new HashMap<>();

    /**
     * Flags may stand anywhere before {@code --}. As in etcdutl, the last of a repeated one wins.
     */
    ToolArguments(List<Option> declared, List<String> words) throws StartupException {
        declared.forEach(option -> option.names.forEach(name -> options.put(name, option)));
        Queue<String> rest = new ArrayDeque<>(words);
        while (!rest.isEmpty()) {
            String word = rest.remove();
            if (word.equals("--")) {
                operands.addAll(rest);
                rest.clear();
            } else if (word.startsWith("-")) {
                parseFlag(word, rest);
            } else {
                operands.add(word);
            }
        }
    }

    private void parseFlag(String word, Queue<String> rest) throws StartupException {
        String name = nameOf(word);
        Option option = options.get(name);
        if (option == null) {
            throw new StartupException("unknown flag: " + word.split("=", 2)[0]);
        }
        String value;
        if (word.length() > name.length()) {
            value = word.substring(name.length() + (word.charAt(name.length()) == '=' ? 1 : 0));
        } else if (option.isSwitch()) {
            value = "true";
        } else {
            value = rest.poll();
            if (value == null
                    || value.startsWith("--")
                    || options.containsKey(value.split("=", 2)[0])) {
                throw new StartupException("flag needs an argument: " + name);
            }
        }
        if (option.isSwitch()
                && !value.equalsIgnoreCase("true")
                && !value.equalsIgnoreCase("false")) {
            throw new StartupException(name + " must be true or false, was \"" + value + "\"");
        }
        values.put(option.names.getFirst(), value);
    }

    /** The value of a short flag may follow it directly, as in {@code -wjson}. */
    private static String nameOf(String word) {
        return word.startsWith("--")
                ? word.split("=", 2)[0]
                : word.substring(0, Math.min(2, word.length()));
    }

    List<String> operands() {
        return operands;
    }

    /** Returns null if the flag is absent. */
    @Nullable String text(Option option) {
        return values.get(option.names.getFirst());
    }

    String text(Option option, String fallback) {
        return values.getOrDefault(option.names.getFirst(), fallback);
    }

    boolean isOn(Option option) {
        return Boolean.parseBoolean(text(option));
    }
}

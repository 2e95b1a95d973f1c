package io.jangada.cli.args;

import io.jangada.cli.args.CommandDefinition.Trait;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Lays out the {@code --help} pages. Only the root page lists the global flags, so that they do not
 * bury a command's own flags.
 */
public final class HelpRenderer {
    private static final int COLUMNS = 80;

    /** A longer flag gets a line of its own, above its description. */
    private static final int TERM_COLUMNS_MAX = 32;

    private static final String ROOT_FOOTER =
            """

            Every global flag has an environment variable, such as ETCDCTL_ENDPOINTS
            or ETCDCTL_WRITE_OUT. A flag overrides its variable.
            Exit status: 0 on success, 1 on failure, 130 if interrupted.
            """;

    private final StringBuilder page = new StringBuilder();

    private HelpRenderer() {}

    /** Returns the help page of the command with these full words. */
    public static String page(List<String> words) {
        CommandDefinition command = CommandSpecs.root();
        CommandDefinition group = command;
        List<FlagDefinition> flags = new ArrayList<>(words.isEmpty() ? command.flags() : List.of());
        for (String word : words) {
            group = command;
            command = Objects.requireNonNull(group.subcommand(word));
            flags.addAll(command.flags());
        }
        HelpRenderer renderer = new HelpRenderer();
        renderer.render(group, command, flags, words.isEmpty());
        return renderer.page.toString();
    }

    private void render(
            CommandDefinition group,
            CommandDefinition command,
            List<FlagDefinition> flags,
            boolean isRoot) {
        appendWrapped("Usage: ", command.synopsis());
        page.append('\n');
        command.description().forEach(paragraph -> appendWrapped("", paragraph));
        appendTable(isRoot ? "Global flags" : "Flags", describe(flags));
        if (!isRoot && !command.is(Trait.STRICT)) {
            page.append(
                    "\n"
                            + "For the global flags, such as --endpoints and -w, run: jangada help"
                            + " flags\n");
        }
        Map<String, String> commands = new LinkedHashMap<>();
        command.subcommands()
                .forEach(each -> commands.put(each.name(), each.description().getFirst()));
        appendTable("Commands", commands);
        List<String> examples = examples(group, command);
        if (!examples.isEmpty()) {
            page.append("\nExamples:\n");
            examples.forEach(line -> page.append("  ").append(line).append('\n'));
        }
        if (isRoot) {
            page.append(ROOT_FOOTER);
        }
    }

    private static Map<String, String> describe(List<FlagDefinition> flags) {
        Map<String, String> rows = new LinkedHashMap<>();
        flags.sort(Comparator.comparing(FlagDefinition::longName));
        for (FlagDefinition flag : flags) {
            if (!flag.description().isEmpty()) {
                String names =
                        (flag.names().size() == 1 ? "    " : "") + String.join(", ", flag.names());
                rows.put(
                        flag.takesValue() ? names + "=" + flag.label() : names, flag.description());
            }
        }
        return rows;
    }

    /** A subcommand without examples of its own shows those of its group that mention it. */
    private static List<String> examples(CommandDefinition group, CommandDefinition command) {
        String words = " " + group.name() + " " + command.name() + " ";
        return command.examples().isEmpty()
                ? group.examples().stream().filter(line -> (line + " ").contains(words)).toList()
                : command.examples();
    }

    private void appendTable(String heading, Map<String, String> rows) {
        if (rows.isEmpty()) {
            return;
        }
        page.append('\n').append(heading).append(":\n");
        int width =
                rows.keySet().stream()
                        .mapToInt(String::length)
                        .filter(length -> length <= TERM_COLUMNS_MAX)
                        .max()
                        .orElse(TERM_COLUMNS_MAX);
        rows.forEach((term, text) -> {
            boolean fits = term.length() <= width;
            if (!fits) {
                page.append("  ").append(term).append('\n');
            }
            appendWrapped(("  %-" + width + "s  ").formatted(fits ? term : ""), text);
        });
    }

    /** Appends {@code text} after {@code start}, and indents its further lines as far. */
    private void appendWrapped(String start, String text) {
        String line = start;
        for (String word : text.strip().split(" +", -1)) {
            boolean isFirst = line.length() == start.length();
            if (!isFirst && line.length() + 1 + word.length() > COLUMNS) {
                page.append(line).append('\n');
                line = " ".repeat(start.length()) + word;
            } else {
                line += isFirst ? word : " " + word;
            }
        }
        page.append(line).append('\n');
    }
}

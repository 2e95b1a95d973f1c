package io.jangada.client.cli.args;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_FOOTER;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING;

import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lays out the {@code --help} pages. Only the root page lists the global flags, so that they do not
 * bury a command's own flags.
 */
final class HelpRenderer {
    static final int COLUMNS = 80;

    /** A longer flag gets a line of its own, above its description. */
    private static final int FLAG_COLUMNS = 34;

    private HelpRenderer() {}

    static CommandLine install(CommandSpec root) {
        CommandLine line = new CommandLine(root);
        Map<String, IHelpSectionRenderer> sections = new HashMap<>(line.getHelpSectionMap());
        sections.put(SECTION_KEY_OPTION_LIST_HEADING, ignored -> "");
        sections.put(SECTION_KEY_OPTION_LIST, HelpRenderer::renderFlags);
        sections.put(SECTION_KEY_FOOTER, HelpRenderer::renderExamples);
        return line.setHelpSectionMap(sections)
                .setUsageHelpWidth(COLUMNS)
                .setUsageHelpLongOptionsMaxWidth(FLAG_COLUMNS);
    }

    private static String renderFlags(Help help) {
        CommandSpec command = help.commandSpec();
        Map<String, OptionSpec> globalFlags = command.root().optionsMap();
        if (command.parent() == null) {
            return "%nGlobal flags:%n".formatted() + help.optionList();
        }
        List<OptionSpec> own =
                command.options().stream()
                        .filter(option -> !globalFlags.containsKey(option.longestName()))
                        .toList();
        String flags =
                own.isEmpty() ? "" : "%nFlags:%n".formatted() + help.optionListExcludingGroups(own);
        return flags
                + "%nFor the global flags, such as --endpoints and -w, run: %s help flags%n"
                        .formatted(CommandSpecs.NAME);
    }

    /**
     * Renders the examples. A subcommand without its own shows those of its group that mention it,
     * or else its bare name.
     */
    private static String renderExamples(Help help) {
        CommandSpec command = help.commandSpec();
        CommandSpec group = command.parent();
        if (group == null || command.usageMessage().footer().length > 0) {
            return help.footer();
        }
        String line = "  " + command.qualifiedName();
        String commandWords = group.name() + " " + command.name();
        List<String> lines =
                Stream.of(group.usageMessage().footer())
                        .filter(example -> example.contains(commandWords))
                        .toList();
        return "%nExamples:%n".formatted()
                + (lines.isEmpty() ? List.of(line) : lines)
                        .stream()
                                .map(example -> example.formatted() + "%n".formatted())
                                .collect(Collectors.joining());
    }
}

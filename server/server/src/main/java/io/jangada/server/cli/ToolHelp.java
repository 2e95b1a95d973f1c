package io.jangada.server.cli;

import io.jangada.server.cli.ToolArguments.Option;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import java.util.List;

/** Prints the help of a tool with {@link ToolArguments}, in the layout of the other tools. */
final class ToolHelp {
    private ToolHelp() {}

    /**
     * @param file describes the operand
     */
    @SuppressWarnings("SystemOut")
    static void print(
            String command,
            String description,
            String file,
            List<Option> options,
            String examples) {
        CommandSpec spec = CommandSpec.create().name("jangada " + command);
        spec.usageMessage()
                .sortOptions(false)
                .description(description)
                .footer("", "Examples:", examples);
        spec.addPositional(
                PositionalParamSpec.builder()
                        .paramLabel("FILE")
                        .arity("0..1")
                        .description(file)
                        .build());
        for (Option option : options) {
            spec.addOption(
                    OptionSpec.builder(option.names().toArray(String[]::new))
                            .type(option.isSwitch() ? boolean.class : String.class)
                            .paramLabel(option.label())
                            .description(option.description())
                            .hidden(option.description().isEmpty())
                            .build());
        }
        new CommandLine(spec).usage(System.out);
    }
}

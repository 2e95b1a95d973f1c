package io.jangada.cli;

import io.jangada.cli.args.CommandParser;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.tool.ToolRunner;
import io.jangada.server.support.CommandResult;

import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs a command line in this process, as {@link Main} does. */
@SuppressWarnings("SystemOut")
public final class TestCommands {
    private TestCommands() {}

    public static CommandResult run(String... arguments) {
        List<String> words = Stream.of(arguments).map(ByteText::of).toList();
        return CommandResult.capture(() ->
                CommandParser.selectsTool(words)
                        ? ToolRunner.run(arguments)
                        : CommandRunner.run(
                                words,
                                Map.of(),
                                new CommandConsole(
                                        InputStream.nullInputStream(), System.out, System.err)));
    }
}

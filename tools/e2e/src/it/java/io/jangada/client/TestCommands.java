package io.jangada.client;

import io.jangada.client.cli.CommandRunner;
import io.jangada.client.cli.text.CommandConsole;

import java.util.List;
import java.util.Map;

/** Runs a command line as {@link Main} does. */
public final class TestCommands {
    private TestCommands() {}

    public static int run(
            List<String> arguments, Map<String, String> environment, CommandConsole console) {
        return CommandRunner.run(arguments, environment, console, ClientUnaryCaller::new);
    }
}

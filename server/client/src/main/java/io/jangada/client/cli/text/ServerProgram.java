package io.jangada.client.cli.text;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs a command of the server's program, which has the storage code that the client lacks. */
public final class ServerProgram {
    /** The launcher sets this to its own path. */
    private static final String LAUNCHER_VARIABLE = "JANGADA_LAUNCHER";

    private ServerProgram() {}

    /**
     * Starts the command, which shares this process's standard error.
     *
     * @param arguments ordinary Java strings
     */
    public static Process start(List<String> arguments, Map<String, String> environment) {
        String launcher = environment.get(LAUNCHER_VARIABLE);
        if (launcher == null) {
            throw new CommandException(
                    "this command needs the server's program; run it with the jangada launcher");
        }
        List<String> command = new ArrayList<>(List.of(launcher));
        command.addAll(arguments);
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        // A build would replace the jars of this process.
        builder.environment().put("JANGADA_NO_BUILD", "1");
        try {
            return builder.start();
        } catch (IOException failed) {
            throw new CommandException(ByteText.of(String.valueOf(failed.getMessage())));
        }
    }
}

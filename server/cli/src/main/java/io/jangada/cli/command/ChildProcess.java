package io.jangada.cli.command;

import io.jangada.cli.text.ByteText;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;

/**
 * Runs the program given to {@code lock} or {@code watch}. It inherits standard output and standard
 * error.
 */
final class ChildProcess {
    private ChildProcess() {}

    /**
     * Runs the program to completion and returns its exit status. Its standard input is empty,
     * because the command itself may still be reading ours.
     *
     * @param program the program and its arguments, as {@link ByteText}
     * @param extraEnvironment variables to add to its environment
     */
    static int run(List<String> program, Map<String, String> extraEnvironment)
            throws InterruptedException {
        ProcessBuilder builder =
                new ProcessBuilder(program.stream().map(ByteText::decode).toList())
                        .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                        .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(extraEnvironment);
        try {
            Process process = builder.start();
            process.getOutputStream().close();
            return process.waitFor();
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }
}

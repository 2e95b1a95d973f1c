package io.jangada.server.support;

import io.jangada.server.config.StartupException;
import io.jangada.server.process.ServerCommand;
import io.jangada.server.process.ServerOutput;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntSupplier;

/** The exit status and the output of a command that ran in this process. */
@SuppressWarnings("SystemOut")
public record CommandResult(int exit, String out, String err) {
    /** Runs {@code jangada server} with flags that make it return at once, such as --help. */
    public static CommandResult runServer(String... flags) {
        return capture(() -> {
            try {
                return ServerCommand.serve(
                        List.of(flags), new ServerOutput(List.of(flags)), _ -> {});
            } catch (StartupException | InterruptedException failure) {
                throw new AssertionError(failure);
            }
        });
    }

    /**
     * Captures what {@code command} and the threads that it starts print. Other threads, such as
     * those of a {@link TestMember}, keep printing to the previous streams.
     */
    public static CommandResult capture(IntSupplier command) {
        ThreadLocal<Boolean> inCommand = new InheritableThreadLocal<>();
        inCommand.set(true);
        PrintStream oldOut = System.out;
        PrintStream oldErr = System.err;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        System.setOut(split(inCommand, out, oldOut));
        System.setErr(split(inCommand, err, oldErr));
        try {
            int exit = command.getAsInt();
            return new CommandResult(
                    exit,
                    out.toString(StandardCharsets.UTF_8),
                    err.toString(StandardCharsets.UTF_8));
        } finally {
            System.setOut(oldOut);
            System.setErr(oldErr);
            inCommand.remove();
        }
    }

    private static PrintStream split(
            ThreadLocal<Boolean> inCommand, ByteArrayOutputStream captured, PrintStream others) {
        OutputStream byThread =
                new OutputStream() {
                    @Override
                    public void write(int value) {
                        write(new byte[] {(byte) value}, 0, 1);
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) {
                        if (inCommand.get() == null) {
                            others.write(bytes, offset, length);
                        } else {
                            captured.write(bytes, offset, length);
                        }
                    }
                };
        return new PrintStream(byThread, true, StandardCharsets.UTF_8);
    }
}

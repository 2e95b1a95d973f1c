package io.jangada.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.cli.RealEtcdctl.Output;
import io.jangada.cli.text.CommandConsole;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/** Runs a command on a background thread and captures its output. Closing interrupts it. */
public final class BackgroundCommand implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final CompletableFuture<Integer> status = new CompletableFuture<>();
    private final Thread thread;

    private BackgroundCommand(InputStream in, ToIntFunction<CommandConsole> command) {
        CommandConsole console = new CommandConsole(in, out, err);
        thread =
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                status.complete(command.applyAsInt(console));
                            } catch (RuntimeException broken) {
                                status.completeExceptionally(broken);
                            }
                        });
    }

    public static BackgroundCommand start(InputStream in, int port, String... arguments) {
        Map<String, String> environment = Map.of("ETCDCTL_ENDPOINTS", "127.0.0.1:" + port);
        return new BackgroundCommand(
                in, console -> CommandRunner.run(List.of(arguments), environment, console));
    }

    public static BackgroundCommand start(ToIntFunction<CommandConsole> command) {
        return new BackgroundCommand(InputStream.nullInputStream(), command);
    }

    public static BackgroundCommand start(int port, String... arguments) {
        return start(InputStream.nullInputStream(), port, arguments);
    }

    public String out() {
        return out.toString(ISO_8859_1);
    }

    public String err() {
        return err.toString(ISO_8859_1);
    }

    /** Waits for a condition. Fails if the command exits first, or on timeout. */
    public void awaitCondition(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (status.isDone() || System.nanoTime() - deadline > 0) {
                throw new AssertionError(
                        "the command exited or timed out before the condition held: "
                                + err()
                                + out());
            }
            LockSupport.parkNanos(5_000_000);
        }
    }

    /** Waits for the command to exit on its own. */
    public Output awaitExit() throws Exception {
        int code = status.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return new Output(out(), err(), code);
    }

    @Override
    public void close() {
        thread.interrupt();
        int _ = status.join();
    }
}

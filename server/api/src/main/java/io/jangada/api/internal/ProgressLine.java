package io.jangada.api.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Shows the progress of a slow command in one terminal line, which is overwritten by each update
 * and erased on close. Updates appear after the first second, at most five times a second. Not
 * thread-safe.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public final class ProgressLine implements AutoCloseable {
    private static final long INITIAL_DELAY_NANOS = 1_000_000_000L;
    private static final long UPDATE_INTERVAL_NANOS = 200_000_000L;
    private static final long LOG_INTERVAL_NANOS = 30_000_000_000L;
    private static final int STDERR = 2;
    private static final String ERASE_LINE = "\r\033[K";

    private final LongSupplier nanoTime;
    private final Consumer<String> terminal;
    private final boolean overwrites;
    private long nextUpdateNanos;
    private long bytesRead;
    private boolean visible;

    /** Creates a progress line that writes its text and control sequences to {@code terminal}. */
    public ProgressLine(LongSupplier nanoTime, Consumer<String> terminal) {
        this(nanoTime, terminal, true);
    }

    private ProgressLine(LongSupplier nanoTime, Consumer<String> terminal, boolean overwrites) {
        this.nanoTime = nanoTime;
        this.terminal = terminal;
        this.overwrites = overwrites;
        this.nextUpdateNanos =
                nanoTime.getAsLong() + (overwrites ? INITIAL_DELAY_NANOS : LOG_INTERVAL_NANOS);
    }

    /**
     * Returns a progress line on standard error. If that is not a terminal, it prints a whole line
     * every 30 seconds instead, so that a job's log shows that the command is alive.
     */
    @SuppressWarnings("SystemOut")
    public static ProgressLine onStderr() {
        return isTerminal(STDERR) ? onTerminal() : inLog(System::nanoTime, System.err::print);
    }

    static ProgressLine inLog(LongSupplier nanoTime, Consumer<String> log) {
        return new ProgressLine(nanoTime, log, false);
    }

    /** Returns a progress line on standard error. It prints nothing unless that is a terminal. */
    @SuppressWarnings("SystemOut")
    public static ProgressLine onTerminal() {
        return onTerminal(text -> {
            System.err.print(text);
            System.err.flush();
        });
    }

    /** Like {@link #onTerminal()}, but writes to standard error through {@code stderr}. */
    public static ProgressLine onTerminal(Consumer<String> stderr) {
        return onTerminal(isTerminal(STDERR), stderr);
    }

    static ProgressLine onTerminal(boolean isTerminal, Consumer<String> stderr) {
        return new ProgressLine(System::nanoTime, isTerminal ? stderr : ignored -> {});
    }

    /** Returns whether a file descriptor of this process, such as 1 for stdout, is a terminal. */
    public static boolean isTerminal(int descriptor) {
        try {
            String device = Path.of("/proc/self/fd/" + descriptor).toRealPath().toString();
            return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
        } catch (IOException noProcfs) {
            return false; // Only Linux exposes the device this way.
        }
    }

    /** Shows {@code text} at once. Use it for a wait of unknown length. */
    public void show(String text) {
        visible = overwrites;
        terminal.accept(overwrites ? ERASE_LINE + text : text + "\n");
    }

    /** Shows the text if an update is due; otherwise does not compute it. */
    public void update(Supplier<String> text) {
        long now = nanoTime.getAsLong();
        if (now - nextUpdateNanos >= 0) {
            nextUpdateNanos = now + (overwrites ? UPDATE_INTERVAL_NANOS : LOG_INTERVAL_NANOS);
            show(text.get());
        }
    }

    /** Returns a callback that takes the bytes done so far and shows them as a percentage. */
    public LongConsumer percentage(String label, long totalBytes) {
        return done -> {
            long percent = totalBytes == 0 ? 100 : Math.min(100, done * 100 / totalBytes);
            update(() -> label + ": " + percent + "%");
        };
    }

    /** Adds {@code count} to the bytes read so far, and shows the total with the current file. */
    public void addBytesRead(String file, int count) {
        bytesRead += count;
        update(() -> "jangada: " + (bytesRead >> 20) + " MiB read, " + file);
    }

    /** Erases the line if it is visible. */
    @Override
    public void close() {
        if (visible) {
            visible = false;
            terminal.accept(ERASE_LINE);
        }
    }
}

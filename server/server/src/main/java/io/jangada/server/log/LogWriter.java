package io.jangada.server.log;

import ch.qos.logback.classic.Level;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes rate-limited lines to the log's outputs on a thread of its own, so that a full pipe or a
 * slow disk never blocks the Raft thread or an event loop. A full queue drops new lines and counts
 * them. Logback's asynchronous appender is not used because it drops lines silently, the last one
 * before a halt included. Thread-safe.
 */
public final class LogWriter {
    static final int QUEUED_LINES_MAX = 4096;

    /** How long the end of the process waits for an output that is blocked. */
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);

    private static final String OUT_OF_MEMORY =
            "fatal: out of memory; raise --memory-budget-bytes, or an explicit -Xmx, and restart"
                    + " the member";

    private final List<OutputStream> outputs;
    private final boolean json;
    private final LogRateLimiter limiter = new LogRateLimiter();

    /** Encoded in advance, so it has no timestamp. */
    private final byte[] outOfMemoryLine;

    // Guarded by this. A monitor and a presized queue work without allocating on a full heap.
    private final ArrayDeque<byte[]> queue = new ArrayDeque<>(2 * QUEUED_LINES_MAX);
    private long dropped;
    private long enqueued;
    private long written;
    private boolean closed;
    private boolean hasLastLine;

    private LogWriter(List<OutputStream> outputs, boolean json) {
        this.outputs = List.copyOf(outputs);
        this.json = json;
        String line =
                json
                        ? "{\"level\":\"error\",\"caller\":\"jangada\",\"msg\":\"%s\"}\n"
                                .formatted(OUT_OF_MEMORY)
                        : "jangada: " + OUT_OF_MEMORY + "\n";
        this.outOfMemoryLine = line.getBytes(StandardCharsets.UTF_8);
    }

    /** Starts the writer's thread. The writer closes {@code outputs} after {@link #close}. */
    public static LogWriter start(List<OutputStream> outputs, boolean json) {
        LogWriter writer = new LogWriter(outputs, json);
        Thread.ofPlatform().daemon().name("log-writer").start(writer::run);
        return writer;
    }

    /** Queues a line unless a rate limit or a full queue drops it. Never blocks on an output. */
    public void add(LogLine line) {
        if (limiter.admit(line)) {
            offer(line.encode(json));
        }
    }

    /**
     * Writes the last line of the process, whatever the limits, and waits as {@link #flush}. What
     * other threads log afterwards is dropped, so that the log ends with the cause.
     */
    public void addLast(LogLine line) {
        endWindow();
        enqueueLast(line.encode(json));
        awaitWritten();
    }

    /** Like {@link #addLast}, when there is no memory left to build a line. */
    public void addOutOfMemory() {
        enqueueLast(outOfMemoryLine);
        awaitWritten();
    }

    /** Reports what was suppressed and waits at most five seconds for the queued lines. */
    public void flush() {
        endWindow();
        awaitWritten();
    }

    /** Returns whether any line was queued so far. */
    public synchronized boolean hasLogged() {
        return enqueued > 0;
    }

    /** Flushes, then lets the thread close the outputs and end. */
    public void close() {
        flush();
        synchronized (this) {
            closed = true;
            notifyAll();
        }
    }

    private synchronized void offer(byte[] line) {
        if (queue.size() < QUEUED_LINES_MAX) {
            enqueue(line);
        } else {
            dropped++;
        }
    }

    private synchronized void enqueueLast(byte[] line) {
        enqueue(line);
        hasLastLine = true;
    }

    private synchronized void enqueue(byte[] line) {
        if (!hasLastLine) {
            queue.add(line);
            enqueued++;
            notifyAll();
        }
    }

    private void endWindow() {
        limiter.endWindow().forEach(summary -> offer(summary.encode(json)));
        synchronized (this) {
            if (dropped > 0) {
                String text = "dropped " + dropped + " log lines because an output was too slow";
                enqueue(LogLine.now(Level.WARN, LogWriter.class.getName(), text).encode(json));
                dropped = 0;
            }
        }
    }

    private synchronized void awaitWritten() {
        long target = enqueued;
        long deadline = System.nanoTime() + FLUSH_TIMEOUT.toNanos();
        boolean interrupted = false;
        while (written < target && deadline - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        long windowEnd = System.nanoTime() + LogRateLimiter.WINDOW.toNanos();
        while (!isFinished()) {
            try {
                byte[] line = poll(windowEnd);
                if (line != null) {
                    write(line);
                }
                if (System.nanoTime() - windowEnd >= 0) {
                    windowEnd = System.nanoTime() + LogRateLimiter.WINDOW.toNanos();
                    endWindow();
                }
            } catch (InterruptedException | OutOfMemoryError _) {
                // This thread has to survive in order to write the fatal line.
            }
        }
        for (OutputStream output : outputs) {
            try {
                output.close();
            } catch (IOException _) {
                // There is no log left to report this to.
            }
        }
    }

    private synchronized boolean isFinished() {
        return closed && queue.isEmpty();
    }

    private synchronized byte @Nullable [] poll(long deadline) throws InterruptedException {
        while (queue.isEmpty() && !closed && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        return queue.poll();
    }

    private void write(byte[] line) {
        try {
            for (int i = 0; i < outputs.size(); i++) { // An iterator would allocate.
                writeTo(outputs.get(i), line);
            }
        } finally {
            synchronized (this) {
                written++;
                notifyAll();
            }
        }
    }

    private static void writeTo(OutputStream output, byte[] line) {
        try {
            output.write(line);
            output.flush();
        } catch (IOException _) {
            // A full disk loses this line in this output only; the next line tries again.
        }
    }
}

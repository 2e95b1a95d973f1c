package io.jangada.server.audit;

import com.google.common.primitives.Bytes;
import com.google.common.util.concurrent.Uninterruptibles;

import io.grpc.Status;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;
import io.jangada.server.config.AuditConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.metrics.PrometheusWriter;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Queues the lines of the audit log and writes them on a thread of its own, so that no request
 * waits for its disk. Lines stay queued while writing fails, and are lost only when the queue is
 * full. Thread-safe.
 */
public final class AuditLog implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AuditLog.class.getName());

    private static final int ACCOUNT_DIVISOR = 64;
    private static final long QUEUE_BYTES_MIN = 512 << 10;
    private static final long QUEUE_BYTES_MAX = 16 << 20;
    private static final int BATCH_BYTES_MAX = 64 << 10;

    /** The pause after the last queued line, in which further lines wake no thread. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MARKER_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final AuditOutput output;
    private final boolean includesReads;
    private final Reservation memory;
    private final Thread writer;
    private final Set<CallAudit> openCalls = ConcurrentHashMap.newKeySet();

    private final AuditQueue queue;

    private volatile boolean idle;
    private volatile boolean closing;
    private volatile boolean failing;
    private final AtomicLong writtenLines = new AtomicLong();

    // Owned by the writer.
    private long nextMarkerNanos = System.nanoTime();

    private AuditLog(AuditOutput output, boolean includesReads, MemoryAccount account) {
        long queueBytes =
                Math.clamp(
                        account.totalBytes() / ACCOUNT_DIVISOR, QUEUE_BYTES_MIN, QUEUE_BYTES_MAX);
        this.output = output;
        this.includesReads = includesReads;
        this.queue = new AuditQueue(queueBytes, System::nanoTime);
        this.memory = account.newClient().newReservation(MemoryKind.STREAMS);
        memory.forceResize(queueBytes + 2L * BATCH_BYTES_MAX);
        this.writer = Thread.ofPlatform().daemon().name("jangada-audit").unstarted(this::run);
    }

    /** Opens the file, and charges the queue to {@code account} until {@link #close}. */
    public static AuditLog open(AuditConfig config, MemoryAccount account) throws StartupException {
        try {
            return start(RotatingFile.open(config), config.reads(), account);
        } catch (IOException failed) {
            throw new StartupException("cannot use " + config.path() + " as the audit log", failed);
        }
    }

    static AuditLog start(AuditOutput output, boolean includesReads, MemoryAccount account) {
        AuditLog log = new AuditLog(output, includesReads, account);
        log.writer.start();
        return log;
    }

    boolean includesReads() {
        return includesReads;
    }

    /**
     * {@link #close} waits for the call's {@link #onCallEnded}, which may follow its connection's
     * end.
     */
    void onCallStarted(CallAudit call) {
        openCalls.add(call);
    }

    void onCallEnded(CallAudit call) {
        openCalls.remove(call);
    }

    /** Builds and queues a line, or counts it as lost. Never waits for the disk. */
    void add(AuditQueue.Lane lane, Supplier<AuditLine> line) {
        if (queue.hasRoom(lane)) {
            queue.offer(lane, line.get().encode());
        } else {
            queue.countLost(lane);
        }
        if (idle) {
            LockSupport.unpark(writer);
        }
    }

    private void run() {
        try (output) {
            // The calls are counted first, so that no line can arrive after the last check.
            while (!(closing && openCalls.isEmpty() && queue.isDrained())) {
                if (!tryWrite()) {
                    if (closing) {
                        return;
                    }
                    LockSupport.parkNanos(RETRY_NANOS);
                } else if (queue.size() == 0) {
                    awaitLines();
                }
            }
        } catch (IOException failed) {
            LOG.log(System.Logger.Level.WARNING, "closing the audit log failed", failed);
        }
    }

    private void awaitLines() {
        LockSupport.parkNanos(LINGER_NANOS);
        idle = true;
        if (queue.isDrained() && !closing) {
            LockSupport.park();
        }
        idle = false;
    }

    private boolean tryWrite() {
        try {
            boolean wrote = writeBatch();
            // Only while writing succeeds, so that markers cannot pile up in the queue.
            if (closing || System.nanoTime() - nextMarkerNanos >= 0) {
                queue.markLosses();
                nextMarkerNanos = System.nanoTime() + MARKER_INTERVAL_NANOS;
            }
            if (failing && wrote) {
                failing = false;
                LOG.log(System.Logger.Level.INFO, "the audit log is written again");
            }
            return true;
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            if (!failing) {
                failing = true;
                LOG.log(
                        System.Logger.Level.ERROR,
                        "writing the audit log failed; lines are lost once its queue is full",
                        failed);
            }
            return false;
        }
    }

    private boolean writeBatch() throws IOException {
        List<byte[]> batch = queue.peek(BATCH_BYTES_MAX);
        if (batch.isEmpty()) {
            return false;
        }
        output.append(Bytes.concat(batch.toArray(byte[][]::new)));
        queue.remove(batch.size());
        writtenLines.addAndGet(batch.size());
        return true;
    }

    public void write(PrometheusWriter out) {
        out.counter(
                        "jangada_audit_lines_total",
                        "Lines that were written to the audit log.",
                        writtenLines.get())
                .gauge(
                        "jangada_audit_failing",
                        "Whether the last attempt to write the audit log has failed.",
                        failing ? 1 : 0)
                .beginCounter(
                        "jangada_audit_lost_lines_total",
                        "Lines that were dropped from the audit log.");
        for (AuditQueue.Lane lane : AuditQueue.Lane.values()) {
            out.sample(PrometheusWriter.labels("kind", lane.label()), queue.lost(lane));
        }
    }

    /** Like {@link #close}, for a process that ends without answering the calls that are open. */
    public void abort() {
        openCalls.forEach(call -> call.finish(Status.UNAVAILABLE));
        close();
    }

    /** Writes the queued lines, and waits at most five seconds for that. */
    @Override
    public void close() {
        closing = true;
        LockSupport.unpark(writer);
        Uninterruptibles.joinUninterruptibly(writer, CLOSE_TIMEOUT);
        openCalls.clear(); // A call that has not ended by now must not keep the file locked.
        int unwritten = queue.size();
        if (unwritten > 0) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "stopping with " + unwritten + " lines that are not in the audit log");
        }
        memory.close();
    }
}

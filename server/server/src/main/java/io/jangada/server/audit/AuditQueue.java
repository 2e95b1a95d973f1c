package io.jangada.server.audit;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The lines that wait for the disk, in one order, and the count of those that found no room. Reads
 * and refusals each get an eighth of the queue at most, so neither can crowd out changes. Refusals
 * also have a rate limit, because a flood would otherwise rotate the changes out of the files.
 * Thread-safe.
 */
final class AuditQueue {
    static final long REFUSAL_BYTES_PER_SECOND = 16 << 10;
    static final long REFUSAL_BURST_BYTES = 256 << 10;

    /** The heap of a queued line besides its bytes. */
    private static final int LINE_OVERHEAD_BYTES = 64;

    private static final int MINOR_LANE_DIVISOR = 8;

    enum Lane {
        CHANGES,
        READS,
        REFUSALS;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    private record Line(Lane lane, byte[] bytes) {}

    private static final class Counts {
        long queuedBytes;
        long lost;
        long markedLost;
    }

    private final long bytesMax;
    private final LongSupplier nanoClock;
    private final ArrayDeque<Line> lines = new ArrayDeque<>();
    private final Map<Lane, Counts> counts = new EnumMap<>(Lane.class);
    private long queuedBytes;
    private @Nullable Instant firstUnmarkedLoss;

    /** The time by which the rate has paid for all refusals so far. */
    private long refusalsPaidNanos;

    AuditQueue(long bytesMax, LongSupplier nanoClock) {
        this.bytesMax = bytesMax;
        this.nanoClock = nanoClock;
        this.refusalsPaidNanos = nanoClock.getAsLong();
    }

    private Counts of(Lane lane) {
        return counts.computeIfAbsent(lane, _ -> new Counts());
    }

    /** Whether a line is worth building. A flood of refusals then costs only this check. */
    synchronized boolean hasRoom(Lane lane) {
        return fits(lane, LINE_OVERHEAD_BYTES)
                && (lane != Lane.REFUSALS
                        || refusalsPaidNanos - nanoClock.getAsLong()
                                < refusalNanos(REFUSAL_BURST_BYTES));
    }

    private boolean fits(Lane lane, long bytes) {
        return queuedBytes + bytes <= bytesMax
                && (lane == Lane.CHANGES
                        || of(lane).queuedBytes + bytes <= bytesMax / MINOR_LANE_DIVISOR);
    }

    private static long refusalNanos(long bytes) {
        return TimeUnit.SECONDS.toNanos(bytes) / REFUSAL_BYTES_PER_SECOND;
    }

    /** Queues a line, or counts it as lost. */
    synchronized void offer(Lane lane, byte[] line) {
        if (!hasRoom(lane) || !fits(lane, (long) line.length + LINE_OVERHEAD_BYTES)) {
            countLost(lane);
            return;
        }
        if (lane == Lane.REFUSALS) {
            long now = nanoClock.getAsLong();
            refusalsPaidNanos =
                    now + Math.max(0, refusalsPaidNanos - now) + refusalNanos(line.length);
        }
        add(lane, line);
    }

    private void add(Lane lane, byte[] line) {
        lines.add(new Line(lane, line));
        charge(lane, (long) line.length + LINE_OVERHEAD_BYTES);
    }

    private void charge(Lane lane, long bytes) {
        of(lane).queuedBytes += bytes;
        queuedBytes += bytes;
    }

    synchronized void countLost(Lane lane) {
        of(lane).lost++;
        if (firstUnmarkedLoss == null) {
            firstUnmarkedLoss = Instant.now();
        }
    }

    synchronized long lost(Lane lane) {
        return of(lane).lost;
    }

    /** Whether neither a line nor a loss waits to be written. */
    synchronized boolean isDrained() {
        return lines.isEmpty() && firstUnmarkedLoss == null;
    }

    /** Returns the oldest lines up to {@code batchBytesMax}, but at least one. They stay queued. */
    synchronized List<byte[]> peek(int batchBytesMax) {
        List<byte[]> batch = new ArrayList<>();
        long bytes = 0;
        for (Line line : lines) {
            bytes += line.bytes().length;
            if (bytes > batchBytesMax && !batch.isEmpty()) {
                break;
            }
            batch.add(line.bytes());
        }
        return batch;
    }

    /** Removes the oldest lines, which were written. */
    synchronized void remove(int count) {
        for (int i = 0; i < count; i++) {
            Line line = lines.removeFirst();
            charge(line.lane(), -((long) line.bytes().length + LINE_OVERHEAD_BYTES));
        }
    }

    /**
     * Queues a line for the losses since the last such line, if there are any, whatever the room.
     */
    synchronized void markLosses() {
        if (firstUnmarkedLoss == null) {
            return;
        }
        AuditLine marker = new AuditLine("lost").add("since", firstUnmarkedLoss);
        for (Lane lane : Lane.values()) {
            Counts each = of(lane);
            marker.add(lane.label(), each.lost - each.markedLost);
            each.markedLost = each.lost;
        }
        firstUnmarkedLoss = null;
        add(Lane.CHANGES, marker.encode());
    }

    synchronized int size() {
        return lines.size();
    }
}

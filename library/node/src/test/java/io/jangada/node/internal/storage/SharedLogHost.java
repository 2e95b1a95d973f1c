package io.jangada.node.internal.storage;

import io.jangada.node.internal.runtime.Part;
import io.jangada.node.internal.sharedlog.SharedLog;
import io.jangada.node.internal.thread.WakeSignal;
import io.jangada.node.storage.Disk;
import io.jangada.sim.internal.wal.WalHarness;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The directories of a host in memory, and a shared log whose parts run only when they are due. */
final class SharedLogHost {
    static final int CAPACITY_BYTES = 32 << 10;

    final MemoryDisk logDisk;
    MemoryDisk witnessDisk = new MemoryDisk();
    final Map<Long, MemoryDisk> replicas = new TreeMap<>();
    final List<WalHarness> journals = new ArrayList<>();
    int capacityBytes = CAPACITY_BYTES;
    private final Map<String, ScheduledPart> parts = new TreeMap<>();
    private @Nullable SharedLog log;
    private long now;

    private final class ScheduledPart {
        private final Part part;
        private final WakeSignal signal;
        private final long idleNanos;
        private long dueNanos;

        ScheduledPart(Part part, WakeSignal signal, long idleNanos) {
            this.part = part;
            this.signal = signal;
            this.idleNanos = idleNanos;
        }

        boolean turnIfDue() {
            if (signal.arm(() -> {}) && now < dueNanos) {
                return false;
            }
            signal.clear();
            dueNanos = part.turn() ? now : now + part.patience(idleNanos);
            return true;
        }
    }

    SharedLogHost() {
        this(new MemoryDisk());
    }

    private SharedLogHost(MemoryDisk logDisk) {
        this.logDisk = logDisk;
    }

    SharedLogHost open() throws IOException {
        log =
                SharedLog.open(
                        logDisk,
                        witnessDisk,
                        "test",
                        capacityBytes,
                        replicas.keySet(),
                        this::files,
                        () -> now);
        log.startOnOneThread(
                (name, part, signal, idle) ->
                        parts.put(name, new ScheduledPart(part, signal, idle)),
                () -> false);
        return this;
    }

    SharedLog log() {
        return Objects.requireNonNull(log);
    }

    MemoryDisk files(long key) {
        return replicas.computeIfAbsent(key, _ -> new MemoryDisk());
    }

    Disk attach(long key) throws IOException {
        return log().attach(key, files(key));
    }

    /** Creates a journal, whose key is its position in {@link #journals}. */
    WalHarness addJournal() throws IOException {
        journals.add(WalHarness.create(attach(journals.size()), false));
        return journals.getLast();
    }

    boolean turn(String part) {
        return Objects.requireNonNull(parts.get(part)).turnIfDue();
    }

    /** Runs the journals and the log until they are idle. */
    void run() {
        boolean worked = true;
        while (worked) {
            worked = false;
            for (WalHarness harness : journals) {
                for (Lane lane : Lane.values()) {
                    worked |= harness.journal.turn(lane);
                }
            }
            worked |= turn("append");
            worked |= turn("checkpoint");
        }
    }

    void runAfterSeconds(int seconds) {
        now += seconds * 1_000_000_000L;
        run();
    }

    /** A copy of the directories, not yet opened. */
    SharedLogHost afterPowerFailure(MemoryDisk.CrashOutcome outcome) {
        return withDisks(disk -> disk.afterPowerFailure(outcome));
    }

    /** The same directories with their page cache, not yet opened. */
    SharedLogHost afterKill() {
        return withDisks(MemoryDisk::killed);
    }

    private SharedLogHost withDisks(UnaryOperator<MemoryDisk> successor) {
        SharedLogHost next = new SharedLogHost(successor.apply(logDisk));
        next.witnessDisk = successor.apply(witnessDisk);
        next.capacityBytes = capacityBytes;
        replicas.forEach((key, disk) -> next.replicas.put(key, successor.apply(disk)));
        return next;
    }

    SharedLogHost afterPowerFailure() {
        return afterPowerFailure(_ -> MemoryDisk.SectorState.OLD);
    }
}

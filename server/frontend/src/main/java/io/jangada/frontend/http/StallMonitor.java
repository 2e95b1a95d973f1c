package io.jangada.frontend.http;

import io.jangada.frontend.memory.ClientMemory;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Checks the running transfers of one connection every second. An idle connection has no timer.
 * Owned by the connection's event loop.
 */
final class StallMonitor {
    private final ScheduledExecutorService eventLoop;

    private final ClientMemory memory;

    private final ArrayList<Transfer> running = new ArrayList<>();
    private boolean scheduled;
    private long uploadStepBytes;
    private long uploadStepSeconds;

    StallMonitor(ScheduledExecutorService eventLoop, ClientMemory memory) {
        this.eventLoop = eventLoop;
        this.memory = memory;
    }

    /** Counts bytes of any request's body. */
    void advanceUploads(int bytes) {
        uploadStepBytes += bytes;
    }

    /** Returns whether the connection's uploads, taken as one transfer, make their steps. */
    boolean hasUploadProgress(int stepSecondsMax) {
        return uploadStepSeconds <= stepSecondsMax;
    }

    void add(Transfer transfer) {
        running.add(transfer);
        schedule();
    }

    void remove(Transfer transfer) {
        running.remove(transfer);
    }

    private void schedule() {
        if (!scheduled && !running.isEmpty()) {
            scheduled = true;
            Future<?> _ = eventLoop.schedule(this::check, 1, TimeUnit.SECONDS);
        }
    }

    private void check() {
        scheduled = false;
        schedule();
        if (uploadStepBytes > MemoryAccount.SMALL_BYTES_MAX
                && uploadStepBytes > memory.usedBytes(MemoryKind.UPLOADS) / Transfer.STEPS) {
            uploadStepBytes = 0;
            uploadStepSeconds = 0;
        }
        uploadStepSeconds++;
        running.trimToSize();
        List.copyOf(running).forEach(Transfer::onSecondPassed);
    }
}

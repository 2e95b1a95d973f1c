package io.jangada.frontend.http;

import io.jangada.frontend.memory.ClientMemory;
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
    /** Smaller uploads count as this large, so that a trickle cannot keep many of them. */
    private static final long UPLOAD_BYTES_MIN = 1 << 20;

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
        // The connection's uploads, taken as one transfer, make steps of their own.
        long heldBytes = Math.max(UPLOAD_BYTES_MIN, memory.usedBytes(MemoryKind.UPLOADS));
        if (uploadStepBytes
                > heldBytes * Transfer.UPLOAD_STEP_SECONDS_MAX / Transfer.WHOLE_SECONDS) {
            uploadStepBytes = 0;
            uploadStepSeconds = 0;
        }
        boolean uploadsMove = ++uploadStepSeconds <= Transfer.UPLOAD_STEP_SECONDS_MAX;
        running.trimToSize();
        List.copyOf(running).forEach(transfer -> transfer.onSecondPassed(uploadsMove));
    }
}

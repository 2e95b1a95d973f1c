package io.jangada.frontend.http;

import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.CallSlot;

/**
 * The progress of a request or a response, while it is the client's turn to move it. A transfer
 * that stalls loses its call. Owned by the connection's event loop.
 */
public final class Transfer {
    /** How long a request, or a watch that pins history, may move nothing. */
    public static final int IDLE_SECONDS_MAX = 30;

    /** How long it may take for one step while other calls lack the memory that it holds. */
    public static final int STEP_SECONDS_MAX = 3;

    /** The same for an upload. A call with etcdctl's timeout of 5 s waits no longer. */
    static final int UPLOAD_STEP_SECONDS_MAX = 2;

    /** The steps must move all of that memory in this time, so a trickle cannot keep it either. */
    static final int WHOLE_SECONDS = 96;

    /** Ends the call or the connection of a transfer that has stalled. */
    interface Owner {
        void onStalled();
    }

    private final StallMonitor monitor;
    private final CallSlot call;
    private final Owner owner;
    private int idleSecondsMax = IDLE_SECONDS_MAX;
    private long stepBytesMax = Long.MAX_VALUE;
    private boolean upload;
    private boolean running;
    private int idleSeconds;
    private int stepSeconds;
    private long stepBytes;

    Transfer(StallMonitor monitor, CallSlot call, Owner owner) {
        this.monitor = monitor;
        this.call = call;
        this.owner = owner;
    }

    /** Replaces the limits of a request. */
    void setLimits(int newIdleSecondsMax, long newStepBytesMax) {
        idleSecondsMax = newIdleSecondsMax;
        stepBytesMax = newStepBytesMax;
    }

    /** A client may send the requests of a connection one after another, as gRPC's C core does. */
    void markUpload() {
        upload = true;
    }

    /** Starts or continues to wait for the client. Idempotent. */
    public void start() {
        if (!running) {
            running = true;
            monitor.add(this);
        }
    }

    /** Counts bytes that the client has sent or taken. */
    public void advance(long bytes) {
        if (bytes > 0) {
            idleSeconds = 0;
            stepBytes += bytes;
        }
    }

    /** Stops waiting: the transfer is complete, or it is the member's turn. Idempotent. */
    public void stop() {
        if (running) {
            running = false;
            monitor.remove(this);
        }
    }

    /** Stops, and gives the client its full time again at the next start. */
    void complete() {
        stop();
        idleSeconds = 0;
        stepSeconds = 0;
        stepBytes = 0;
    }

    /** Seconds are counted, not measured, so that a pause of the member is no client's stall. */
    void onSecondPassed(boolean uploadsMove) {
        CallMemory memory = call.memory();
        int stepSecondsMax = upload ? UPLOAD_STEP_SECONDS_MAX : STEP_SECONDS_MAX;
        if (stepBytes >= stepBytesMax
                || stepBytes > memory.bytes() * stepSecondsMax / WHOLE_SECONDS) {
            stepBytes = 0;
            stepSeconds = 0;
        }
        boolean silent = ++idleSeconds > (memory.pinsHistory() ? IDLE_SECONDS_MAX : idleSecondsMax);
        boolean blocksOthers =
                ++stepSeconds > (upload && uploadsMove ? IDLE_SECONDS_MAX : stepSecondsMax)
                        && memory.isContended();
        if (running && (silent || blocksOthers)) {
            complete();
            if (blocksOthers) {
                memory.reportContention();
            }
            owner.onStalled();
        }
    }
}

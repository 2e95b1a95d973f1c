package io.jangada.database.internal.legacy;

import io.jangada.database.ConversionListener;
import io.jangada.database.internal.engine.CopyContext;
import io.jangada.database.internal.engine.DatabaseEngine;
import io.jangada.database.internal.engine.StoreCopy;
import io.jangada.kv.Store;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.engine.StorageEngine;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a {@link StoreCopy} starts, how fast it goes, and when it is given up for lack of
 * disk space and tried again. Owned by the apply thread.
 */
public final class StoreConverter {

    /** The work of one step. A store of up to four steps is converted at once. */
    public static final int STEP_BYTES = 256 << 10;

    private static final int STEPS_AT_ONCE = 4;

    /**
     * The disk space that is left to the log and the engine's buffers: the store's size, bounded.
     */
    private static final long RESERVE_BYTES_MIN = 1 << 20;

    private static final long RESERVE_BYTES_MAX = 192 << 20;

    /** The calls of {@link #maintain} between two attempts; an idle member makes two a second. */
    private static final int RETRY_CALLS_MIN = 4;

    private static final int RETRY_CALLS_MAX = 1 << 12;

    private final CopyContext context;
    private final ConversionListener listener;

    private @Nullable StoreCopy conversion;
    private boolean required;
    private boolean postponed;
    private int retryCalls = RETRY_CALLS_MIN;
    private int callsUntilRetry;

    public StoreConverter(CopyContext context, ConversionListener listener) {
        this.context = context;
        this.listener = listener;
    }

    /** Starts the conversion, and returns its result if the store is small. */
    public @Nullable DatabaseEngine begin() {
        if (required) {
            return null;
        }
        required = true;
        StoreCopy started = tryStart();
        boolean small = context.store().bytes() <= (long) STEPS_AT_ONCE * context.stepBytes();
        return started != null && small && started.step(Long.MAX_VALUE) ? finish(started) : null;
    }

    private @Nullable StoreCopy tryStart() {
        Store store = context.store();
        if (!context.hasRoomFor(neededBytes())) {
            postpone();
            return null;
        }
        try {
            StorageEngine engine = context.directory().create();
            conversion = new StoreCopy(store.snapshot(), engine, context.cacheBytes());
        } catch (EngineException failure) {
            if (context.hasRoomFor(reserveBytes())) {
                throw failure;
            }
            postpone();
            return null;
        }
        postponed = false;
        context.forwardCommands().accept(conversion);
        listener.started(store.bytes());
        return conversion;
    }

    private long reserveBytes() {
        return Math.clamp(context.store().bytes(), RESERVE_BYTES_MIN, RESERVE_BYTES_MAX);
    }

    private long neededBytes() {
        return context.store().bytes() + 2 * reserveBytes();
    }

    private void postpone() {
        callsUntilRetry = retryCalls;
        if (!postponed) {
            postponed = true;
            listener.postponed(neededBytes(), context.usableBytes().getAsLong());
        }
    }

    /** Does the work that the commands so far have asked for. Call it after each command. */
    public void keepPace() {
        StoreCopy running = conversion;
        while (running != null
                && running.debtBytes() >= context.stepBytes()
                && requireSpace(running)) {
            running.step(context.stepBytes());
        }
    }

    /** Does one step, and returns the result if that was the last one. */
    public @Nullable DatabaseEngine maintain() {
        StoreCopy running = conversion;
        if (running == null) {
            callsUntilRetry = Math.max(0, callsUntilRetry - 1);
            if (required && callsUntilRetry == 0) {
                tryStart();
            }
            return null;
        }
        return requireSpace(running) && running.step(context.stepBytes()) && running.pollFlush()
                ? finish(running)
                : null;
    }

    /** Whether {@link #maintain} has work that does not wait for anything. */
    public boolean hasWork() {
        return conversion != null && !conversion.isWaiting();
    }

    /**
     * A write to an engine waits while the disk is full. The conversion ends before that, which
     * also gives its space back to the log.
     */
    private boolean requireSpace(StoreCopy running) {
        if (!running.engine().isDiskFull() && context.hasRoomFor(reserveBytes())) {
            return true;
        }
        abandon();
        retryCalls = Math.min(RETRY_CALLS_MAX, 2 * retryCalls);
        postpone();
        return false;
    }

    private DatabaseEngine finish(StoreCopy done) {
        DatabaseEngine converted = done.finish(context.store());
        context.forwardCommands().accept(null);
        conversion = null;
        required = false;
        return converted;
    }

    private void abandon() {
        if (conversion != null) {
            context.forwardCommands().accept(null);
            conversion.close();
            conversion = null;
        }
    }

    /** Ends the conversion for good, because a snapshot replaces the store. */
    public void cancel() {
        if (conversion != null) {
            listener.superseded();
        }
        abandon();
        required = false;
    }

    public long queuedBytes() {
        return conversion == null ? 0 : conversion.queuedBytes();
    }
}

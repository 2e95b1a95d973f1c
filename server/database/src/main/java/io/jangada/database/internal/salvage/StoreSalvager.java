package io.jangada.database.internal.salvage;

import io.jangada.database.internal.engine.CopyContext;
import io.jangada.database.internal.engine.DatabaseEngine;
import io.jangada.database.internal.salvage.SalvageAttempt.Source;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.store.Store;
import io.jangada.node.Patcher;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * Decides when to derive a damaged store again from its own intact records. That works if the
 * damage is in compacted history, or in records that others imply. Values that it cannot read come
 * from peers first. Owned by the apply thread.
 */
public final class StoreSalvager implements Patcher {
    /** The commands that may wait for the copy, in bytes, unless the store's cache is larger. */
    private static final long QUEUED_BYTES_MIN = 4 << 20;

    /** The calls of {@link #maintain} without a write after which a postponed attempt restarts. */
    private static final int IDLE_CALLS = 20;

    /** The disk space that is left to the log: the store's size, within these bounds. */
    private static final long RESERVE_BYTES_MIN = 1 << 20;

    private static final long RESERVE_BYTES_MAX = 64 << 20;

    private enum Setback {
        NONE,
        /** Data that the store needs is unreadable. A later compaction may discard it. */
        UNREADABLE,
        /** The disk lacked room, or commands came faster than the copy could follow. */
        POSTPONED
    }

    private final CopyContext context;

    private @Nullable SalvageAttempt attempt;

    /** Runs between two attempts. */
    private @Nullable ValueRepair valueRepair;

    /** Whether all means have failed once, so that further attempts must not delay a snapshot. */
    private boolean exhausted;

    private Setback setback = Setback.NONE;
    private long attemptedCompactRevision;
    private long lastRevision;
    private int idleCalls;

    public StoreSalvager(CopyContext context) {
        this.context = context;
    }

    /** Does one step for a damaged store, and returns its copy after the last. */
    public @Nullable DatabaseEngine maintain() {
        if (valueRepair != null) {
            if (valueRepair.step(context.stepBytes())) {
                exhausted &= !valueRepair.hasPatched();
                Source source = valueRepair.hasPatched() ? Source.KEYS_AND_CHANGES : Source.CHANGES;
                valueRepair = null;
                start(source);
            }
            return null;
        }
        SalvageAttempt running = attempt;
        if (running == null) {
            exhausted = hasFailed();
            if (checkDue()) {
                start(Source.KEYS_AND_CHANGES);
            }
            return null;
        }
        DatabaseEngine copy = step(running, true);
        if (attempt == null
                && setback == Setback.UNREADABLE
                && running.source == Source.KEYS_AND_CHANGES) {
            valueRepair = new ValueRepair(context.store());
        }
        return copy;
    }

    private boolean checkDue() {
        Store store = context.store();
        idleCalls = store.revision() == lastRevision ? Math.min(IDLE_CALLS, idleCalls + 1) : 0;
        lastRevision = store.revision();
        return setback == Setback.NONE
                || store.compactRevision() != attemptedCompactRevision
                || (setback == Setback.POSTPONED && idleCalls == IDLE_CALLS);
    }

    /**
     * Copies the store at once, as it was before the command that has failed; null if it cannot.
     */
    public @Nullable DatabaseEngine salvageNow() {
        cancel();
        for (Source source : Source.values()) {
            start(source);
            while (attempt != null) {
                DatabaseEngine copy = step(attempt, false);
                if (copy != null) {
                    return copy;
                }
            }
        }
        return null;
    }

    private void start(Source source) {
        Store store = context.store();
        if (source == Source.KEYS_AND_CHANGES) {
            attemptedCompactRevision = store.compactRevision();
        }
        idleCalls = 0;
        if (!context.hasRoomFor(store.bytes() + reserveBytes())) {
            setback = Setback.POSTPONED;
            return;
        }
        attempt = new SalvageAttempt(store, source, context.directory(), context.cacheBytes());
        context.forwardCommands().accept(attempt.copy);
    }

    private long reserveBytes() {
        return Math.clamp(context.store().bytes(), RESERVE_BYTES_MIN, RESERVE_BYTES_MAX);
    }

    private @Nullable DatabaseEngine step(SalvageAttempt running, boolean awaitFlush) {
        if (running.copy.engine().isDiskFull() || !context.hasRoomFor(reserveBytes())) {
            abandon(Setback.POSTPONED);
            return null;
        }
        try {
            if (!running.step(context.stepBytes()) || (awaitFlush && !running.copy.pollFlush())) {
                return null;
            }
            DatabaseEngine copy = running.finish(context.store());
            context.forwardCommands().accept(null);
            attempt = null;
            setback = Setback.NONE;
            return copy;
        } catch (EngineException failure) {
            abandon(Setback.UNREADABLE);
            if (!failure.isCorruption()) {
                throw failure;
            }
        } catch (IllegalArgumentException | IllegalStateException inconsistent) {
            abandon(Setback.UNREADABLE); // The readable records do not add up to the store.
        }
        return null;
    }

    /** Call this after each command. The damaged store still serves, so commands are not slowed. */
    public void limitQueue() {
        if (attempt != null
                && attempt.copy.queuedBytes() > Math.max(QUEUED_BYTES_MIN, context.cacheBytes())) {
            abandon(Setback.POSTPONED);
        }
    }

    private void abandon(Setback why) {
        setback = why;
        if (attempt != null) {
            context.forwardCommands().accept(null);
            attempt.close();
            attempt = null;
        }
    }

    /** Forgets the damaged store, because another replaces it. */
    public void cancel() {
        valueRepair = null;
        abandon(Setback.NONE);
    }

    /** Whether an attempt has failed, so that the store should come from another member. */
    public boolean hasFailed() {
        return setback != Setback.NONE;
    }

    /** Whether {@link #maintain} has work that does not wait for anything. */
    public boolean hasWork() {
        return valueRepair != null
                ? valueRepair.request() == null
                : attempt != null && !attempt.copy.isWaiting();
    }

    @Override
    public @Nullable Bytes request() {
        return valueRepair == null ? null : valueRepair.request();
    }

    @Override
    public @Nullable Bytes read(Bytes request) {
        return ValuePatches.read(context.store(), request);
    }

    @Override
    public void apply(Bytes patch) {

        // On a full disk the write would wait, and linearizable reads with it.
        if (valueRepair != null && !context.store().engine().isDiskFull()) {
            valueRepair.apply(patch);
        }
    }

    @Override
    public boolean isWorking() {
        return !exhausted && (attempt != null || hasWork());
    }
}

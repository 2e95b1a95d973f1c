package io.jangada.database.internal.salvage;

import io.jangada.database.internal.codec.DecodedCommand;
import io.jangada.database.internal.engine.DatabaseEngine;
import io.jangada.database.internal.salvage.StoreCopy.Tables;
import io.jangada.kv.engine.EngineDirectory;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.store.Store;
import io.jangada.node.Patcher;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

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

    private final Supplier<Store> current;
    private final EngineDirectory directory;
    private final long cacheBytes;
    private final LongSupplier usableBytes;
    private final int stepBytes;

    private @Nullable StoreCopy attempt;

    /** Runs between two attempts. */
    private @Nullable ValueRepair valueRepair;

    /** Whether all means have failed once, so that further attempts must not delay a snapshot. */
    private boolean exhausted;

    private Setback setback = Setback.NONE;
    private long attemptedCompactRevision;
    private long lastRevision;
    private int idleCalls;

    public StoreSalvager(
            Supplier<Store> current,
            EngineDirectory directory,
            long cacheBytes,
            LongSupplier usableBytes,
            int stepBytes) {
        this.current = current;
        this.directory = directory;
        this.cacheBytes = cacheBytes;
        this.usableBytes = usableBytes;
        this.stepBytes = stepBytes;
    }

    /** Does one step for a damaged store, and returns its copy after the last. */
    public @Nullable DatabaseEngine maintain() {
        if (valueRepair != null) {
            if (valueRepair.step(stepBytes)) {
                exhausted &= !valueRepair.hasPatched();
                Tables tables = valueRepair.hasPatched() ? Tables.KEYS_AND_CHANGES : Tables.CHANGES;
                valueRepair = null;
                start(tables);
            }
            return null;
        }
        StoreCopy running = attempt;
        if (running == null) {
            exhausted = hasFailed();
            if (checkDue()) {
                start(Tables.KEYS_AND_CHANGES);
            }
            return null;
        }
        DatabaseEngine copy = step(running, true);
        if (attempt == null
                && setback == Setback.UNREADABLE
                && running.tables == Tables.KEYS_AND_CHANGES) {
            valueRepair = new ValueRepair(current.get());
        }
        return copy;
    }

    private boolean checkDue() {
        Store store = current.get();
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
        for (Tables tables : Tables.values()) {
            start(tables);
            while (attempt != null) {
                DatabaseEngine copy = step(attempt, false);
                if (copy != null) {
                    return copy;
                }
            }
        }
        return null;
    }

    private void start(Tables tables) {
        Store store = current.get();
        if (tables == Tables.KEYS_AND_CHANGES) {
            attemptedCompactRevision = store.compactRevision();
        }
        idleCalls = 0;
        if (usableBytes.getAsLong() < store.bytes() + reserveBytes()) {
            setback = Setback.POSTPONED;
            return;
        }
        attempt = new StoreCopy(store, tables, directory, cacheBytes);
    }

    private long reserveBytes() {
        return Math.clamp(current.get().bytes(), RESERVE_BYTES_MIN, RESERVE_BYTES_MAX);
    }

    private @Nullable DatabaseEngine step(StoreCopy running, boolean awaitFlush) {
        if (running.engine.isDiskFull() || usableBytes.getAsLong() < reserveBytes()) {
            abandon(Setback.POSTPONED);
            return null;
        }
        try {
            if (!running.step(stepBytes) || (awaitFlush && !running.pollFlush())) {
                return null;
            }
            DatabaseEngine copy = running.finish(current.get());
            attempt = null;
            setback = Setback.NONE;
            return copy;
        } catch (EngineException failure) {
            abandon(Setback.UNREADABLE);
            failure.throwUnlessCorruption();
        } catch (IllegalArgumentException | IllegalStateException inconsistent) {
            abandon(Setback.UNREADABLE); // The readable records do not add up to the store.
        }
        return null;
    }

    /**
     * Call this before each command. The damaged store still serves, so commands are not slowed.
     */
    public void enqueue(DecodedCommand command) {
        if (attempt != null && attempt.enqueue(command) > Math.max(QUEUED_BYTES_MIN, cacheBytes)) {
            abandon(Setback.POSTPONED);
        }
    }

    private void abandon(Setback why) {
        setback = why;
        if (attempt != null) {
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
                : attempt != null && !attempt.isWaiting();
    }

    @Override
    public @Nullable Bytes request() {
        return valueRepair == null ? null : valueRepair.request();
    }

    @Override
    public @Nullable Bytes read(Bytes request) {
        return ValueRepair.patchFor(current.get(), request);
    }

    @Override
    public void apply(Bytes patch) {

        // On a full disk the write would wait, and linearizable reads with it.
        if (valueRepair != null && !current.get().engine().isDiskFull()) {
            valueRepair.apply(patch);
        }
    }

    @Override
    public boolean isWorking() {
        return !exhausted && (attempt != null || hasWork());
    }
}

package io.jangada.database.lock;

import io.jangada.database.Commands;
import io.jangada.kv.Compare;
import io.jangada.kv.KeyRange;
import io.jangada.kv.Result;
import io.jangada.kv.Txn;
import io.jangada.raft.Bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds a member's own {@link LockProtocol.Write}s in the log that it applies. A write whose
 * proposal has timed out may still be applied, and only its result lets the call withdraw the key.
 * Each write is tagged with a unique number, in a compare that is always true. Thread-safe.
 */
public final class PendingClaims {
    /** Tags start here, above every revision. */
    private static final long TAG_MIN = 1L << 62;

    /** The heap of all ended calls whose writes are still looked for. */
    private static final int LATE_BYTES_MAX = 8 << 20;

    private final Map<Long, CompletableFuture<Result.TxnResult>> pending =
            new ConcurrentHashMap<>();
    private final AtomicLong nextTag;
    private final Semaphore lateBytes = new Semaphore(LATE_BYTES_MAX);

    /** The completions that wait for the end of the batch. Owned by the apply thread. */
    private final List<Runnable> inBatch = new ArrayList<>();

    /**
     * A write that is looked for.
     *
     * @param txn what to propose
     * @param applied completes on the apply thread, with a result that may lack its keys; cancel it
     *     to stop looking
     */
    public record Claim(Txn txn, CompletableFuture<Result.TxnResult> applied) {}

    /**
     * @param random keeps the tags apart from those of other members and earlier processes
     */
    public PendingClaims(long random) {
        nextTag = new AtomicLong(TAG_MIN + (random >>> 3));
    }

    /** Starts to look for {@code write}, which must not have been proposed yet. */
    public Claim track(LockProtocol.Write write) {
        long tag = nextTag.getAndIncrement();
        Txn txn = write.txn();
        Compare condition = txn.compares().getFirst();
        KeyRange key = condition.keyRange();
        Compare tagged = Compare.of(key, Compare.Target.MOD, Compare.Relation.LESS, tag);
        CompletableFuture<Result.TxnResult> applied = new CompletableFuture<>();
        pending.put(tag, applied);
        var _ = applied.whenComplete((result, cancelled) -> pending.remove(tag));
        return new Claim(
                new Txn(List.of(condition, tagged), txn.success(), txn.failure()), applied);
    }

    /** Goes on looking after the proposal has timed out, if there is room for its call's heap. */
    public void keepIfRoom(Claim claim, long callBytes) {
        int bytes = (int) Math.min(callBytes, Integer.MAX_VALUE);
        if (lateBytes.tryAcquire(bytes)) {
            var _ = claim.applied.whenComplete((result, gone) -> lateBytes.release(bytes));
        } else {
            claim.applied.cancel(false);
        }
    }

    /** Called on the apply thread after each command of the database. */
    public void onApplied(Bytes entry, Result result) {
        if (pending.isEmpty() || !(result instanceof Result.TxnResult outcome)) {
            return;
        }
        List<Compare> compares = Commands.comparesOf(entry);
        var applied = compares.size() == 2 ? pending.get(compares.getLast().number()) : null;
        if (applied != null) {
            var summary = new Result.TxnResult(outcome.revision(), outcome.succeeded(), List.of());
            inBatch.add(() -> applied.complete(summary));
        }
    }

    /** Called on the apply thread once the store shows the commands that were applied. */
    public void onBatchApplied() {
        inBatch.forEach(Runnable::run);
        inBatch.clear();
    }
}

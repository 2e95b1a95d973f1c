package io.jangada.node.internal.queue;

import io.jangada.node.Reason;
import io.jangada.node.internal.budget.MemoryShare;
import io.jangada.node.internal.timing.ProposalPhases;
import io.jangada.raft.internal.check.Check;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * This member's proposals from submission to completion, bounded by count and by bytes.
 *
 * <p>Three kinds of threads meet here: callers add proposals, the driver takes new ones and expires
 * old ones, and the applier completes them. One lock, held briefly, is cheaper than the queues that
 * would avoid it. Callers are answered outside the lock.
 */
public final class PendingProposals<R> {
    /** The heap that a proposal takes beside its command: itself and its completion. */
    private static final int OVERHEAD_BYTES = 256;

    private static final int SHARED_SLOTS_MIN = 16;

    /** Grows to twice as many slots as proposals, so that a free slot is always near. */
    private @Nullable PendingProposal<R>[] slots;

    private final int slotsMin;
    private final MemoryShare account;

    /** Whether a proposal was added since the last {@link #shrinkIfEmpty}. */
    private boolean offered;

    private final long bytesMax;

    /** The completed commands that {@code byAge} may keep beyond as many as are pending. */
    private final long slackBytes;

    private ArrayDeque<PendingProposal<R>> byAge = new ArrayDeque<>();
    private final ArrayList<PendingProposal<R>> newProposals = new ArrayList<>();

    /**
     * Applied proposals whose results wait for the end of their batch. The state machine may block
     * before that, so their deadlines still count.
     */
    private final ArrayList<PendingProposal<R>> undelivered = new ArrayList<>();

    /** The number of new proposals that the driver will collect without being woken. */
    private int wakeThreshold;

    private long lastSequence;

    /** The highest applied sequence number. Written under the lock, like the next field. */
    private volatile long appliedSequence;

    private volatile long completedSingles;

    /** No proposal with a lower sequence number is pending. */
    private long lowestPendingSequence = 1;

    /**
     * A restored snapshot covers the sequence numbers up to this one, so their outcomes are
     * unknown.
     */
    private long restoredSequence;

    /** Written under the lock and read without it, because the driver checks it in every turn. */
    private volatile boolean overtaken;

    private volatile boolean hadPhaseListener;

    private int count;
    private long bytes;

    /** The current limit on pending proposals, at most {@code countMax}. */
    private int limit;

    /** The number of this member's proposals that were applied since the start. */
    private long completedCount;

    /** The bytes of all commands in {@code byAge}, including completed ones. */
    private long byAgeBytes;

    private long failedCount;
    private boolean stopped;

    public PendingProposals(int countMax, long bytesMax, MemoryShare account) {
        this.account = account;
        this.slotsMin =
                account.isShared() ? Math.min(SHARED_SLOTS_MIN, 2 * countMax) : 2 * countMax;
        this.slots = newSlots(slotsMin);
        this.limit = countMax;
        this.bytesMax = bytesMax;
        this.slackBytes = account.isShared() ? 0 : 2 * bytesMax;
    }

    /**
     * Adds as many of the unanswered proposals as fit, and fails the others. Returns whether more
     * new proposals are now queued than the driver will collect by itself.
     */
    public boolean offerAll(List<PendingProposal<R>> batch) {
        List<PendingProposal<R>> rejected = null;
        Reason why;
        boolean wakesDriver;
        synchronized (this) {
            int countBefore = count;
            for (int i = 0; i < batch.size(); i++) {
                PendingProposal<R> pending = batch.get(i);
                pending.isSingle = batch.size() == 1;
                if (!pending.isAnswered() && !tryAdd(pending)) {
                    rejected = rejected == null ? new ArrayList<>() : rejected;
                    rejected.add(pending);
                }
            }
            why = stopped ? Reason.STOPPED : Reason.BUSY;
            wakesDriver = count > countBefore && newProposals.size() > wakeThreshold;
        }
        if (rejected != null) {
            fail(rejected, why);
        }
        return wakesDriver;
    }

    /** A command of any size fits if nothing is pending. */
    private boolean tryAdd(PendingProposal<R> pending) {
        if (stopped) {
            return false;
        }
        int size = pending.command.size();
        if (count >= limit
                || (count > 0 && bytes + size > bytesMax)
                || !account.hasRoomFor((long) size + OVERHEAD_BYTES)) {
            failedCount++;
            return false;
        }
        if (2 * count >= slots.length) {
            growSlots();
        }
        assignSequence(pending);
        pending.completedBefore = completedCount;
        account.charge((long) size + OVERHEAD_BYTES);
        offered = true;
        if (pending.phases != null) {
            hadPhaseListener = true;
        }
        count++;
        bytes += size;
        newProposals.add(pending);
        byAge.add(pending);
        byAgeBytes += size;
        if (byAge.size() > slots.length || byAgeBytes > slackBytes + 2 * bytes) {
            purgeCompleted();
        }
        return true;
    }

    @SuppressWarnings({"unchecked", "rawtypes"})
    private static <R> @Nullable PendingProposal<R>[] newSlots(int length) {
        return new PendingProposal[length];
    }

    private void growSlots() {
        @Nullable PendingProposal<R>[] old = slots;
        slots = newSlots(2 * old.length);
        for (PendingProposal<R> pending : old) {
            if (pending != null) {
                slots[slot(pending.sequence)] = pending;
            }
        }
    }

    /** One of many members frees what a burst has left behind. */
    private void shrinkIfEmpty() {
        if (offered && byAge.isEmpty() && account.isShared()) {
            offered = false;
            slots = newSlots(slotsMin);
            byAge = new ArrayDeque<>();
            newProposals.trimToSize();
            undelivered.trimToSize();
        }
    }

    private void assignSequence(PendingProposal<R> pending) {
        do {
            lastSequence++;
        } while (slots[slot(lastSequence)] != null);
        pending.sequence = lastSequence;
        slots[slot(lastSequence)] = pending;
    }

    /**
     * Keeps completed proposals from piling up in memory behind an old pending one. The scan runs
     * only after they have grown to the size of the limits, so its amortized cost is constant.
     */
    private void purgeCompleted() {
        byAge.removeIf(pending -> pending.done);
        byAgeBytes = bytes;
    }

    /** Lets this many new proposals queue without waking the driver, until it next takes them. */
    public synchronized void setWakeThreshold(int proposals) {
        wakeThreshold = proposals;
    }

    /** Moves the proposals added since the last call to {@code target}, in sequence order. */
    public synchronized void drainNewTo(Collection<PendingProposal<R>> target) {
        wakeThreshold = 0;
        for (int i = 0; i < newProposals.size(); i++) {
            target.add(newProposals.get(i));
        }
        newProposals.clear();
    }

    /**
     * Whether a pending proposal has a lower sequence number than an applied one. Such a proposal
     * was not applied, and never will be under its current number.
     */
    public boolean isAnyOvertaken() {
        return overtaken;
    }

    /**
     * @param pending the proposals to send, in sequence order
     * @param unknown the proposals that have ended with an unknown outcome
     */
    public record UnsentProposals<R>(
            List<PendingProposal<R>> pending, List<PendingProposal<R>> unknown) {}

    /**
     * Returns all unsent proposals, plus the given number of the newest sent ones.
     *
     * <p>An overtaken proposal gets a new sequence number. It is still applied at most once,
     * because deduplication drops every copy with the old number. The exception is a sent proposal
     * that a restored snapshot may contain: it ends here with an unknown outcome and is never
     * resent.
     */
    public synchronized UnsentProposals<R> takeUnsent(int resendCount) {
        List<PendingProposal<R>> all = new ArrayList<>();
        List<PendingProposal<R>> unknown = new ArrayList<>();
        for (PendingProposal<R> pending : slots) {
            if (pending != null) {
                boolean inSnapshot = pending.sequence <= restoredSequence && pending.everSent;
                (inSnapshot ? unknown : all).add(pending);
            }
        }
        unknown.forEach(this::markDone);
        all.sort(Comparator.comparingLong(pending -> pending.sequence));
        for (PendingProposal<R> pending : all) {
            if (pending.sequence < appliedSequence) {
                slots[slot(pending.sequence)] = null;
                assignSequence(pending);
                pending.sentToLeader = false;
            }
        }
        all.sort(Comparator.comparingLong(pending -> pending.sequence));
        markForResend(all, resendCount);
        overtaken = false;
        wakeThreshold = 0;
        newProposals.clear();
        all.removeIf(pending -> pending.sentToLeader);
        return new UnsentProposals<>(all, unknown);
    }

    private void markForResend(List<PendingProposal<R>> all, int resendCount) {
        all.reversed().stream()
                .filter(pending -> pending.sentToLeader)
                .limit(resendCount)
                .forEach(pending -> pending.sentToLeader = false);
    }

    /**
     * Records that a received snapshot contains the effects, but not the results, of this boot's
     * proposals up to {@code sequence} (0 for none).
     */
    public synchronized void onSnapshotRestored(long sequence) {
        if (sequence > 0) {
            restoredSequence = Math.max(restoredSequence, sequence);
            appliedSequence = Math.max(appliedSequence, sequence);
            overtaken = true;
        }
    }

    /**
     * Records that {@code sequence} was applied. Removes and returns its proposal, or null if that
     * has already ended.
     */
    public synchronized @Nullable PendingProposal<R> onApplied(long sequence) {
        PendingProposal<R> pending = find(sequence);
        if (pending != null) {
            markDone(pending);
            completedCount++;
            if (pending.isSingle) {
                completedSingles = completedSingles() + 1;
            }
            undelivered.add(pending);
            dropIfOldest(pending);
        }
        appliedSequence = Math.max(appliedSequence, sequence);
        while (lowestPendingSequence <= appliedSequence && find(lowestPendingSequence) == null) {
            lowestPendingSequence++;
        }
        overtaken |= lowestPendingSequence < appliedSequence;
        return pending;
    }

    /** Proposals complete in order, so that none of them has to stay in memory until a tick. */
    @SuppressWarnings("ReferenceEquality")
    private void dropIfOldest(PendingProposal<R> done) {
        if (byAge.peek() == done) {
            byAge.remove();
            byAgeBytes -= done.command.size();
        }
    }

    /** Records that the callers of all applied proposals have their results. */
    public synchronized void onDelivered() {
        undelivered.clear();
    }

    /** Fails the applied proposals that still lack their result, if their deadline has passed. */
    public void failUndelivered(long now, Reason why) {
        List<PendingProposal<R>> late = new ArrayList<>();
        synchronized (this) {
            undelivered.removeIf(pending -> pending.deadline <= now && late.add(pending));
        }
        fail(late, why);
    }

    synchronized boolean hasUnanswered() {
        return count > 0 || !undelivered.isEmpty();
    }

    /** Answers the callers whose deadline has passed, and leaves their proposals pending. */
    void abandon(long now, Reason why) {
        List<PendingProposal<R>> late;
        synchronized (this) {
            late =
                    byAge.stream()
                            .filter(pending -> !pending.done && pending.deadline <= now)
                            .toList();
        }
        fail(late, why);
        failUndelivered(now, why);
    }

    private void fail(List<PendingProposal<R>> failed, Reason why) {
        for (PendingProposal<R> pending : failed) {
            pending.fail(why);
        }
    }

    /** Whether any proposal so far had a listener for its phases. */
    public boolean hasHadPhaseListener() {
        return hadPhaseListener;
    }

    /** Returns null if the proposal has ended or has no listener. */
    public synchronized @Nullable ProposalPhases phasesOf(long sequence) {
        PendingProposal<R> pending = find(sequence);
        return pending == null ? null : pending.phases;
    }

    private @Nullable PendingProposal<R> find(long sequence) {
        PendingProposal<R> pending = slots[slot(sequence)];
        return pending != null && pending.sequence == sequence ? pending : null;
    }

    /** The highest sequence number of this boot that this member has applied, or 0. */
    public long appliedSequence() {
        return appliedSequence;
    }

    /**
     * Removes and returns the proposal with this sequence number, or null if it has already ended.
     */
    public synchronized @Nullable PendingProposal<R> remove(long sequence) {
        PendingProposal<R> pending = find(sequence);
        if (pending != null) {
            markDone(pending);
        }
        return pending;
    }

    /**
     * Removes and returns the proposals whose deadline has passed, and the oldest others while the
     * host needs their memory.
     */
    public synchronized List<PendingProposal<R>> expire(long now) {
        List<PendingProposal<R>> expired = new ArrayList<>();
        undelivered.forEach(pending -> tryRenew(pending, now));
        while (true) {
            PendingProposal<R> oldest = byAge.peek();
            if (oldest == null
                    || (!oldest.done && oldest.deadline > now && !account.mustRelease())) {
                failedCount += expired.size();
                shrinkIfEmpty();
                return expired;
            }
            byAge.remove();
            if (!oldest.done && !account.mustRelease() && tryRenew(oldest, now)) {
                byAge.add(oldest);
                continue;
            }
            byAgeBytes -= oldest.command.size();
            if (!oldest.done) {
                markDone(oldest);
                expired.add(oldest);
            }
        }
    }

    private boolean tryRenew(PendingProposal<R> pending, long now) {
        boolean renews =
                pending.renewalNanos > 0
                        && pending.deadline <= now
                        && pending.completedBefore != completedCount;
        if (renews) {
            pending.deadline = now + pending.renewalNanos;
            pending.completedBefore = completedCount;
        }
        return renews;
    }

    /** Removes and returns all pending proposals, and rejects new ones from now on. */
    public synchronized List<PendingProposal<R>> stop() {
        stopped = true;
        List<PendingProposal<R>> rest = byAge.stream().filter(pending -> !pending.done).toList();
        rest.forEach(this::markDone);
        byAge.clear();
        byAgeBytes = 0;
        newProposals.clear();
        return rest;
    }

    /** Recomputes the limit on pending proposals. */
    public synchronized void updateLimit(long now, AdaptiveProposalLimit adaptiveLimit) {
        limit = adaptiveLimit.update(now, completedCount, count, bytes);
    }

    /** Whether a limit is reached, so that even the smallest proposal would be rejected. */
    public synchronized boolean isBusy() {
        return count >= limit || bytes >= bytesMax || !account.hasRoomFor(OVERHEAD_BYTES);
    }

    /** The number of applied proposals that were submitted one by one. */
    public long completedSingles() {
        return completedSingles;
    }

    public synchronized int pending() {
        return count;
    }

    /** The total size of the pending commands. */
    public synchronized long bytes() {
        return bytes;
    }

    /** The number of proposals in memory, including completed ones that are not purged yet. */
    synchronized int retainedCount() {
        return byAge.size();
    }

    /** The number of proposals that were rejected as busy or expired since the start. */
    public synchronized long failedCount() {
        return failedCount;
    }

    private void markDone(PendingProposal<R> pending) {
        Check.that(!pending.done, "a proposal was completed twice");
        pending.done = true;
        slots[slot(pending.sequence)] = null;
        count--;
        account.release((long) pending.command.size() + OVERHEAD_BYTES);
        bytes -= pending.command.size();
    }

    private int slot(long sequence) {
        return (int) sequence & (slots.length - 1);
    }
}

package io.jangada.node.internal.apply;

import io.jangada.node.Clock;
import io.jangada.node.ClusterVersion;
import io.jangada.node.DurableStateMachine;
import io.jangada.node.DurableStateMachine.Position;
import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.Outcome;
import io.jangada.node.Part;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.SessionOutcome;
import io.jangada.node.StateMachine;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.node.internal.queue.DriverInbox.SnapshotFailed.Step;
import io.jangada.node.internal.queue.PendingProposals;
import io.jangada.node.internal.queue.PendingReads;
import io.jangada.node.internal.queue.SnapshotChunkQueue;
import io.jangada.node.internal.session.MissingCodecException;
import io.jangada.node.internal.session.SessionApplier;
import io.jangada.node.internal.session.SessionReply;
import io.jangada.node.internal.wire.Fragment;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.internal.wire.ProposalId;
import io.jangada.node.internal.wire.SessionCommand;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Check;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.LongUnaryOperator;

/**
 * Applies committed entries to the state machine, in order and exactly once, on the apply thread.
 * It completes this member's proposals (matched by proposal id) and reads (matched by read index),
 * always after the state machine has published the batch that they belong to. Between two batches
 * it takes snapshots, and it restores a snapshot when one replaces log entries.
 *
 * <p>The driver fills the work queue and bounds its size in bytes. A turn, and with it a batch,
 * ends at a time limit, so that a backlog does not hold back the results of entries that are
 * applied.
 */
public final class Applier<R> implements Part {

    /** An item of the work queue. Items are processed in order. */
    private sealed interface Work {}

    /** {@code terms} gives the term at an index, but only for a durable state machine. */
    private record EntryBatch(long first, List<Payload> payloads, LongUnaryOperator terms)
            implements Work {}

    private record Rebase(Snapshot checkpoint) implements Work {}

    /** {@code bytesBefore} is the value of {@link #queuedBytes} when it was queued. */
    private record Restore(SnapshotChunkQueue chunks, long bytesBefore) implements Work {}

    private record WaitingRead(long readIndex, PendingReads.ReadBatch batch) {}

    /**
     * An applied proposal of this member.
     *
     * @param result what the state machine returned for it, if anything
     * @param deliver answers the caller; false if the caller already has an answer
     */
    private record Completion<R>(
            PendingProposals.PendingProposal<R> pending,
            @Nullable R result,
            BooleanSupplier deliver) {}

    /** What the apply thread is doing, for the message when the state machine throws. */
    private enum Activity {
        APPLYING("applying index"),
        PUBLISHING("publishing the entries up to index"),
        LOADING("loading the snapshot at index"),
        SNAPSHOTTING("taking a snapshot at index"),
        MAINTAINING("background work after index");

        private final String text;

        Activity(String text) {
            this.text = text;
        }
    }

    private final StateMachine<R> machine;

    /** Both are null unless the state machine is durable. The first is then {@link #machine}. */
    private final @Nullable DurableMachineAdapter<R> durable;

    private final @Nullable Checkpointer checkpointer;
    private final PendingProposals<R> proposals;
    private final PendingReads reads;
    private final ServerId self;
    private final long boot;
    private final DriverInbox inbox;
    private final Runnable wake;
    private final Clock clock;
    private final long turnNanosMax;
    private final NodeState state;
    private final SessionApplier<R> sessions;
    private DeduplicationTable deduplication = new DeduplicationTable();
    private FragmentAssembler fragments = new FragmentAssembler();

    /** The newest fragment of this member's incomplete command after the last batch, or null. */
    private volatile @Nullable Fragment ownFragment;

    private final PriorityQueue<WaitingRead> waitingReads =
            new PriorityQueue<>(Comparator.comparingLong(WaitingRead::readIndex));
    private ArrayList<Work> incomingWork = new ArrayList<>();
    private final ArrayDeque<Work> queue = new ArrayDeque<>();
    private ArrayList<WaitingRead> incomingReads = new ArrayList<>();

    /** The restorer of the snapshot that is being restored, or null. */
    private @Nullable Loader restorer;

    /**
     * The restores that are queued or running. The driver counts them up, so none can start while
     * it completes a direct read.
     */
    private final AtomicInteger pendingRestores = new AtomicInteger();

    /** Set by the driver, cleared by the apply thread. */
    private volatile boolean snapshotRequested;

    /** Set by the driver while it retries a failed snapshot at its own pace. */
    private volatile boolean snapshotPointsSuspended;

    private final SnapshotGuard snapshotGuard;
    private final BackupRequests backups;
    private final SnapshotTrigger snapshotTrigger;
    private volatile long lastApplied;
    private volatile long lingerNanos;
    private volatile long snapshotBytes;
    private volatile boolean stopped;

    /** True once the state machine has thrown. The driver is notified and stops the member. */
    private volatile boolean failed;

    private volatile @Nullable Throwable applyFailure;
    private volatile long failedIndex;
    private Activity activity = Activity.APPLYING;
    private long activityIndex;
    private long turnStartNanos;

    /**
     * The last turn ran out of time. Its work is finished before the state machine's maintenance,
     * which would slow it down, and before new work, which would starve the maintenance.
     */
    private boolean cutShort;

    private long duplicates;

    private final MachineDamage damage;
    private final PatchMailbox patches;

    /** The payload bytes ever queued, which the driver owns, and those reported as done. */
    private long queuedBytes;

    private long reportedBytes;

    /** Whether the current batch has an entry other than a whole command of the application. */
    private boolean batchConcernsDriver;

    public Applier(
            StateMachine<R> machine,
            PendingProposals<R> proposals,
            PendingReads reads,
            ServerId self,
            long boot,
            DriverInbox inbox,
            SnapshotTrigger snapshotTrigger,
            SnapshotGuard snapshotGuard,
            NodeState state,
            Clock clock,
            long turnNanosMax,
            Runnable wake) {
        this.state = state;
        this.machine = machine;
        if (machine instanceof DurableMachineAdapter<R> adapter) {
            this.durable = adapter;
            this.checkpointer =
                    new Checkpointer(adapter, snapshotGuard, inbox, wake, this::withOwnState);
            this.sessions =
                    new SessionApplier<>(
                            adapter.machine(), state.sessions(), adapter.savedResults());
        } else {
            this.durable = null;
            this.checkpointer = null;
            this.sessions = new SessionApplier<>(machine, state.sessions());
        }
        this.damage = new MachineDamage(durable == null ? null : durable.machine());
        this.patches = new PatchMailbox(durable == null ? null : durable.machine(), inbox, wake);
        this.proposals = proposals;
        this.reads = reads;
        this.self = self;
        this.boot = boot;
        this.inbox = inbox;
        this.snapshotTrigger = snapshotTrigger;
        this.snapshotGuard = snapshotGuard;
        this.backups = new BackupRequests(machine, snapshotGuard, clock, wake);
        this.clock = clock;
        this.turnNanosMax = turnNanosMax;
        this.wake = wake;
    }

    /** Queues committed payloads, the first of which has index {@code first}. Driver thread. */
    public void apply(long first, List<Payload> payloads, LongUnaryOperator termAt) {
        long[] terms = new long[durable == null ? 0 : payloads.size()];
        Arrays.setAll(terms, offset -> termAt.applyAsLong(first + offset));
        for (Payload payload : payloads) {
            queuedBytes += payload.size();
        }
        enqueue(new EntryBatch(first, payloads, index -> terms[(int) (index - first)]));
    }

    /** Queues the capture of a checkpoint that replaces a sole member's log. Driver thread. */
    public void rebase(Snapshot checkpoint) {
        enqueue(new Rebase(checkpoint));
    }

    /** Null unless the state machine is durable. */
    public @Nullable DurableMachineAdapter<R> durable() {
        return durable;
    }

    /** See {@link DurableStateMachine#isDiskFull}. Any thread. */
    public boolean isDiskFull() {
        return durable != null && durable.machine().isDiskFull();
    }

    /** Null unless the state machine is durable. */
    public @Nullable Checkpointer checkpointer() {
        return checkpointer;
    }

    /** Queues a restore from the snapshot that the given queue delivers. Driver thread. */
    public void restore(SnapshotChunkQueue chunks) {
        pendingRestores.incrementAndGet();
        enqueue(new Restore(chunks, queuedBytes));
    }

    /** Whether a restore is queued or running. Any thread. */
    public boolean hasPendingRestore() {
        return pendingRestores.get() > 0;
    }

    public MachineDamage damage() {
        return damage;
    }

    public PatchMailbox patches() {
        return patches;
    }

    public void wake() {
        wake.run();
    }

    private void enqueue(Work work) {
        synchronized (this) {
            incomingWork.add(work);
        }
        wake.run();
    }

    /**
     * Requests a snapshot of the whole replicated state, which is reported to the driver's inbox.
     * Driver thread.
     */
    public void requestSnapshot() {
        snapshotRequested = true;
        wake.run();
    }

    /** Sets whether to skip the snapshots that the {@link SnapshotTrigger} asks for. */
    public void suspendSnapshotPoints(boolean suspended) {
        snapshotPointsSuspended = suspended;
    }

    public BackupRequests backups() {
        return backups;
    }

    /** Completes {@code batch} as soon as {@code readIndex} is applied. Driver thread. */
    public void read(long readIndex, PendingReads.ReadBatch batch) {
        boolean direct = batch.direct && pendingRestores.get() == 0 && !damage.isHalted();
        long published = lastApplied;
        if (direct && readIndex <= published && !failed && coversStoredState(published)) {
            reads.complete(batch, new ReadOutcome.Ready(published));
            return;
        }
        synchronized (this) {
            incomingReads.add(new WaitingRead(readIndex, batch));
        }
        wake.run();
    }

    /** A read before the end of the replay reveals a mismatch, which the apply thread reports. */
    private boolean coversStoredState(long index) {
        return durable == null || index >= durable.stored().index();
    }

    public NodeState state() {
        return state;
    }

    public SessionApplier<R> sessions() {
        return sessions;
    }

    public long lastApplied() {
        return lastApplied;
    }

    /**
     * Whether the state machine holds the published state of {@link #lastApplied}. Apply thread
     * only, between two turns.
     */
    boolean isStateReadable() {
        return isStateWhole() && !failed && !stopped && !isReplaying();
    }

    /** Whether the state is that between two batches. */
    private boolean isStateWhole() {
        return restorer == null && !damage.isHalted();
    }

    private boolean isReplaying() {
        return durable != null && durable.isReplaying();
    }

    /**
     * Starts a flush of a durable machine after the last turn. Returns a test for its completion,
     * or null if there is nothing to flush or no room for it.
     */
    public @Nullable BooleanSupplier flushMachine() {
        if (durable == null || failed || !isStateWhole() || !durable.machine().isDurable()) {
            return null;
        }
        if (isDiskFull()) {
            return null;
        }
        DurableStateMachine<R> target = durable.machine();
        boolean unused = durable.commitIfNewlyDurable();
        target.flush();
        return () -> target.durableIndex() >= lastApplied;
    }

    @Override
    public long patience(long usualNanos) {
        return checkpointer == null ? usualNanos : checkpointer.patience(usualNanos);
    }

    /** The value of {@link StateMachine#linger} after the last batch. */
    public long lingerNanos() {
        return lingerNanos;
    }

    /** The value of {@link StateMachine#snapshotBytes} after the last batch, plus the sessions. */
    public long snapshotBytes() {
        return snapshotBytes;
    }

    /** The number of boots in the deduplication table. Apply thread only. */
    public int trackedBoots() {
        return deduplication.size();
    }

    /** The number of forwarded commands that were dropped as duplicates or as out of order. */
    public synchronized long duplicates() {
        return duplicates;
    }

    private synchronized void countDuplicate() {
        duplicates++;
    }

    @Override
    public boolean turn() {
        synchronized (this) {
            if (stopped || failed) {
                return false;
            }
            if (!cutShort) {
                queue.addAll(incomingWork);
                incomingWork.clear();
            }
            waitingReads.addAll(incomingReads);
            incomingReads.clear();
        }
        boolean worked = cutShort; // the incoming work needs another turn
        cutShort = false;
        turnStartNanos = clock.now();
        try {
            while (!cutShort && step()) {
                worked = true;
                cutShort = isTurnOver() && !queue.isEmpty();
            }
            if (damage.isHalted()) {
                backups.serve(lastApplied, true);
                return (restorer == null && patches.respond()) || worked;
            }
            if (restorer == null) {
                takeRequestedSnapshots();
            }
            completeReads();
            if (restorer == null && !stopped && !cutShort) {
                setActivity(Activity.MAINTAINING, lastApplied);
                worked |= machine.maintain();
                worked |= patches.respond();
                worked |= patches.advance();
                damage.poll();
                worked |= takeCheckpoints();
            }
        } catch (RuntimeException | VirtualMachineError thrown) {
            if (activity != Activity.LOADING && damage.tryHalt(thrown)) {
                cutShort = false;
                return true;
            }
            failed = true;
            recordFailure(thrown);
            String what = activity.text + " " + activityIndex + " failed: " + describe(thrown);
            inbox.report(new DriverInbox.FatalError(what, thrown));
            return false;
        } catch (Error thrown) {
            recordFailure(thrown); // The thread's handler reports it.
            throw thrown;
        }
        return worked;
    }

    private boolean isTurnOver() {
        return clock.now() - turnStartNanos >= turnNanosMax;
    }

    private void recordFailure(Throwable thrown) {
        if (activity == Activity.APPLYING && !isLibraryRefusal(thrown)) {
            failedIndex = activityIndex;
            applyFailure = thrown;
        }
    }

    /** The index of the entry whose application threw {@code cause}, or else 0. Any thread. */
    public long failedIndex(Throwable cause) {
        return cause.equals(applyFailure) ? failedIndex : 0;
    }

    private static boolean isLibraryRefusal(Throwable thrown) {
        return thrown instanceof UnsupportedVersionException
                || thrown instanceof MissingCodecException
                || thrown instanceof MachineMismatchException;
    }

    private void setActivity(Activity next, long index) {
        activity = next;
        activityIndex = index;
    }

    private static String describe(Throwable thrown) {
        if (isLibraryRefusal(thrown)) {
            return String.valueOf(thrown.getMessage());
        }
        return thrown instanceof OutOfMemoryError ? "out of memory" : thrown.toString();
    }

    /** Processes one batch of entries or one snapshot chunk. Returns false if there is no work. */
    private boolean step() {
        return switch (queue.peek()) {
            case null -> false;
            case EntryBatch ignored when damage.isHalted() -> discardIfSuperseded();
            case EntryBatch ignored -> {
                applyBatch();
                yield !stopped;
            }
            case Restore(SnapshotChunkQueue chunks, long bytesBefore) ->
                    restoreNextChunk(chunks, bytesBefore);
            case Rebase ignored when damage.isHalted() -> false;
            case Rebase(Snapshot checkpoint) -> {
                captureRebase(checkpoint);
                yield true;
            }
        };
    }

    /**
     * The member's own state is that of an older snapshot, so its sessions would run a request a
     * second time. They end instead, which clients have to expect anyway.
     */
    private void captureRebase(Snapshot checkpoint) {
        setActivity(Activity.SNAPSHOTTING, checkpoint.lastIncludedIndex());
        queue.remove();
        state.sessions().restore(Bytes.EMPTY);
        fragments = new FragmentAssembler();
        Objects.requireNonNull(checkpointer)
                .captureAt(
                        new Position(
                                checkpoint.lastIncludedIndex(), checkpoint.lastIncludedTerm()));
    }

    /** An entry that cannot be applied is passed only by a snapshot that contains it. */
    private boolean discardIfSuperseded() {
        if (queue.stream().noneMatch(Restore.class::isInstance)) {
            return false;
        }
        while (queue.peek() instanceof EntryBatch) {
            queue.remove();
        }
        return true;
    }

    private boolean takeCheckpoints() {
        setActivity(Activity.SNAPSHOTTING, lastApplied);
        return checkpointer != null && checkpointer.turn(lastApplied);
    }

    private IntFunction<Loader> machineRestorer(SnapshotChunkQueue chunks) {
        DurableMachineAdapter<R> adapter = durable;
        if (adapter != null) {
            return version -> adapter.restorer(chunks, version);
        }
        Loader loader = machine.restorer();
        return version -> loader;
    }

    private boolean restoreNextChunk(SnapshotChunkQueue chunks, long bytesBefore) {
        setActivity(Activity.LOADING, chunks.index());
        if (restorer == null) {
            Loader envelope =
                    SnapshotEnvelope.unwrap(
                            machineRestorer(chunks),
                            snapshotTrigger,
                            state,
                            table -> deduplication = table);
            restorer = FragmentSnapshot.unwrap(envelope, restored -> fragments = restored);
        }
        Bytes chunk = chunks.poll();
        if (chunk != null) {
            restorer.take(chunk);
            return true;
        }
        if (!chunks.isDrained()) {
            return false;
        }
        restorer.end();
        restorer = null;
        sessions.onRestored();
        deduplication.onConfiguration(chunks.snapshot().members());
        state.onConfiguration(chunks.snapshot().members());
        if (state.clusterVersion() > ClusterVersion.INITIAL) {
            machine.clusterVersionRaised(state.clusterVersion());
        }
        if (durable != null && checkpointer != null) {
            durable.onEntryApplied(chunks.index(), chunks.snapshot().lastIncludedTerm());
            checkpointer.onRestored();
        }
        queue.remove();
        // The snapshot may contain proposals of this member. They were applied, but their results
        // are unknown here.
        proposals.onSnapshotRestored(deduplication.highestSequence(self, boot));
        machine.applied(chunks.index());
        lastApplied = chunks.index();
        damage.onRestored();
        pendingRestores.decrementAndGet();
        publishOwnFragment();
        inbox.report(new DriverInbox.EntriesApplied(lastApplied, bytesBefore - reportedBytes));
        reportedBytes = bytesBefore;
        return true;
    }

    private void takeRequestedSnapshots() {
        setActivity(Activity.SNAPSHOTTING, lastApplied);
        if (snapshotRequested && snapshotGuard.hasRoom()) {
            snapshotRequested = false;
            reportSnapshot();
        }
        backups.serve(lastApplied, isReplaying());
    }

    private void reportSnapshot() {
        if (durable != null
                && checkpointer != null
                && (durable.isDurable() || durable.machine().isDurable())) {
            checkpointer.requestCheckpoint();
            boolean unused = checkpointer.turn(lastApplied);
            return;
        }
        Image image;
        try {
            image = snapshotGuard.<@Nullable Image>call(Step.SAVE, lastApplied, machine::snapshot);
        } catch (SnapshotGuard.FailedException reported) {
            return;
        }
        if (image != null) {
            image = withOwnState(snapshotGuard.wrap(Step.SAVE, lastApplied, image));
        }
        inbox.report(new DriverInbox.SnapshotCaptured(lastApplied, image));
    }

    private Image withOwnState(Image image) {
        return FragmentSnapshot.wrap(
                fragments, SnapshotEnvelope.wrap(snapshotTrigger, deduplication, state, image));
    }

    /**
     * Applies the queued entries up to the next snapshot point or restore, or until the turn is
     * over, then completes their proposals.
     */
    private void applyBatch() {
        List<Completion<R>> completions = new ArrayList<>();
        boolean published = false;
        Reason unpublished = Reason.STOPPED;
        try {
            published = applyAndPublish(completions);
        } catch (RuntimeException thrown) {
            if (!damage.tryHalt(thrown)) {
                throw thrown;
            }
            unpublished = Reason.TIMED_OUT; // The member goes on, and the outcome is unknown here.
        } finally {
            for (Completion<R> completion : completions) {
                if (!published) {
                    completion.pending().future.complete(new Outcome.Refused<>(unpublished));
                }
                if (!published || !completion.deliver().getAsBoolean()) {
                    release(completion.result());
                }
            }
            if (!completions.isEmpty()) {
                proposals.onDelivered();
            }
        }
    }

    private void release(@Nullable R result) {
        if (durable != null && result != null) {
            durable.machine().releaseResult(result);
        }
    }

    /** Returns false if the member stopped meanwhile; the results must then not be delivered. */
    private boolean applyAndPublish(List<Completion<R>> completions) {
        long index = lastApplied;
        long bytes = 0;
        boolean snapshotDue = false;
        boolean full = false;
        batchConcernsDriver = false;
        while (!snapshotDue && !full && queue.peek() instanceof EntryBatch batch) {
            setActivity(Activity.APPLYING, batch.first());
            Check.that(
                    batch.first() == index + 1,
                    "entries reached the applier out of order or twice");
            int done = 0;
            while (!snapshotDue && !full && done < batch.payloads().size()) {
                Payload payload = batch.payloads().get(done++);
                setActivity(Activity.APPLYING, ++index);
                bytes += payload.size();
                apply(index, payload, completions);
                if (durable != null) {
                    durable.onEntryApplied(index, batch.terms().applyAsLong(index));
                    full = durable.machine().isBatchFull();
                }
                full |= isTurnOver();
                snapshotDue = snapshotTrigger.recordEntry(payload.size(), machine);
            }
            queue.remove();
            if (done < batch.payloads().size()) {
                List<Payload> rest = batch.payloads().subList(done, batch.payloads().size());
                queue.addFirst(new EntryBatch(index + 1, rest, batch.terms()));
            }
        }
        if (stopped) {
            return false;
        }
        setActivity(Activity.PUBLISHING, index);
        machine.applied(index);
        lingerNanos = machine.linger();
        snapshotBytes = machine.snapshotBytes() + state.sessions().snapshotBytes();
        lastApplied = index;
        publishOwnFragment();
        reportedBytes += bytes;
        DriverInbox.EntriesApplied applied = new DriverInbox.EntriesApplied(index, bytes);
        if (batchConcernsDriver || proposals.isAnyOvertaken()) {
            inbox.report(applied);
        } else {
            inbox.reportRoutine(applied);
        }
        if (snapshotDue && !snapshotPointsSuspended && snapshotGuard.hasRoom()) {
            setActivity(Activity.SNAPSHOTTING, index);
            reportSnapshot();
        } else {
            boolean unused = takeCheckpoints();
        }
        return true;
    }

    private void apply(long index, Payload payload, List<Completion<R>> completions) {
        fragments.discardIdle(index);
        batchConcernsDriver |= payload.kind() != Payload.Kind.COMMAND;
        switch (payload.kind()) {
            case NO_OP -> {}
            case CONFIGURATION -> {
                Members configuration = Payload.members(payload.bytes());
                deduplication.onConfiguration(configuration);
                if (state.onConfiguration(configuration) && configuration.all().contains(self)) {
                    // After a restart, only a snapshot proves that the removal was committed.
                    requestSnapshot();
                }
            }
            case COMMAND -> {
                if (NodeCommand.isNodeCommand(payload)) {
                    applyNodeCommand(NodeCommand.of(payload));
                    return;
                }
                ProposalId id = ProposalId.of(payload);
                if (Fragment.isMarked(id)) {
                    applyFragment(index, payload, completions);
                } else {
                    applyCommand(index, id, ProposalId.command(payload), completions);
                }
            }
        }
    }

    private void applyFragment(long index, Payload payload, List<Completion<R>> completions) {
        batchConcernsDriver = true;
        Fragment fragment = Fragment.decode(payload);
        if (fragment == null) {
            return; // Every member drops it alike, as it does a sequence number of 0.
        }
        ProposalId id = fragment.id();
        if (id.sequence() <= deduplication.highestSequence(id.member(), id.boot())) {
            countDuplicate();
            return;
        }
        Bytes command = fragments.add(index, fragment);
        if (command != null) {
            applyCommand(index, id, command, completions);
        }
    }

    private void applyCommand(
            long index, ProposalId id, Bytes command, List<Completion<R>> completions) {
        if (!deduplication.admit(id)) {
            countDuplicate();
            return;
        }
        fragments.onCommand(id);
        if (durable != null && isOwn(id)) {
            durable.requireCoversStored(index - 1);
        }
        if (id.session()) {
            applySessionCommand(index, id, command, completions);
            return;
        }
        if (!isOwn(id)) {
            machine.applyWithoutResult(index, command);
            return;
        }
        R result = machine.apply(index, command);
        PendingProposals.PendingProposal<R> pending = proposals.onApplied(id.sequence());
        if (pending != null) {
            Outcome<R> outcome = new Outcome.Applied<>(index, result);
            completions.add(
                    new Completion<>(pending, result, () -> pending.future.complete(outcome)));
        } else {
            release(result);
        }
    }

    private void applySessionCommand(
            long index, ProposalId id, Bytes encoded, List<Completion<R>> completions) {
        SessionCommand command = SessionCommand.decode(encoded);
        if (command == null || state.clusterVersion() < SessionCommand.CLUSTER_VERSION) {
            return; // No member proposes this, and every member drops it alike.
        }
        SessionReply<R> reply = sessions.apply(index, command, id.boot(), isOwn(id));
        PendingProposals.PendingProposal<R> pending =
                isOwn(id) ? proposals.onApplied(id.sequence()) : null;
        R result = firstResult(reply);
        if (pending != null) {
            completions.add(
                    new Completion<>(pending, result, () -> pending.completeSession(reply)));
        } else {
            release(result);
        }
    }

    /** Returns the result in a reply if it comes from the state machine, and not from the cache. */
    private static <R> @Nullable R firstResult(@Nullable SessionReply<R> reply) {
        return reply instanceof SessionReply.Answered<R> answered
                        && answered.outcome()
                                instanceof
                                SessionOutcome.Applied<R>(long index, R result, boolean repeated)
                        && !repeated
                ? result
                : null;
    }

    private boolean isOwn(ProposalId id) {
        return id.boot() == boot && id.member().equals(self);
    }

    private void publishOwnFragment() {
        ownFragment = fragments.last(self);
    }

    /**
     * Returns how many bytes of this boot's proposal {@code sequence} are applied as fragments; 0
     * once it is complete. Any thread.
     */
    public int assembledBytes(long sequence) {
        Fragment last = ownFragment;
        return last != null && isOwn(last.id()) && last.id().sequence() == sequence
                ? last.end()
                : 0;
    }

    private void applyNodeCommand(NodeCommand command) {
        batchConcernsDriver = true;
        int before = state.clusterVersion();
        state.apply(command, deduplication);
        if (state.clusterVersion() > before) {
            machine.clusterVersionRaised(state.clusterVersion());
        }
    }

    private void completeReads() {
        while (true) {
            WaitingRead next = nextReadable();
            if (next == null) {
                return;
            }
            if (durable != null && durable.isReplaying()) {
                reads.complete(next.batch(), new ReadOutcome.Refused(Reason.STOPPED));
                setActivity(Activity.PUBLISHING, lastApplied);
                durable.requireCoversStored(next.readIndex());
            }
            reads.complete(next.batch(), new ReadOutcome.Ready(lastApplied));
        }
    }

    private synchronized @Nullable WaitingRead nextReadable() {
        WaitingRead next = waitingReads.peek();
        return next == null || next.readIndex() > lastApplied ? null : waitingReads.remove();
    }

    /**
     * Removes and returns the reads whose deadline has passed, so that the driver can fail them.
     */
    public synchronized List<PendingReads.ReadBatch> removeExpiredReads(long now) {
        List<PendingReads.ReadBatch> late = new ArrayList<>();
        for (Collection<WaitingRead> reads : List.of(incomingReads, waitingReads)) {
            reads.removeIf(read -> {
                boolean expired = read.batch().deadline <= now;
                if (expired) {
                    late.add(read.batch());
                }
                return expired;
            });
        }
        return late;
    }

    /** Stops completing requests. Returns the reads that still wait, which the caller must fail. */
    public List<PendingReads.ReadBatch> stop() {
        List<PendingReads.ReadBatch> rest = new ArrayList<>();

        synchronized (this) {
            stopped = true;
            incomingReads.forEach(read -> rest.add(read.batch()));
            waitingReads.forEach(read -> rest.add(read.batch()));
            incomingReads.clear();
            waitingReads.clear();
        }
        return rest;
    }
}

package io.jangada.node.internal.queue;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Frame;
import io.jangada.node.Image;
import io.jangada.node.Reason;
import io.jangada.node.TransferOutcome;
import io.jangada.node.Transport;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.budget.MemoryShare;
import io.jangada.node.internal.codec.PeerCodecs;
import io.jangada.node.internal.handshake.Handshake;
import io.jangada.node.internal.wire.MessageType;
import io.jangada.node.runtime.ConnectionType;
import io.jangada.node.storage.Payload;
import io.jangada.raft.Bytes;
import io.jangada.raft.Entries;
import io.jangada.raft.HardState;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Snapshot;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * The driver's event queue. Control frames and this member's internal events are delivered before
 * frames with entries, and those before snapshot chunks. Each of the three kinds of frames is
 * bounded by count, and the last two also by bytes. Excess frames are dropped, and their senders
 * retry. Internal events are bounded by the work that the driver has started.
 *
 * <p>One lock guards the queue and is held only to append to a list or to swap it.
 */
public final class DriverInbox implements Transport.Receiver, Handshake.Source {
    /** An event for the driver. */
    public sealed interface Event {}

    public record FrameReceived(ServerId from, Frame frame) implements Event {}

    public record ConnectionLost(ServerId peer) implements Event {}

    /** A peer has connected and advertised its versions. */
    public record VersionsAdvertised(ServerId peer, VersionSupport support) implements Event {}

    /** A peer reports that this member was removed. */
    public record RemovalReported(ServerId by) implements Event {}

    /** The cluster knows this member with another data directory. */
    public record IncarnationRefused(ServerId by) implements Event {}

    public record EntriesPersisted(long write) implements Event {}

    public record HardStateSaved(HardState hardState) implements Event {}

    public record EntriesApplied(long index, long bytes) implements Event {}

    /**
     * Entries read from the WAL for the outgoing message with this number; empty if the WAL no
     * longer has them.
     */
    public record FetchedToSend(ServerId to, long number, Entries read, List<Payload> payloads)
            implements Event {}

    /**
     * Entries read from the WAL for the applier, starting at {@code first}; empty if the WAL has
     * lost them.
     *
     * @param restoreCount the number of snapshots that had been restored when the read started
     */
    public record FetchedToApply(long restoreCount, long first, Entries read, List<Payload> found)
            implements Event {}

    /**
     * A snapshot of the state after all entries up to {@code index}, not yet written. It is null if
     * the state machine does not support snapshots.
     */
    public record SnapshotCaptured(long index, @Nullable Image image) implements Event {}

    /** The state machine's snapshot code has thrown; {@code number} counts such failures from 1. */
    public record SnapshotFailed(Step step, long index, long number, Throwable cause)
            implements Event {
        /** What the state machine was asked for. */
        public enum Step {
            /** To capture or to read a snapshot for this member's directory. */
            SAVE,
            CAPTURE_EXPORT,
            READ_EXPORT,
            /** To capture or to read a snapshot for the application. */
            BACKUP,
            CLOSE
        }
    }

    /** An event that only a member with a durable state machine has. */
    public sealed interface DurableEvent extends Event {}

    /** The member's own state at {@code index}, which the state machine has made durable. */
    public record CheckpointCaptured(long index, Image image) implements DurableEvent {}

    /** A full snapshot for followers; null if the state machine does not support snapshots. */
    public record ExportCaptured(long index, @Nullable Image image) implements DurableEvent {}

    /** Followers can download the export, which has {@code bytes}. */
    public record ExportReady(Snapshot snapshot, long bytes) implements DurableEvent {}

    /** The export was dropped, and another may succeed. */
    public record ExportFailed(Snapshot snapshot) implements DurableEvent {}

    /** A read has found these entries damaged; {@code where} names the file and the offset. */
    public record EntriesDamaged(long first, long last, String where) implements Event {}

    /** The state machine has read the parts that a damaged peer asked for. */
    public record PatchRead(ServerId to, Bytes patch) implements Event {}

    /** This member's own snapshot at {@code index} is durable. */
    public record SnapshotWritten(long index) implements Event {}

    /** The newest snapshot has a corrupt chunk; {@code where} names the file and the offset. */
    public record SnapshotCorrupt(String where) implements Event {}

    /** A downloaded snapshot is durable. */
    public record SnapshotDownloaded(Snapshot snapshot) implements Event {}

    /** The state machine has the snapshot whose {@link SnapshotDownloaded} follows. */
    public record SnapshotImported(Snapshot snapshot) implements Event {}

    /** A chunk request or response that the snapshot worker wants sent. */
    public record SendRequested(ServerId to, Message message, List<Payload> payloads)
            implements Event {}

    public record ChangeRequested(
            Members expected, Members next, CompletableFuture<ChangeOutcome> done)
            implements Event {}

    public record TransferRequested(@Nullable ServerId to, CompletableFuture<TransferOutcome> done)
            implements Event {}

    /** Work for the Raft thread, such as the rest of an operation that has waited for the disk. */
    public record Task(Runnable action) implements Event {}

    /**
     * An I/O operation or the state machine failed, or an invariant is broken. The member must
     * stop.
     */
    public record FatalError(String what, @Nullable Throwable cause) implements Event {}

    private final int framesMax;
    private final long frameBytesMax;
    private final long electionTimeoutMillis;
    private final Runnable wake;
    private final MemoryShare account;
    private ArrayList<Event> urgent = new ArrayList<>();
    private final PayloadQueue appends = new PayloadQueue();
    private final PayloadQueue chunks = new PayloadQueue();
    private final Queue<Consumer<Reason>> requests = new ConcurrentLinkedQueue<>();
    private int controlFrames;
    private long dropped;

    /** Changed only by the driver, under the lock. */
    private boolean awaitsApplier;

    // What the member publishes for the transport's handshake.
    private volatile VersionSupport versionSupport = VersionSupport.DEFAULT;
    private volatile IntSupplier clusterVersion = () -> ClusterVersion.INITIAL;
    private volatile Predicate<ServerId> removedIds = _ -> false;
    private volatile @Nullable PeerCodecs codecs;
    private volatile @Nullable BootGuard bootGuard;

    /** {@code wake} runs after an event was added. */
    public DriverInbox(
            int framesMax,
            long frameBytesMax,
            long electionTimeoutMillis,
            Runnable wake,
            MemoryShare account) {
        this.account = account;
        this.framesMax = framesMax;
        this.frameBytesMax = frameBytesMax;
        this.electionTimeoutMillis = electionTimeoutMillis;
        this.wake = wake;
    }

    /** Closes the snapshots among events that the driver will not handle. */
    public static void discard(List<Event> events) {
        for (Event event : events) {
            if (event instanceof SnapshotCaptured(var _, var image) && image != null) {
                image.close();
            } else if (event instanceof ExportCaptured(var _, var image) && image != null) {
                image.close();
            }
        }
    }

    /**
     * Adds a caller's request, which {@link #failRequests} reaches until {@code done} completes.
     */
    public <O> void request(Event event, CompletableFuture<O> done, Function<Reason, O> failure) {
        Consumer<Reason> fail = why -> done.complete(failure.apply(why));
        requests.add(fail);
        var _ = done.whenComplete((_, _) -> requests.remove(fail));
        report(event);
    }

    boolean hasRequests() {
        return !requests.isEmpty();
    }

    /** Answers the callers of all open requests, whether or not the driver has begun them. */
    public void failRequests(Reason why) {
        List.copyOf(requests).forEach(fail -> fail.accept(why));
    }

    @Override
    public int receive(ServerId from, List<Frame> frames) {
        int rejected = 0;
        synchronized (this) {
            for (int i = 0; i < frames.size(); i++) {
                rejected += offer(new FrameReceived(from, frames.get(i))) ? 0 : 1;
            }
            dropped += rejected;
        }
        if (rejected < frames.size()) {
            wake.run();
        }
        return rejected;
    }

    private boolean offer(FrameReceived received) {
        Message message = received.frame().message();
        if (message instanceof Message.AppendEntries || message instanceof Message.Forward) {
            return appends.offer(received);
        }
        if (message instanceof Message.Auxiliary) {
            boolean isProbe = MessageType.connectionOf(message) == ConnectionType.APPEND;
            return (isProbe ? appends : chunks).offer(received);
        }
        if (message instanceof Message.FetchSnapshot || message instanceof Message.SnapshotChunk) {
            return chunks.offer(received);
        }
        if (controlFrames >= framesMax) {
            return false;
        }
        controlFrames++;
        urgent.add(received);
        return true;
    }

    /** A queue of frames that is bounded by count and by payload bytes. */
    private final class PayloadQueue {
        final ArrayList<Event> waiting = new ArrayList<>();
        long bytes;

        boolean offer(FrameReceived received) {
            long more = received.frame().message().sizes().total();
            if (waiting.size() >= framesMax
                    || (more > 0 && !account.hasRoomFor(more))
                    || (!waiting.isEmpty() && bytes + more > frameBytesMax)) {
                return false;
            }
            bytes += more;
            account.charge(more);
            waiting.add(received);
            return true;
        }

        void drainTo(List<Event> drained) {
            for (int i = 0; i < waiting.size(); i++) {
                drained.add(waiting.get(i));
            }
            waiting.clear();
            account.release(bytes);
            bytes = 0;
        }
    }

    @Override
    public long electionTimeoutMillis() {
        return electionTimeoutMillis;
    }

    /** Sets what the transport's handshake reads. Call it before the inbox is shared. */
    public void publish(
            BootGuard guard, PeerCodecs peerCodecs, VersionSupport support, IntSupplier applied) {
        bootGuard = guard;
        codecs = peerCodecs;
        versionSupport = support;
        clusterVersion = applied;
    }

    /** Sets what {@link #isRemoved} asks, on any thread. */
    public void findRemovedWith(Predicate<ServerId> ids) {
        removedIds = ids;
    }

    @Override
    public BootGuard bootGuard() {
        return Objects.requireNonNull(bootGuard);
    }

    @Override
    public PeerCodecs codecs() {
        return Objects.requireNonNull(codecs);
    }

    @Override
    public VersionSupport versionSupport() {
        return versionSupport;
    }

    @Override
    public int clusterVersion() {
        return clusterVersion.getAsInt();
    }

    @Override
    public boolean isRemoved(ServerId peer) {
        return removedIds.test(peer);
    }

    @Override
    public void advertised(ServerId peer, VersionSupport support) {
        report(new VersionsAdvertised(peer, support));
    }

    @Override
    public void versionUnsupported(String reason) {
        report(new FatalError(reason, null));
    }

    @Override
    public void storageFailed(String reason, IOException cause) {
        report(new FatalError(reason, cause));
    }

    @Override
    public void lost(ServerId peer) {
        report(new ConnectionLost(peer));
    }

    @Override
    public void removed(ServerId by) {
        report(new RemovalReported(by));
    }

    @Override
    public void incarnationRefused(ServerId by) {
        report(new IncarnationRefused(by));
    }

    /** Gives the driver a turn, for state that it polls. */
    public void wakeDriver() {
        wake.run();
    }

    /** Has the Raft thread run {@code action}, and then review all features. */
    public void execute(Runnable action) {
        report(new Task(action));
    }

    /** Adds an internal event, which is never dropped. */
    public void report(Event event) {
        synchronized (this) {
            urgent.add(event);
        }
        wake.run();
    }

    /**
     * Adds the report of a batch that changes nothing for the driver but its count of what is
     * applied. The driver finds it in its next turn, at the latest at its next tick.
     */
    public void reportRoutine(EntriesApplied event) {
        boolean wakes;
        synchronized (this) {
            urgent.add(event);
            wakes = awaitsApplier;
        }
        if (wakes) {
            wake.run();
        }
    }

    /** Sets whether the driver holds back entries until the applier reports. Driver thread. */
    public void setAwaitsApplier(boolean awaits) {
        if (awaits == awaitsApplier) {
            return;
        }
        boolean missed;
        synchronized (this) {
            awaitsApplier = awaits;
            missed = awaits && !urgent.isEmpty();
        }
        if (missed) {
            wake.run();
        }
    }

    /** Removes and returns all queued events, in priority order. */
    public synchronized List<Event> drain() {
        if (urgent.isEmpty() && appends.waiting.isEmpty() && chunks.waiting.isEmpty()) {
            return List.of();
        }
        ArrayList<Event> drained = urgent;
        urgent = new ArrayList<>(4);
        appends.drainTo(drained);
        chunks.drainTo(drained);
        controlFrames = 0;
        return drained;
    }

    public synchronized int controlFrames() {
        return controlFrames;
    }

    public synchronized int appendFrames() {
        return appends.waiting.size();
    }

    public synchronized long appendBytes() {
        return appends.bytes;
    }

    public synchronized int chunkFrames() {
        return chunks.waiting.size();
    }

    public synchronized long chunkBytes() {
        return chunks.bytes;
    }

    /** The number of frames dropped because their queue was full. */
    public synchronized long dropped() {
        return dropped;
    }
}

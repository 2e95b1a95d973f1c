package io.jangada.server.etcd.watch;

import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.call.CallContext;
import io.jangada.frontend.memory.BatchedReservation;
import io.jangada.frontend.memory.CallMemory;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.memory.Reservation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The unsent responses of one stream, and whether there is room for more. The watch thread stages
 * responses and hands them over in lists; the event loop owns the queue itself.
 *
 * <p>A response that is long or goes to several watchers has a charge of its own. The others are
 * part of the stream's backlog, in which one fits while the queue is empty, unless {@link
 * MemoryKind#STREAMS} is full too.
 */
final class WatchSendQueue implements CallMemory.SharedHoldings {
    private static final long BUFFERED_BYTES_MAX = 1 << 20;

    /** The most large responses of one stream, each of which holds a pin. */
    private static final int LARGE_RESPONSES_MAX = 16;

    /** The backlog that the stream has reserved at its start. */
    private static final int INCLUDED_BYTES = 512;

    /** A longer response is no part of the backlog. */
    private static final int SHORT_BYTES = 2 << 10;

    private static final int BACKLOG_STEP_BYTES = 2 << 10;

    /** The heap of an {@link Entry} and its slot. */
    private static final int ENTRY_BYTES = 56;

    private static final EncodedWatchResponse NO_CONTENT =
            EncodedWatchResponse.of(WatchResponse.getDefaultInstance());

    /**
     * A response that is not sent yet.
     *
     * @param to the watcher whose events it carries, or null for a control response
     * @param large if set, it stands in the place of {@code response}
     * @param ownBytes what the stream itself is charged for it
     * @param shared the response whose memory it holds
     * @param inBacklog whether those are in {@link #backlog}, and not in {@link #controls}
     */
    record Entry(
            @Nullable WatchSubscription to,
            long id,
            EncodedWatchResponse response,
            @Nullable LargeWatchResponse large,
            int ownBytes,
            boolean inBacklog,
            @Nullable EncodedWatchResponse shared) {
        int bytes() {
            return response.bytes(id);
        }
    }

    private final BatchedReservation backlog;

    /** Control responses cannot pause as events do, so they hold nothing that others wait for. */
    private final BatchedReservation controls;

    private final EventMemoryWaiter turn;
    private final LongAdder pendingEvents;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>(1);

    /** The bytes of the staged and the queued responses. */
    private final AtomicLong bufferedBytes = new AtomicLong();

    private final AtomicInteger largeResponses = new AtomicInteger();

    /** Whether a queued control response has found no room. Owned by the event loop. */
    private boolean overdrawn;

    /** Owned by the event loop. */
    private long sentBytes;

    /** Owned by the watch thread. */
    private List<Entry> staged = new ArrayList<>();

    /**
     * @param pendingEvents counts the events in all queues
     */
    WatchSendQueue(CallContext call, LongAdder pendingEvents) {
        CallMemory memory = call.memory();
        this.backlog =
                new BatchedReservation(
                        memory.newReservation(MemoryKind.EVENTS),
                        INCLUDED_BYTES,
                        BACKLOG_STEP_BYTES);
        this.controls =
                new BatchedReservation(
                        memory.newReservation(MemoryKind.STREAMS),
                        CallMemory.OPEN_INCLUDED_BYTES,
                        0);
        this.turn = new EventMemoryWaiter(call);
        this.pendingEvents = pendingEvents;
    }

    // Called on the watch thread.

    /** Whether a response is worth encoding. None waits behind a large one, which takes long. */
    boolean hasRoom() {
        return bufferedBytes.get() < BUFFERED_BYTES_MAX
                && largeResponses.get() == 0
                && !turn.isBlocked();
    }

    /** Stages a response, for which {@link #hasRoom} must hold, unless memory is short. */
    boolean tryStage(WatchSubscription to, EncodedWatchResponse response) {
        long heapBytes = response.heapBytes();
        boolean small = ENTRY_BYTES + heapBytes <= SHORT_BYTES;
        boolean shared = (response.offered || !small || turn.isGranted()) && tryShare(response);
        response.offered = true;
        int ownBytes = ENTRY_BYTES + (shared ? 0 : (int) heapBytes);
        boolean inBacklog = (shared || small) && backlog.tryAdd(ownBytes);
        boolean empty = bufferedBytes.get() == 0;
        if (!inBacklog && !(small && empty && controls.tryAdd(ownBytes))) {
            if (shared) {
                response.drop();
            }
            turn.block(small && !empty ? 0 : heapBytes);
            return false;
        }
        // The last fragment carries the charge of all.
        List<EncodedWatchResponse> messages = response.fragments(to.id, to.messageBytesMax);
        for (int i = 0; i < messages.size() - 1; i++) {
            stage(new Entry(to, to.id, messages.get(i), null, 0, true, null));
        }
        EncodedWatchResponse held = shared ? response : null;
        stage(new Entry(to, to.id, messages.getLast(), null, ownBytes, inBacklog, held));
        return true;
    }

    private boolean tryShare(EncodedWatchResponse response) {
        if (response.tryHold()) {
            turn.giveUp();
            return true;
        }
        Reservation reserved = turn.tryReserve(response.heapBytes());
        if (reserved != null) {
            response.charge(reserved);
        }
        return reserved != null;
    }

    /** Its memory is reserved when it is sent; see {@link WatchSender}. */
    boolean tryStageLarge(WatchSubscription to, LargeWatchResponse response) {
        if (largeResponses.get() >= LARGE_RESPONSES_MAX) {
            return false;
        }
        largeResponses.incrementAndGet();
        stage(new Entry(to, to.id, NO_CONTENT, response, 0, true, null));
        return true;
    }

    private void stage(Entry entry) {
        staged.add(entry);
        bufferedBytes.addAndGet(entry.bytes());
        pendingEvents.add(entry.response.events());
    }

    /** Returns the staged responses, each of which the event loop must add or release. */
    List<Entry> takeStaged() {
        List<Entry> taken = staged;
        staged = new ArrayList<>(taken.size());

        return taken;
    }

    // Called on the event loop.

    /** Adds a response from {@link #takeStaged}. */
    void add(Entry entry) {
        entries.add(entry);
    }

    /**
     * Adds a control response, even if there is no room; see {@link #isOverdrawn}.
     *
     * @param first whether it passes the queued ones
     */
    void addControl(WatchResponse response, boolean first) {
        EncodedWatchResponse encoded = EncodedWatchResponse.of(response);
        int bytes = ENTRY_BYTES + (int) encoded.heapBytes();
        Entry entry = new Entry(null, response.getWatchId(), encoded, null, bytes, false, null);
        bufferedBytes.addAndGet(entry.bytes());
        overdrawn = !controls.forceAdd(bytes);
        if (first) {
            entries.addFirst(entry);
        } else {
            entries.addLast(entry);
        }
    }

    @Nullable Entry peek() {
        return entries.peek();
    }

    /** Removes the first response, which still counts until it is released. */
    Entry remove() {
        Entry first = entries.remove();
        sentBytes += first.bytes();
        return first;
    }

    int size() {
        return entries.size();
    }

    /** Whether the stream must cause no further control responses for now. */
    boolean isOverdrawn() {
        return overdrawn && !entries.isEmpty();
    }

    @Override
    public long bytes() {
        return bufferedBytes.get();
    }

    @Override
    public boolean isContended() {
        return entries.stream()
                .map(Entry::shared)
                .distinct()
                .anyMatch(shared -> shared != null && shared.isContended());
    }

    @Override
    public boolean pinsHistory() {
        return largeResponses.get() > 0;
    }

    /**
     * Returns whether the stream's paused watchers may resume. Only a stream whose client has read
     * everything waits for memory, so that no stalled one is ahead of it.
     *
     * @param ready whether the connection has sent the stream's writes
     * @param retry runs when such a wait has ended
     */
    boolean tryResume(boolean ready, Runnable retry) {
        if (turn.isBlocked()) {
            return ready && entries.isEmpty() && turn.tryUnblock(sentBytes, retry);
        }
        return bufferedBytes.get() < BUFFERED_BYTES_MAX / 2 && largeResponses.get() == 0;
    }

    /** Frees the memory and the pins of responses that were sent or are not wanted. */
    void release(List<Entry> responses) {
        long bytes = 0;
        long freed = 0;
        for (Entry each : responses) {
            bytes += each.bytes();
            pendingEvents.add(-each.response.events());
            if (each.inBacklog) {
                freed += each.ownBytes;
            } else {
                controls.subtract(each.ownBytes);
            }
            if (each.shared != null) {
                each.shared.drop();
            }
            if (each.large != null) {
                each.large.close();
                largeResponses.decrementAndGet();
            }
        }
        bufferedBytes.addAndGet(-bytes);
        backlog.subtract(freed);
    }

    void clear() {
        release(List.copyOf(entries));
        entries.clear();
        turn.giveUp();
    }
}

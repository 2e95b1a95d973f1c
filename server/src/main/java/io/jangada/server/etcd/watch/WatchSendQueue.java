package io.jangada.server.etcd.watch;

import io.jangada.api.etcdserverpb.WatchResponse;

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
 */
final class WatchSendQueue {
    private static final long BUFFERED_BYTES_MAX = 1 << 20;

    /** The most large responses of one stream, each of which holds a pin. */
    private static final int LARGE_RESPONSES_MAX = 16;

    /** The last quarter of the shared memory is for responses and backlogs up to this size. */
    private static final int SMALL_BYTES = 16 << 10;

    /** The heap of an {@link Entry} and its slot. */
    private static final int ENTRY_BYTES = 48;

    private static final EncodedWatchResponse NO_CONTENT =
            EncodedWatchResponse.of(WatchResponse.getDefaultInstance());

    /**
     * A response that is not sent yet.
     *
     * @param to the watcher whose events it carries, or null for a control response
     * @param large if set, the response is this and not {@code encode}
     */
    record Entry(
            @Nullable WatchSubscription to,
            long id,
            EncodedWatchResponse encode,
            @Nullable LargeWatchResponse large)
            implements WatchResponseBatch.AddressedResponse {

        static Entry of(WatchResponse control) {
            return new Entry(null, control.getWatchId(), EncodedWatchResponse.of(control), null);
        }

        static Entry of(@Nullable WatchSubscription to, long id, LargeWatchResponse large) {
            return new Entry(to, id, NO_CONTENT, large);
        }
    }

    private final WatchMemoryLimit memory;
    private final LongAdder pendingEvents;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    /** The bytes of responses that were handed to the event loop and are not sent yet. */
    private final AtomicLong bufferedBytes = new AtomicLong();

    private final AtomicInteger largeResponses = new AtomicInteger();

    // Owned by the watch thread.
    private List<Entry> staged = new ArrayList<>();
    private long stagedBytes;

    /**
     * @param memory shared by all streams
     * @param pendingEvents counts the events in all queues
     */
    WatchSendQueue(WatchMemoryLimit memory, LongAdder pendingEvents) {
        this.memory = memory;
        this.pendingEvents = pendingEvents;
    }

    // Called on the watch thread.

    /** Whether a response is worth encoding. None waits behind a large one, which takes long. */
    boolean hasRoom() {
        return bufferedBytes.get() + stagedBytes < BUFFERED_BYTES_MAX
                && largeResponses.get() == 0
                && memory.isBelow(memory.bytesMax());
    }

    /** Whether the shared memory takes a response; it prefers clients that keep up. */
    boolean hasRoomFor(EncodedWatchResponse response) {
        boolean cheap = response.bytes() <= SMALL_BYTES || response.isHeld();
        return (cheap && bufferedBytes.get() + stagedBytes <= SMALL_BYTES)
                || memory.isBelow(memory.bytesMax() / 4 * 3);
    }

    boolean hasRoomForLarge() {
        return largeResponses.get() < LARGE_RESPONSES_MAX;
    }

    boolean hasStaged() {
        return !staged.isEmpty();
    }

    void stage(Entry entry) {
        staged.add(entry);
        stagedBytes += entry.bytes();
        hold(entry);
    }

    /** Returns the staged responses, each of which the event loop must add or release. */
    List<Entry> takeStaged() {
        List<Entry> taken = staged;
        staged = new ArrayList<>(taken.size());
        bufferedBytes.addAndGet(stagedBytes);
        stagedBytes = 0;
        pendingEvents.add(countEvents(taken));
        return taken;
    }

    private void hold(Entry entry) {
        memory.reserve(ENTRY_BYTES + entry.encode.hold());
        if (entry.large != null) {
            largeResponses.incrementAndGet();
        }
    }

    static int countEvents(List<Entry> responses) {
        int events = 0;
        for (Entry each : responses) {
            events += each.encode.events();
        }
        return events;
    }

    // Called on the event loop.

    /** Adds a response from {@link #takeStaged}. */
    void add(Entry entry) {
        entries.add(entry);
    }

    /** Adds a control response, for which there is always room. */
    void addControl(WatchResponse response, boolean first) {
        Entry entry = Entry.of(response);
        bufferedBytes.addAndGet(entry.bytes());
        hold(entry);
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
        return entries.remove();
    }

    int size() {
        return entries.size();
    }

    boolean hasLarge() {
        return largeResponses.get() > 0;
    }

    /** Whether this stream's backlog is small enough to resume its paused watchers. */
    boolean isDrained() {
        return bufferedBytes.get() < BUFFERED_BYTES_MAX / 2 && !hasLarge();
    }

    /** Frees the memory and the pins of responses that were sent or are not wanted. */
    void release(List<Entry> responses) {
        long bytes = 0;
        long freed = 0;
        for (Entry each : responses) {
            bytes += each.bytes();
            freed += ENTRY_BYTES + each.encode.drop();
            if (each.large != null) {
                each.large.close();
                largeResponses.decrementAndGet();
            }
        }
        bufferedBytes.addAndGet(-bytes);
        memory.release(freed);
        pendingEvents.add(-countEvents(responses));
    }

    void clear() {
        release(List.copyOf(entries));
        entries.clear();
    }
}

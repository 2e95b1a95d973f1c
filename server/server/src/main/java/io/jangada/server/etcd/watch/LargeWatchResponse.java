package io.jangada.server.etcd.watch;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.WatchResponse;
import io.jangada.frontend.encoding.MessageLayout;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryKind;
import io.jangada.frontend.streaming.StreamedMessage;
import io.jangada.kv.watch.StoredEvents;
import io.jangada.server.etcd.rpc.EventField;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Cuts events that are too large for the heap into messages: one, or fragments if the client asked
 * for them. A gRPC message starts with its size, so one cursor measures each message without
 * reading a value, and a second one then loads its events.
 *
 * <p>One thread at a time reads, and may wait for the disk. Any thread may call {@link #close},
 * which never waits.
 */
final class LargeWatchResponse implements AutoCloseable {
    private static final int EVENTS_PER_STEP = 4096;

    private final StoredEvents events;
    private final WatchResponse head;
    private final long fragmentBytesMax;

    /** Held while the events are read, because they must not be closed then. */
    private final ReentrantLock reading = new ReentrantLock();

    private volatile boolean closed;

    private final StoredEvents.Cursor measuring;
    private final StoredEvents.Cursor loading;

    /** The number of events in the messages that are measured. */
    private long measured;

    /** The size of the event at which {@link #measuring} stands, if it is in no message; or 0. */
    private int pendingBytes;

    // The message that is being measured.
    private int count;
    private long bytes;
    private int eventBytesMax;

    /**
     * One message.
     *
     * @param events the number of its events
     */
    record Part(MessageLayout layout, int events) {}

    /**
     * @param head the response without its events
     * @param fragmentBytesMax a fragment is smaller than this, unless it has only one event; {@link
     *     Long#MAX_VALUE} for no fragments
     */
    LargeWatchResponse(StoredEvents events, WatchResponse head, long fragmentBytesMax) {
        this.events = events;
        this.measuring = events.cursor();
        this.loading = events.cursor();
        this.head = head;
        this.fragmentBytesMax = fragmentBytesMax;
    }

    long revision() {
        return head.getHeader().getRevision();
    }

    /**
     * Measures some more events. Returns the next message, or null if that needs another step. The
     * previous message must have been loaded completely. Measuring stops early once a message is
     * larger than {@link StreamedMessage#BYTES_MAX}.
     */
    @Nullable Part measureStep() {
        return read(this::measure);
    }

    private @Nullable Part measure() {

        WatchResponse fragment = head.toBuilder().setFragment(true).build();
        long room = fragmentBytesMax - fragment.getSerializedSize();
        for (int step = 0; step < EVENTS_PER_STEP; step++) {
            if (pendingBytes == 0) {
                if (!measuring.next()) {
                    return finishPart(head);
                }
                pendingBytes = sizeOf(measuring);
            }

            if ((count > 0 && bytes + pendingBytes >= room) || bytes > StreamedMessage.BYTES_MAX) {
                return finishPart(fragment);
            }
            count++;
            bytes += pendingBytes;
            eventBytesMax = Math.max(eventBytesMax, pendingBytes);
            pendingBytes = 0;
        }
        return null;
    }

    private Part finishPart(WatchResponse fields) {
        measured += count;
        MessageLayout layout =
                new MessageLayout()
                        .addFields(fields)
                        .addMeasured(count, _ -> read(this::loadNext), bytes, eventBytesMax);
        Part part = new Part(layout, count);
        count = 0;
        bytes = 0;
        eventBytesMax = 0;
        return part;
    }

    /** Whether {@link #measureStep} has returned the last message. */
    boolean isMeasured() {
        return measured == events.size();
    }

    /** Returns why a message can never be sent, or null. */
    @Nullable String obstacle(Part part, MemoryAccount memory) {
        long workingBytes = StreamedMessage.workingBytes(part.layout());
        long bytesMax = memory.totalBytes() / 2;
        if (part.layout().bytes() > StreamedMessage.BYTES_MAX) {
            return "etcdserver: the events up to revision %d exceed the 2 GiB of one message; watch with the option fragment or without prev_kv, or read the keys again and watch from the current revision"
                    .formatted(revision());
        } else if (workingBytes > bytesMax) {
            memory.reportShortage(MemoryKind.RESPONSES);
            return "etcdserver: sending an event of revision %d takes %d bytes, which exceeds this member's limit of %d; watch without prev_kv, or %s"
                    .formatted(revision(), workingBytes, bytesMax, memory.advice());
        }
        return null;
    }

    /** The messages load each of their events once, and in order. */
    private EventField loadNext() {

        if (!loading.next()) {
            throw new IllegalStateException("the revision has fewer events than were measured");
        }
        return new EventField(loading.load());
    }

    private static int sizeOf(StoredEvents.Cursor cursor) {
        return Math.toIntExact(
                EventField.bytesOf(
                        cursor.outline(), cursor.valueSize(), cursor.previousValueSize()));
    }

    private <T extends @Nullable Object> T read(Supplier<T> work) {
        reading.lock();
        try {
            if (closed) {
                throw Status.CANCELLED.asRuntimeException();
            }
            return work.get();
        } finally {
            reading.unlock();
            if (closed) {
                close();
            }
        }
    }

    /** Releases the pin, after the read that is in progress. Later reads throw. Idempotent. */
    @Override
    public void close() {
        closed = true;
        if (reading.tryLock()) {
            try {
                events.close();
            } finally {
                reading.unlock();
            }
        }
    }
}

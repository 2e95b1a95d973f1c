package io.jangada.database.consistency;

import io.jangada.database.StoreImage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.Supplier;

/** Passes applied commands and restores from the apply thread to the checker. Thread-safe. */
final class CheckInbox {
    /** Beyond this, commands are dropped, which leaves a check undecided or an alarm raised. */
    static final int CAPACITY = 1024;

    sealed interface Event {}

    /**
     * @param snapshot the store as of this entry, if it is a request that the member is to hash
     */
    record Applied(long index, CheckCommand command, @Nullable StoreImage snapshot)
            implements Event {}

    /** A snapshot has replaced the store. */
    record Restored() implements Event {}

    private final ArrayDeque<Event> events = new ArrayDeque<>();

    /**
     * A member hashes one snapshot at a time, and finishes it, so that a slow one still reports.
     */
    private boolean hashing;

    private boolean closed;

    synchronized void add(long index, CheckCommand command, Supplier<StoreImage> snapshots) {
        if (closed || events.size() >= CAPACITY) {
            return;
        }
        boolean toHash = command instanceof CheckCommand.Request && !hashing;
        events.add(new Applied(index, command, toHash ? snapshots.get() : null));
        hashing |= toHash;
    }

    synchronized void addRestore() {
        if (!(events.peekLast() instanceof Restored)) {
            events.add(new Restored());
        }
    }

    synchronized @Nullable Event poll() {
        return events.poll();
    }

    synchronized void endHashing() {
        hashing = false;
    }

    /** Closes the queued snapshot, and takes no further one. */
    synchronized void close() {
        closed = true;
        for (Event event : events) {
            if (event instanceof Applied applied && applied.snapshot() != null) {
                applied.snapshot().close();
            }
        }
        events.clear();
    }
}

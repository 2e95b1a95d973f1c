package io.jangada.frontend.admission;

import java.util.ArrayList;
import java.util.List;

/**
 * Counts the sockets of one server from their accepting to their close. That includes those that a
 * late event loop has yet to refuse or evict, which hold file descriptors too. The accepting thread
 * owns it.
 */
public final class SocketLimit {
    private final long socketsMax;
    private final List<Runnable> waiters = new ArrayList<>();
    private long openSockets;

    public SocketLimit(long socketsMax) {
        this.socketsMax = socketsMax;
    }

    /** Counts a socket that is open already, even beyond the limit. */
    void add() {
        openSockets++;
    }

    void remove() {
        if (openSockets-- == socketsMax) {
            waiters.forEach(Runnable::run);
        }
    }

    boolean isReached() {
        return openSockets >= socketsMax;
    }

    /** Runs {@code waiter} each time that the count falls below the limit. */
    void onRoom(Runnable waiter) {
        waiters.add(waiter);
    }
}

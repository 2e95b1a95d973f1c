package io.jangada.simtools.explore.search;

import java.util.Arrays;

/**
 * A state of the whole model, packed into an int array: each server's state, the used part of each
 * bound, pending connection-loss notifications, the history, and the messages in flight in
 * ascending order. Mutable, and reused for each state.
 */
final class PackedState {
    private static final int USED_BITS = 4;

    /** The positions of the counters of used bounds. */
    static final int ENTRIES = 0;

    static final int CRASHES = 1;
    static final int DUPLICATES = 2;
    static final int DROPS = 3;
    static final int HEARTBEATS = 4;
    static final int REQUESTS = 5;

    final int servers;
    int[] numbers;
    int size;

    PackedState(int servers) {
        this.servers = servers;
        numbers = new int[servers + 64];
        size = servers + 3;
    }

    void set(PackedState other) {
        resize(other.size);
        System.arraycopy(other.numbers, 0, numbers, 0, other.size);
    }

    int serverState(int server) {
        return numbers[server - 1];
    }

    void serverState(int server, int serverState) {
        numbers[server - 1] = serverState;
    }

    int used(int bound) {
        return (numbers[servers] >>> (bound * USED_BITS)) & ((1 << USED_BITS) - 1);
    }

    void use(int bound) {
        numbers[servers] += 1 << (bound * USED_BITS);
    }

    /**
     * Returns whether {@code leader} has yet to be notified that its connection to {@code peer}
     * broke.
     */
    boolean isBroken(int leader, int peer) {
        return (numbers[servers + 1] & bit(leader, peer)) != 0;
    }

    void markBroken(int leader, int peer) {
        numbers[servers + 1] |= bit(leader, peer);
    }

    void clearBroken(int leader, int peer) {
        numbers[servers + 1] &= ~bit(leader, peer);
    }

    private int bit(int leader, int peer) {
        return 1 << ((leader - 1) * servers + peer - 1);
    }

    /** Returns whether a leader has gone quiet without {@code server}, and has yet to reconnect. */
    boolean awaitsConnection(int server) {
        return (brokenConnections() & connectionBit(server)) != 0;
    }

    void setAwaitsConnection(int server, boolean awaits) {
        int others = brokenConnections() & ~connectionBit(server);
        brokenConnections(awaits ? others | connectionBit(server) : others);
    }

    /** These bits follow those of the last leader. */
    private int connectionBit(int server) {
        return bit(servers + 1, server);
    }

    int brokenConnections() {
        return numbers[servers + 1];
    }

    void brokenConnections(int all) {
        numbers[servers + 1] = all;
    }

    int history() {
        return numbers[servers + 2];
    }

    void history(int history) {
        numbers[servers + 2] = history;
    }

    int messagesStart() {
        return servers + 3;
    }

    /** Adds a message to those in flight, unless an identical one is already there. */
    void addMessage(int message) {
        int at = Arrays.binarySearch(numbers, messagesStart(), size, message);
        if (at >= 0) {
            return;
        }
        int place = -at - 1;
        resize(size + 1);
        System.arraycopy(numbers, place, numbers, place + 1, size - 1 - place);
        numbers[place] = message;
    }

    void removeMessage(int message) {
        int at = Arrays.binarySearch(numbers, messagesStart(), size, message);
        System.arraycopy(numbers, at + 1, numbers, at, size - at - 1);
        size--;
    }

    void resize(int needed) {
        if (needed > numbers.length) {
            numbers = Arrays.copyOf(numbers, 2 * needed);
        }
        size = needed;
    }
}

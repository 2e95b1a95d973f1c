package io.jangada.sim.explore.search;

import io.jangada.sim.explore.model.MoveKind;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * The queue of the breadth-first search: unexplored states, each with the move that led to it,
 * packed as varints.
 */
final class SearchFrontier {
    private static final int BLOCK = 1 << 20;

    private final ArrayDeque<byte[]> blocks = new ArrayDeque<>();
    private byte[] head = {};
    private int at;
    private byte[] tail = new byte[BLOCK];
    private int end;
    private long count;

    long count() {
        return count;
    }

    /**
     * Enqueues a state. It was renamed after the move: the move's server s is {@code names[s]} in
     * {@code state}.
     */
    void add(PackedState state, Move move, int[] names) {
        int needed = 5 * (state.size + 6);
        if (end + needed > tail.length) {
            seal();
            tail = new byte[Math.max(BLOCK, needed)];
        }
        writeVarint(state.size);
        for (int i = 0; i < state.messagesStart(); i++) {
            writeVarint(state.numbers[i]);
        }
        int before = 0;
        for (int i = state.messagesStart(); i < state.size; i++) {
            writeVarint(state.numbers[i] - before);
            before = state.numbers[i];
        }
        writeVarint(move.kind.event());
        writeVarint(names[move.server]);
        writeVarint(names[move.from]);
        writeVarint(move.rank);
        count++;
    }

    private void seal() {
        if (end > 0) {
            blocks.add(Arrays.copyOf(tail, end));
            end = 0;
        }
    }

    /** Dequeues the oldest state and its move into the arguments. */
    void take(PackedState state, Move move) {
        if (at == head.length) {
            if (blocks.isEmpty()) {
                seal();
            }
            head = blocks.remove();
            at = 0;
        }
        state.resize(readVarint());
        for (int i = 0; i < state.messagesStart(); i++) {
            state.numbers[i] = readVarint();
        }
        int before = 0;
        for (int i = state.messagesStart(); i < state.size; i++) {
            before += readVarint();
            state.numbers[i] = before;
        }
        move.set(MoveKind.of(readVarint()), readVarint(), 0, readVarint());
        move.rank = readVarint();
        count--;
    }

    private void writeVarint(int value) {
        int rest = value;
        while ((rest & ~0x7F) != 0) {
            tail[end++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        tail[end++] = (byte) rest;
    }

    private int readVarint() {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            byte octet = head[at++];
            value |= (octet & 0x7F) << shift;
            if (octet >= 0) {
                return value;
            }
        }
    }
}

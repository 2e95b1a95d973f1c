package io.jangada.simtools.explore.search;

import io.jangada.simtools.explore.model.MoveKind;
import io.jangada.simtools.explore.model.VarintBuffer;

import java.util.ArrayDeque;

/**
 * The queue of the breadth-first search: unexplored states, each with the move that led to it,
 * packed as varints.
 */
final class SearchFrontier {
    private final ArrayDeque<byte[]> queue = new ArrayDeque<>();
    private final VarintBuffer packed = new VarintBuffer();
    private byte[] head = {};
    private int at;

    long count() {
        return queue.size();
    }

    /**
     * Enqueues a state. It was renamed after the move: the move's server s is {@code names[s]} in
     * {@code state}.
     */
    void add(PackedState state, Move move, int[] names) {

        packed.writeVarint(state.size);
        for (int i = 0; i < state.size; i++) {
            packed.writeVarint(state.numbers[i]);
        }
        packed.writeVarint(move.kind.event());
        packed.writeVarint(names[move.server]);
        packed.writeVarint(names[move.from]);
        packed.writeVarint(move.rank);
        queue.add(packed.drain());
    }

    /** Dequeues the oldest state and its move into the arguments. */
    void take(PackedState state, Move move) {
        head = queue.remove();
        at = 0;
        state.resize(readVarint());
        for (int i = 0; i < state.size; i++) {
            state.numbers[i] = readVarint();
        }
        move.set(MoveKind.of(readVarint()), readVarint(), 0, readVarint());
        move.rank = readVarint();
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

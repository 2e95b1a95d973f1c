package io.jangada.sim.internal.history;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * One depth-first search of {@link Wgl} for a linearization. It linearizes operations while the
 * specification allows one, and backtracks when it allows none.
 */
final class LinearizationSearch<S> {
    /**
     * A visited search node: a state and the set of linearized operations. All operations below
     * {@code from} are linearized, and {@code placed} holds the rest, relative to it.
     */
    private record VisitedNode<S>(S state, int from, BitSet placed) {}

    /**
     * A frame of the search stack: a state, the operations linearized on reaching it, and the
     * candidates for the next.
     */
    private static final class StackFrame<S> {
        final S state;
        final List<Integer> placed = new ArrayList<>();
        final List<Integer> candidates = new ArrayList<>();
        int next;

        StackFrame(S state) {
            this.state = state;
        }
    }

    private final SequentialSpec<S> spec;
    private final List<ClientOperation> operations;
    private final long stepsMax;
    private final BitSet placed = new BitSet();
    private final Set<VisitedNode<S>> visited = new HashSet<>();
    private final Deque<StackFrame<S>> stack = new ArrayDeque<>();
    private int answeredLeft;
    private long steps;
    private int fewestLeft = Integer.MAX_VALUE;
    private VisitedNode<S> furthest;

    /**
     * @param operations in the order of their invocation
     */
    LinearizationSearch(SequentialSpec<S> spec, List<ClientOperation> operations, long stepsMax) {
        this.spec = spec;
        this.operations = operations;
        this.stepsMax = stepsMax;
        this.answeredLeft =
                (int) operations.stream().filter(each -> each.response() != null).count();
        this.furthest = new VisitedNode<>(spec.initialState(), 0, new BitSet());
    }

    Wgl.Verdict verdict() {
        push(new StackFrame<>(spec.initialState()));
        while (answeredLeft > 0) {
            if (steps > stepsMax) {
                return new Wgl.Verdict.Unknown(stepsMax);
            }
            StackFrame<S> frame = stack.peek();
            if (frame == null) {
                return new Wgl.Verdict.Not(describeDeadEnd());
            }
            if (frame.next == frame.candidates.size()) {
                backtrack();
            } else {
                tryCandidate(frame, frame.candidates.get(frame.next++));
            }
        }
        return new Wgl.Verdict.Linearizable();
    }

    private void tryCandidate(StackFrame<S> frame, int candidate) {
        S state = step(frame.state, candidate);
        if (state != null) {
            StackFrame<S> child = new StackFrame<>(state);
            place(child, candidate);
            push(child);
        }
    }

    /**
     * Pushes a frame and collects its candidates. Operations with an unknown outcome and the same
     * request are interchangeable, so only the first of them is tried.
     */
    private void push(StackFrame<S> frame) {
        stack.push(frame);
        while (placeWithoutChange(frame)) {
            // Linearizing an operation can make later operations eligible.
        }
        if (answeredLeft < fewestLeft) {
            fewestLeft = answeredLeft;
            furthest = new VisitedNode<>(frame.state, 0, (BitSet) placed.clone());
        }
        int from = placed.nextClearBit(0);
        BitSet rest = placed.get(from, Math.max(from, placed.length()));
        if (!visited.add(new VisitedNode<>(frame.state, from, rest))) {
            return;
        }
        Set<Request> seenRequests = new HashSet<>();
        for (int each : minimal()) {
            ClientOperation operation = operations.get(each);
            boolean isDistinct =
                    operation.response() != null || seenRequests.add(operation.request());
            S state = isDistinct ? step(frame.state, each) : null;
            if (state != null && !state.equals(frame.state)) {
                frame.candidates.add(each);
            }
        }
    }

    /**
     * Linearizes every completed operation that is valid now and leaves the state unchanged. This
     * never needs backtracking: no other position gives a different state, and no remaining
     * operation must precede it.
     */
    private boolean placeWithoutChange(StackFrame<S> frame) {
        boolean any = false;
        for (int each : minimal()) {
            if (operations.get(each).response() != null
                    && frame.state.equals(step(frame.state, each))) {
                place(frame, each);
                any = true;
            }
        }
        return any;
    }

    /**
     * Returns the remaining operations that can come next: no other remaining operation returned
     * before they were invoked.
     */
    private List<Integer> minimal() {
        List<Integer> found = new ArrayList<>();
        long firstReturn = Long.MAX_VALUE;
        for (int each = placed.nextClearBit(0);
                each < operations.size();
                each = placed.nextClearBit(each + 1)) {
            ClientOperation operation = operations.get(each);
            if (operation.invoked() > firstReturn) {
                break;
            }
            found.add(each);
            firstReturn = Math.min(firstReturn, operation.returned());
        }
        return found;
    }

    private @Nullable S step(S state, int each) {
        steps++;
        return spec.next(state, operations.get(each));
    }

    private void place(StackFrame<S> frame, int each) {
        frame.placed.add(each);
        placed.set(each);
        if (operations.get(each).response() != null) {
            answeredLeft--;
        }
    }

    private void backtrack() {
        for (int each : stack.pop().placed) {
            placed.clear(each);
            if (operations.get(each).response() != null) {
                answeredLeft++;
            }
        }
    }

    /** Describes the point at which the longest attempt ended. */
    private String describeDeadEnd() {
        placed.or(furthest.placed());
        ClientOperation first =
                minimal().stream()
                        .map(operations::get)
                        .min(Comparator.comparingLong(ClientOperation::returned))
                        .orElse(null);
        return "after %d operations, no remaining operation is valid in %s; the next to return is %s"
                .formatted(placed.cardinality(), furthest.state(), first);
    }
}

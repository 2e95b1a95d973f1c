package io.jangada.bench.library;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The last known leader of each group. One thread refreshes it, and any thread may read it. */
final class GroupLeaders<T> {
    private final List<List<T>> groups;
    private final Predicate<T> isLeader;
    private volatile List<T> leaders;

    GroupLeaders(List<List<T>> groups, Predicate<T> isLeader) {
        this.groups = groups;
        this.isLeader = isLeader;
        this.leaders = groups.stream().map(List::getFirst).toList();
    }

    /** Deals the commands out to the groups, by the number in their first eight bytes. */
    T leaderFor(byte[] command) {
        return leaders.get(Math.floorMod(ByteBuffer.wrap(command).getLong(), groups.size()));
    }

    /** Returns whether every group has a leader. */
    boolean refresh() {
        List<T> found = new ArrayList<>(leaders);
        boolean complete = true;
        for (int i = 0; i < found.size(); i++) {
            if (!isLeader.test(found.get(i))) {
                Optional<T> successor = groups.get(i).stream().filter(isLeader).findFirst();
                found.set(i, successor.orElse(found.get(i)));
                complete &= successor.isPresent();
            }
        }
        leaders = found;
        return complete;
    }
}

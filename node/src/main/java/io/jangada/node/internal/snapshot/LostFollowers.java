package io.jangada.node.internal.snapshot;

import io.jangada.raft.Input;
import io.jangada.raft.ServerId;

import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** The followers that have lost their snapshot and have been offered no usable one. */
final class LostFollowers {
    private final SortedSet<ServerId> followers = new TreeSet<>();
    private final Consumer<Input> step;
    private final Runnable compactFirstEntry;

    LostFollowers(Consumer<Input> step, Runnable compactFirstEntry) {
        this.step = step;
        this.compactFirstEntry = compactFirstEntry;
    }

    void add(ServerId follower) {
        followers.add(follower);
    }

    boolean isEmpty() {
        return followers.isEmpty();
    }

    void clear() {
        followers.clear();
    }

    /** Makes the core offer them its snapshot, which it does only in place of compacted entries. */
    void offerSnapshot() {
        if (followers.isEmpty()) {
            return;
        }
        compactFirstEntry.run();
        while (!followers.isEmpty()) {
            // The core has ignored the follower's rejections.
            step.accept(new Input.Lost(followers.removeFirst()));
        }
    }
}

package io.jangada.sim.internal.cluster;

import io.jangada.raft.Input;
import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.sim.world.Coverage;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures which abstract cluster states and role transitions a run reaches. An abstract state
 * ignores member ids. For each member it holds the role, how many terms the member is behind, and
 * roughly how far its log, commit index and durable index lag.
 */
final class StateCoverage {
    private static final List<String> ROLE_NAMES =
            List.of("start", "follower", "pre-candidate", "candidate", "leader");
    private static final int ROLE_COUNT = ROLE_NAMES.size();

    private final List<@Nullable Status> members = new ArrayList<>();
    private final List<Class<?>> events = new ArrayList<>();
    private long[] steps = new long[0];
    private final Coverage coverage;

    StateCoverage(int members, Coverage coverage) {
        this.coverage = coverage;
        for (int i = 0; i < members; i++) {
            this.members.add(null);
        }
    }

    void stepped(int member, Input input, Status now) {
        Status before = members.get(member);
        int was = before == null ? 0 : number(before.role());
        int slot = slot(event(input), was, number(now.role()));
        steps[slot]++;
        if (!now.equals(before)) {
            members.set(member, now);
            recordClusterState();
        }
    }

    /** Returns the number of the input's type. Types are numbered as they first occur. */
    private int event(Input input) {
        Class<?> kind =
                input instanceof Input.Receive(var from, var message)
                        ? message.getClass()
                        : input.getClass();
        int event = events.indexOf(kind);
        if (event < 0) {
            event = events.size();
            events.add(kind);
            steps = Arrays.copyOf(steps, events.size() * ROLE_COUNT * ROLE_COUNT);
        }
        return event;
    }

    private static int slot(int event, int before, int after) {
        return (event * ROLE_COUNT + before) * ROLE_COUNT + after;
    }

    private static int number(Standing role) {
        return switch (role) {
            case FOLLOWER -> 1;
            case PRE_CANDIDATE -> 2;
            case CANDIDATE -> 3;
            case LEADER -> 4;
        };
    }

    void crashed(int member) {
        members.set(member, null);
        recordClusterState();
    }

    /**
     * Adds the transitions to the coverage, each as the role before, the input and the role after.
     */
    void publishTransitions() {
        for (int event = 0; event < events.size(); event++) {
            for (int before = 0; before < ROLE_COUNT; before++) {
                for (int after = 0; after < ROLE_COUNT; after++) {
                    long times = steps[slot(event, before, after)];
                    if (times > 0) {
                        String what = events.get(event).getSimpleName();
                        coverage.count(
                                "step %s, %s, %s"
                                        .formatted(
                                                ROLE_NAMES.get(before),
                                                what,
                                                ROLE_NAMES.get(after)),
                                times);
                    }
                }
            }
        }
    }

    private void recordClusterState() {
        long term = 0;
        long last = 0;
        long commit = 0;
        for (Status member : members) {
            if (member != null) {
                term = Math.max(term, member.currentTerm());
                last = Math.max(last, member.lastLogIndex());
                commit = Math.max(commit, member.commitIndex());
            }
        }
        int[] each = new int[members.size()];
        for (int i = 0; i < each.length; i++) {
            Status member = members.get(i);
            if (member != null) {
                int kind = number(member.role());
                kind = 4 * kind + (int) Math.min(3, term - member.currentTerm());
                kind = 4 * kind + bucket(last - member.lastLogIndex());
                kind = 4 * kind + bucket(commit - member.commitIndex());
                each[i] = 4 * kind + bucket(member.lastLogIndex() - member.durableIndex());
            }
        }
        Arrays.sort(each);
        long state = each.length;
        for (int member : each) {
            state = (state ^ member) * 0x9e37_79b9_7f4a_7c15L;
            state ^= state >>> 29;
        }
        coverage.recordState(state);
    }

    /** Returns the bucket of a count: none, one, a few or many. */
    private static int bucket(long entries) {
        if (entries < 2) {
            return (int) entries;
        }
        return entries < 10 ? 2 : 3;
    }
}

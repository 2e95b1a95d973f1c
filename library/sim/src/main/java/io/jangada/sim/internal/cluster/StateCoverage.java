package io.jangada.sim.internal.cluster;

import io.jangada.raft.Standing;
import io.jangada.raft.Status;
import io.jangada.raft.internal.Input;
import io.jangada.sim.world.Coverage;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures which abstract cluster states and role transitions a run reaches. An abstract state
 * ignores member ids. For each member it holds the role, how many terms the member is behind, and
 * roughly how far its log, commit index and durable index lag.
 */
final class StateCoverage {
    private static final List<String> ROLE_NAMES =
            List.of("start", "follower", "pre-candidate", "candidate", "leader");

    /** The roles are indexes into {@link #ROLE_NAMES}. */
    private record Transition(int before, Class<?> input, int after) {
        String label() {
            return "step %s, %s, %s"
                    .formatted(
                            ROLE_NAMES.get(before), input.getSimpleName(), ROLE_NAMES.get(after));
        }
    }

    private final List<@Nullable Status> members;
    private final Map<Transition, Long> transitions = new LinkedHashMap<>();
    private final Coverage coverage;

    StateCoverage(int members, Coverage coverage) {
        this.coverage = coverage;
        this.members = Arrays.asList(new Status[members]);
    }

    void stepped(int member, Input input, Status now) {
        Status before = members.get(member);
        int was = before == null ? 0 : number(before.role());
        Object event = input instanceof Input.Receive receive ? receive.message() : input;
        transitions.merge(new Transition(was, event.getClass(), number(now.role())), 1L, Long::sum);
        if (!now.equals(before)) {
            members.set(member, now);
            recordClusterState();
        }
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
        transitions.forEach((transition, times) -> coverage.count(transition.label(), times));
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

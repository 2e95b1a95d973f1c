package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.PackedEntry;
import io.jangada.sim.explore.model.ServerState;

import org.jspecify.annotations.Nullable;

/**
 * Checks I3, log matching: two logs with the same term at an index are identical up to it, in
 * memory and on disk.
 */
final class LogMatchingInvariant implements ModelInvariant.OfState {
    @Override
    public String name() {
        return "I3";
    }

    @Override
    public @Nullable String check(ClusterModelState world) {
        for (int a = 1; a < world.servers().length; a++) {
            ServerState one = world.servers()[a];
            for (int b = a; b < world.servers().length; b++) {
                ServerState other = world.servers()[b];
                if (!match(one.log, other.log)
                        || !match(one.log, other.disk.log())
                        || !match(one.disk.log(), other.log)
                        || !match(one.disk.log(), other.disk.log())) {
                    return "logs differ before an entry that they share: " + one + " | " + other;
                }
            }
        }
        return null;
    }

    private static boolean match(long[] one, long[] other) {
        for (int i = Math.min(one.length, other.length) - 1; i >= 0; i--) {
            if (PackedEntry.term(one[i]) == PackedEntry.term(other[i])) {
                return ClusterModelState.isPrefix(one, i + 1, other);
            }
        }
        return true;
    }
}

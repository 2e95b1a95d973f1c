package io.jangada.sim.explore.invariant;

import io.jangada.sim.explore.model.ClusterModelState;
import io.jangada.sim.explore.model.ServerTransition;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * One safety invariant from docs/rules.md. An invariant checks either one transition of one server
 * or a whole cluster state, however that state was reached.
 */
public sealed interface ModelInvariant {
    String name();

    /** An invariant over one transition of one server. */
    non-sealed interface OfTransition extends ModelInvariant {
        /** Returns a description of the violation, or null if the invariant holds. */
        @Nullable String check(ServerTransition turn);
    }

    /** An invariant over a whole cluster state. */
    non-sealed interface OfState extends ModelInvariant {
        /** Returns a description of the violation, or null if the invariant holds. */
        @Nullable String check(ClusterModelState world);
    }

    List<OfTransition> OF_TRANSITION =
            List.of(
                    new NoFailureInvariant(),
                    new AppendOnlyInvariant(),
                    new MonotonicityInvariant(),
                    new IndexOrderInvariant(),
                    new DurableBeforeSendInvariant(),
                    new SnapshotLabelInvariant(),
                    new MembershipInvariant(),
                    new FreshReadInvariant(),
                    new ReadmissionInvariant());

    List<OfState> OF_STATE =
            List.of(
                    new ElectionSafetyInvariant(),
                    new OneVoteInvariant(),
                    new LogMatchingInvariant(),
                    new LeaderCompletenessInvariant(),
                    new StateMachineSafetyInvariant(),
                    new CommitDurabilityInvariant());

    static @Nullable ModelViolation check(ServerTransition turn) {
        for (OfTransition each : OF_TRANSITION) {
            String description = each.check(turn);
            if (description != null) {
                return new ModelViolation(each.name(), description);
            }
        }
        return null;
    }

    static @Nullable ModelViolation check(ClusterModelState world) {
        for (OfState each : OF_STATE) {
            String description = each.check(world);
            if (description != null) {
                return new ModelViolation(each.name(), description);
            }
        }
        return null;
    }
}

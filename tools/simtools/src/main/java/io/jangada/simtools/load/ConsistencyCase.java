package io.jangada.simtools.load;

import io.jangada.simtools.load.consistency.ConsistencyLoad;

import java.util.Locale;

/**
 * The situations that a run of {@link ConsistencyLoad} counts in its coverage.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public enum ConsistencyCase {
    COMMAND_SKIPPED,
    COMMAND_CHANGED,
    CHECKED_BEFORE_ANY_DIVERGENCE,

    AGREED,
    INCONCLUSIVE,
    OUTVOTED,
    OUTVOTED_AS_LEARNER,
    OUTVOTED_AT_START,
    DISPUTED,
    DISPUTED_BY_TWO_VOTERS,
    DISPUTED_IN_EVEN_SPLIT,
    DISPUTED_WITH_THREE_STATES,
    VERDICT_IN_JOINT_CONFIGURATION,
    START_CHECK_SKIPPED,
    REBUILD_POSTPONED,
    REBUILT,
    REBUILD_REPEATS_OWN_LOG,
    OUTVOTED_BY_SOLE_VOTER,
    STARTED_WITH_ALARM,
    RESTORED_WITH_ALARM,
    RESTORED_DURING_HASH,
    OLDER_CHECK_REPLAYED,
    OLDER_DISARM_REPLAYED,
    ALARM_CLEARED_BY_CHECK,
    ALARM_CLEARED_BY_DISARM,
    ENDED_IN_AGREEMENT,
    ENDED_WITHOUT_MAJORITY;

    private final String label =
            "consistency: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');

    /** Whether 200 seeds of the mix are enough to reach this case. */
    public boolean isCommon() {
        return switch (this) {
            case VERDICT_IN_JOINT_CONFIGURATION, RESTORED_DURING_HASH, REBUILD_REPEATS_OWN_LOG ->
                    false;
            default -> true;
        };
    }

    /** Returns the name of the coverage counter. */
    public String label() {
        return label;
    }
}

package io.jangada.sim.internal.world;

import io.jangada.sim.world.Coverage;

import java.util.Locale;

/**
 * The situations that a run with durable state machines counts in its {@link Coverage}.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public enum DurableCase {
    STARTED_FROM_STORED_STATE,
    STARTED_WITHOUT_UNFLUSHED_TAIL,
    STARTED_AHEAD_OF_CHECKPOINT,
    STARTED_AHEAD_OF_LOG,
    LOG_COMPACTED_WITHOUT_SNAPSHOT,
    SEEKABLE_SNAPSHOT_RESTORED,
    PLAIN_SNAPSHOT_RESTORED,
    CRASHED_AFTER_RESTORE,
    BACKUP_TAKEN,
    LOST_STATE_REBUILT_FROM_SNAPSHOT,
    LOST_STATE_REBUILT_FROM_LOG,

    /** Needs client sessions. */
    SAVED_RESULT_READ,

    /** This and the following cases need the database. */
    CRASHED_BEFORE_ACTIVATION,
    CRASHED_AFTER_ACTIVATION;

    private final String label = "durable: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');

    /** Returns the name of the coverage counter. */
    public String label() {
        return label;
    }
}

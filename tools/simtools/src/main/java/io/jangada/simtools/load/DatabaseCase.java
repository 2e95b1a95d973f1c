package io.jangada.simtools.load;

import io.jangada.simtools.load.database.DatabaseLoad;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The situations that {@link DatabaseLoad} counts, to show that its checks had work to do. */
public enum DatabaseCase {
    RANGE_CUT_BY_LIMIT,
    RANGE_AT_OLD_REVISION,
    REVISION_WAS_COMPACTED,
    TRANSACTION_CHANGED_SEVERAL_KEYS,
    NESTED_TRANSACTION_RAN,
    DELETE_RETURNED_SEVERAL_KEYS,
    RESULT_OVER_LIMIT,
    COMPACTION,
    AUTO_COMPACTION,
    LEASE_RENEWED,
    LEASE_EXPIRED,
    LEASE_CHECKPOINT,
    LEASE_REVOKED_WITH_KEYS,
    STALE_LEASE_KEEPER_REFUSED,
    USER_WAS_AUTHORIZED,
    PERMISSION_DENIED,
    AUTH_REVISION_WAS_STALE,
    PROPOSAL_REFUSED_AS_NOT_APPLIED,
    PROPOSAL_APPLIED_DESPITE_TIMEOUT,
    HISTORY_CHECKED_AFTER_SNAPSHOT,
    WATCH_EVENTS_DELIVERED,
    WATCH_EVENT_AT_COMPACTION_REVISION,
    WATCH_PROGRESS_REPORTED,
    WATCH_PAUSED_BY_BACKPRESSURE,
    WATCH_CANCELLED_BY_COMPACTION,
    WATCH_RESUMED_ON_ANOTHER_MEMBER,
    WATCH_OPEN_DURING_SNAPSHOT_LOAD;

    private final String label = "database: " + name().toLowerCase(Locale.ROOT).replace('_', ' ');

    /** The name in a run's coverage. */
    String label() {
        return label;
    }

    public static List<String> labels() {
        return Stream.of(values()).map(DatabaseCase::label).toList();
    }
}

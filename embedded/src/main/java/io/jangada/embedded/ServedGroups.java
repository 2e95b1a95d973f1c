package io.jangada.embedded;

import org.jspecify.annotations.Nullable;

/** The cluster and the groups that a process offers to clients and administrators. Thread-safe. */
final class ServedGroups {
    private final String cluster;

    /** Null before the start has ended, and after the close. */
    private volatile @Nullable GroupLookup groups;

    ServedGroups(String cluster) {
        this.cluster = cluster;
    }

    void serve(GroupLookup started) {
        groups = started;
    }

    void stopServing() {
        groups = null;
    }

    GroupLookup groups() {
        GroupLookup current = groups;
        if (current == null) {
            throw RaftExceptions.of(FailureReason.STOPPED, "this member is starting or stopping");
        }
        return current;
    }

    void requireCluster(String expected) {
        if (!expected.equals(cluster)) {
            throw RaftExceptions.of(
                    FailureReason.INVALID,
                    "this member belongs to cluster \"%s\", not %s"
                            .formatted(cluster, Arguments.quote(expected)));
        }
    }
}

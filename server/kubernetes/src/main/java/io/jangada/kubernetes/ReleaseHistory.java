package io.jangada.kubernetes;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Identifies the history that a release serves. Founding or restoring again repeats a cluster ID,
 * but no incarnation. Forcing a cluster keeps an incarnation, but changes the cluster ID.
 *
 * @param incarnations those of the data directories that have taken part in the history
 */
record ReleaseHistory(long clusterId, List<Long> incarnations) {
    static final int INCARNATIONS_MAX = 256;

    ReleaseHistory {
        incarnations = List.copyOf(incarnations);
    }

    static ReleaseHistory of(PodVolume.Data data) {
        return new ReleaseHistory(data.record().clusterId(), List.of()).with(data);
    }

    boolean includes(PodVolume.Data data) {
        return clusterId == data.record().clusterId()
                && (incarnations.contains(data.incarnation())
                        || !Collections.disjoint(incarnations, data.peers()));
    }

    /** In a full list, only a member's own incarnation displaces another, so the updates end. */
    ReleaseHistory with(PodVolume.Data data) {
        List<Long> next = new ArrayList<>(incarnations);
        if (!next.contains(data.incarnation())) {
            next.addFirst(data.incarnation());
        }
        next.addAll(data.peers());
        return new ReleaseHistory(
                clusterId, next.stream().distinct().limit(INCARNATIONS_MAX).toList());
    }
}

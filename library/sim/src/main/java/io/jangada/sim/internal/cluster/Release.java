package io.jangada.sim.internal.cluster;

import io.jangada.node.ClusterVersion;
import io.jangada.node.VersionSupport;

/** What a host runs. An upgrade leads to an imagined release with one more cluster version. */
public enum Release {
    /** This release. */
    CURRENT(ClusterVersion.LATEST, ClusterVersion.LATEST),
    /** This release, which holds the cluster at the initial version. */
    CURRENT_HELD(ClusterVersion.LATEST, ClusterVersion.INITIAL),
    /** The next release, which holds the cluster at the initial version. */
    NEXT_HELD(ClusterVersion.LATEST + 1, ClusterVersion.INITIAL),
    /** The next release, which raises the version beyond what this one supports. */
    NEXT(ClusterVersion.LATEST + 1, ClusterVersion.LATEST + 1);

    private final int highest;
    private final int allowed;

    Release(int highest, int allowed) {
        this.highest = highest;
        this.allowed = allowed;
    }

    VersionSupport support() {
        return new VersionSupport(name(), ClusterVersion.INITIAL, highest, allowed);
    }
}

package io.jangada.sim.internal.cluster;

import io.jangada.node.ClusterVersion;
import io.jangada.node.VersionSupport;

/** What a host runs. An upgrade leads from the last release to this one. */
public enum Release {
    /** The last release with a hold at the initial version, which writes old data. */
    PREVIOUS_PLAIN(ClusterVersion.LATEST - 1, ClusterVersion.INITIAL),

    /** The last release, which does not support the latest version. */
    PREVIOUS(ClusterVersion.LATEST - 1, ClusterVersion.LATEST - 1),

    /** This release, which holds the cluster at the version of the last one. */
    CURRENT_HELD(ClusterVersion.LATEST, ClusterVersion.LATEST - 1),

    /** This release. */
    CURRENT(ClusterVersion.LATEST, ClusterVersion.LATEST);

    private final int highest;
    private final int allowed;

    Release(int highest, int allowed) {
        this.highest = highest;
        this.allowed = allowed;
    }

    /** Whether this is the last release. */
    public boolean isPrevious() {
        return highest < ClusterVersion.LATEST;
    }

    VersionSupport support() {
        return new VersionSupport(name(), ClusterVersion.INITIAL, highest, allowed);
    }
}

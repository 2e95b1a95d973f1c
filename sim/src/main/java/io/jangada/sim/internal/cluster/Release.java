package io.jangada.sim.internal.cluster;

import io.jangada.node.ClusterVersion;
import io.jangada.node.VersionSupport;
import io.jangada.sim.world.Profile;

/** What a host runs. */
public enum Release {
    /** Behaves as 0.4.0: supports only the initial cluster version, and stops at anything newer. */
    OLD(VersionSupport.UNADVERTISED),
    /** Supports the latest version, but holds the cluster at the initial one. */
    HELD(VersionSupport.of("new", ClusterVersion.INITIAL)),
    /** The default of {@link Profile#LEGACY}, which never raises the cluster version. */
    BARE(VersionSupport.DEFAULT),

    NEW(VersionSupport.of("new", ClusterVersion.LATEST));

    @SuppressWarnings("ImmutableEnumChecker") // A record of a string and numbers.
    private final VersionSupport support;

    Release(VersionSupport support) {
        this.support = support;
    }

    VersionSupport support() {
        return support;
    }
}

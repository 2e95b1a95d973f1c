package io.jangada.node;

/**
 * The cluster versions. A cluster's version says which commands, messages and file formats its
 * members may use. It is part of the replicated state: the leader raises it through the log once
 * every member allows a higher one, and it never falls. A new cluster is founded at the highest
 * version that its known members allow.
 *
 * @see VersionSupport
 * @see Node#clusterVersion
 * @see StateMachine#clusterVersionRaised
 */
public final class ClusterVersion {
    /** The version of an empty log, and of the data of release 0.4.0. */
    public static final int INITIAL = 1;

    /**
     * The lowest version at which a member serves proposals and reads. Data of a lower version is
     * only replayed, and the first leader raises it.
     */
    public static final int MINIMUM = 4;

    /** The highest version that this release supports. Release 0.8.0 supports up to 4. */
    public static final int LATEST = 5;

    private ClusterVersion() {}
}

package io.jangada.server.etcd.state;

import io.jangada.backup.etcdfile.EtcdSchema;

/**
 * Jangada's version and the etcd version that the server reports. The latter is a plain version
 * number, because clients use it to decide which requests to send.
 */
public final class ReportedVersions {
    /** The version of Jangada itself. The other constants are etcd versions. */
    public static final String JANGADA = "0.9.0";

    public static final String SERVER = "3.7.0";

    /** The format of backups, which etcd 3.6 restores. */
    public static final String STORAGE = EtcdSchema.REPORTED_VERSION;

    /** Below this cluster version, a member may run a release that reports etcd 3.6. */
    private static final int ETCD_3_7_CLUSTER_VERSION = 4;

    private ReportedVersions() {}

    /** Returns the major and minor etcd version that every member reports at least. */
    public static String cluster(int clusterVersion) {
        return clusterVersion < ETCD_3_7_CLUSTER_VERSION ? "3.6" : "3.7";
    }

    /** Returns the body of {@code /version}. */
    public static String json(int clusterVersion) {
        return "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s.0\",\"storage\":\"%s\"}"
                .formatted(SERVER, cluster(clusterVersion), STORAGE);
    }
}

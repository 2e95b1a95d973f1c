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

    /** The major and minor etcd version that every member reports at least. */
    public static final String CLUSTER = "3.7";

    /** The body of {@code /version}. */
    public static final String JSON =
            "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s.0\",\"storage\":\"%s\"}"
                    .formatted(SERVER, CLUSTER, STORAGE);

    private ReportedVersions() {}
}

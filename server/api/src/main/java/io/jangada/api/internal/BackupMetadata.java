package io.jangada.api.internal;

import io.grpc.Metadata;

/** Jangada's additions to the Snapshot call. etcd ignores them. */
public final class BackupMetadata {
    /** The file format that the client asks for: {@code etcd}, {@code jangada} or {@code auto}. */
    public static final Metadata.Key<String> FORMAT =
            Metadata.Key.of("jangada-backup-format", Metadata.ASCII_STRING_MARSHALLER);

    /** With {@code true}, the client accepts a backup that may lack acknowledged writes. */
    public static final Metadata.Key<String> LOCAL =
            Metadata.Key.of("jangada-backup-local", Metadata.ASCII_STRING_MARSHALLER);

    private BackupMetadata() {}

    /**
     * Returns the error for a backup that is not known to be current, and was not asked to be
     * local.
     */
    public static String describeRefusal(String cause) {
        return "no backup was taken: %s; ask a member that has a quorum, or accept a backup that may lack acknowledged writes with \"jangada snapshot save --local\""
                .formatted(cause);
    }
}

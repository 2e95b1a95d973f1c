package io.jangada.api.internal;

import io.grpc.Metadata;

/** Jangada's addition to the Snapshot call. etcd ignores it. */
public final class BackupMetadata {
    /** The file format that the client asks for: {@code etcd}, {@code jangada} or {@code auto}. */
    public static final Metadata.Key<String> FORMAT =
            Metadata.Key.of("jangada-backup-format", Metadata.ASCII_STRING_MARSHALLER);

    private BackupMetadata() {}
}

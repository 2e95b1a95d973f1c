package io.jangada.backup.archive;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;

/** Chooses the kind of a target by its location. */
public final class BackupTargets {
    private BackupTargets() {}

    /**
     * Returns the target at {@code location}, without contacting it.
     *
     * @param dataDir the directory of the member that writes to it; null for a tool
     * @throws IllegalArgumentException if the location is malformed; the message says why
     */
    public static BackupTarget open(String location, @Nullable Path dataDir) {
        if (location.startsWith(S3Location.SCHEME)) {
            return new S3Target(S3Location.parse(location));
        }
        if (location.isBlank() || location.contains("://")) {
            // The rest of a URL may hold a password.
            throw new IllegalArgumentException(
                    "\"%s\" is neither a directory nor s3://BUCKET/PREFIX"
                            .formatted(location.replaceFirst("(?s)://.*", "://...")));
        }
        return new DirectoryTarget(Path.of(location), dataDir);
    }
}

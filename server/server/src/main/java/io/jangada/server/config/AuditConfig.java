package io.jangada.server.config;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.List;

/**
 * The settings of the audit log.
 *
 * @param fileBytesMax the size that no file exceeds
 * @param filesMax the number of files, including the current one
 * @param reads whether successful reads get a line too
 */
public record AuditConfig(Path path, long fileBytesMax, int filesMax, boolean reads) {

    /** Returns null if no path is set. */
    static @Nullable AuditConfig of(Flags flags, List<String> warnings) throws StartupException {
        String path = flags.text(ServerFlags.AUDIT_LOG_PATH);
        AuditConfig config =
                new AuditConfig(
                        DataLocation.path(ServerFlags.AUDIT_LOG_PATH.name(), path),
                        flags.get(ServerFlags.AUDIT_LOG_MAX_BYTES, warnings),
                        flags.get(ServerFlags.AUDIT_LOG_MAX_FILES, warnings).intValue(),
                        flags.get(ServerFlags.AUDIT_LOG_READS));
        if (List.of("-", "stdout", "stderr").contains(path)) {
            throw new StartupException(
                    ServerFlags.AUDIT_LOG_PATH
                            + " must name a file, was "
                            + path
                            + "; the audit log cannot go to a standard stream");
        }
        return path.isEmpty() ? null : config;
    }
}

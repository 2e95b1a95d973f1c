package io.jangada.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/**
 * Checks that other users of the machine have no access to the data directory and the private keys.
 */
final class FilePermissionCheck {
    private static final String NO_GROUP_OR_OTHER_ACCESS = "------";
    private static final String NO_OTHER_ACCESS = "---";

    private FilePermissionCheck() {}

    /**
     * Checks a data directory. {@code --secure} rejects a symbolic link, because a user who can
     * replace the link controls where the member writes.
     */
    static void checkDataDirectory(Path directory, boolean secure, List<String> warnings)
            throws StartupException {
        if (secure && Files.isSymbolicLink(directory)) {
            throw new StartupException(
                    "--secure: --data-dir "
                            + directory
                            + " is a symbolic link; give the directory itself");
        }
        check(directory, "700", secure, warnings);
    }

    /**
     * Adds a line to {@code warnings} if any user other than the owner has access to {@code path}.
     *
     * @param mode the recommended mode, in the syntax of {@code chmod}
     * @param secure whether to reject a path that all users, not only its group, have access to
     */
    static void check(Path path, String mode, boolean secure, List<String> warnings)
            throws StartupException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(path, PosixFileAttributeView.class);
        if (view == null || !Files.exists(path)) {
            return;
        }
        String permissions;
        try {
            permissions = PosixFilePermissions.toString(view.readAttributes().permissions());
        } catch (IOException unknown) {
            return; // The code that reads the file next reports the error.
        }
        String line =
                "%s is accessible to other users (%s); run: chmod %s %1$s"
                        .formatted(path, permissions, mode);
        if (secure && !permissions.endsWith(NO_OTHER_ACCESS)) {
            throw new StartupException("--secure: " + line);
        }
        if (!permissions.endsWith(NO_GROUP_OR_OTHER_ACCESS) && !warnings.contains(line)) {
            warnings.add(line);
        }
    }
}

package io.jangada.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Whether what is for a member alone is kept from the other users of its machine. */
final class Privacy {
    private static final String NOBODY_ELSE = "------";
    private static final String NOT_EVERYBODY = "---";

    private Privacy() {}

    /** Of a data directory. Who may replace a link decides where a member writes. */
    static void checkData(Path directory, boolean strict, List<String> warnings)
            throws CannotStart {
        if (strict && Files.isSymbolicLink(directory)) {
            throw new CannotStart(
                    "--secure: --data-dir " + directory + " is a link; name the directory itself");
        }
        check(directory, "700", strict, warnings);
    }

    /**
     * Adds a line to {@code warnings} if others than its owner may do anything with {@code path}.
     *
     * @param mode that would be right, as {@code chmod} takes it
     * @param strict refuses what is open to everybody, and not only to a group
     */
    static void check(Path path, String mode, boolean strict, List<String> warnings)
            throws CannotStart {
        PosixFileAttributeView view =
                Files.getFileAttributeView(path, PosixFileAttributeView.class);
        if (view == null || !Files.exists(path)) {
            return;
        }
        String permissions;
        try {
            permissions = PosixFilePermissions.toString(view.readAttributes().permissions());
        } catch (IOException unknown) {
            return; // Whoever reads it next says what is wrong.
        }
        String line = "%s is open to others (%s): chmod %s %1$s".formatted(path, permissions, mode);
        if (strict && !permissions.endsWith(NOT_EVERYBODY)) {
            throw new CannotStart("--secure: " + line);
        }
        if (!permissions.endsWith(NOBODY_ELSE) && !warnings.contains(line)) {
            warnings.add(line);
        }
    }
}

package io.jangada.server;

import java.nio.file.Path;

/**
 * The training run for the AOT cache of {@code snapshot status} and {@code snapshot restore}. The
 * build runs it as {@code SnapshotTraining DIRECTORY}, on the backup that {@link Training} has
 * left.
 */
public final class SnapshotTraining {
    private SnapshotTraining() {}

    /** Exits with 0 if both commands have succeeded. */
    public static void main(String[] arguments) throws InterruptedException {
        String backup = Path.of(arguments[0], Training.BACKUP).toString();
        if (Main.run("snapshot", "status", backup) != 0) {
            System.exit(Main.EXIT_FAILURE);
        }
        String directory = Path.of(arguments[0], "restored").toString();
        Main.main(new String[] {"snapshot", "restore", backup, "--data-dir", directory});
    }
}

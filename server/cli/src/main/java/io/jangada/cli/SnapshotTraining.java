package io.jangada.cli;

import io.jangada.cli.tool.ToolRunner;
import io.jangada.server.training.Training;

import java.nio.file.Path;

/**
 * The training run for the AOT cache of {@code snapshot status} and {@code snapshot restore}. The
 * build runs it as {@code SnapshotTraining DIRECTORY}, on the backup that {@link Training} has
 * left.
 */
public final class SnapshotTraining {
    private SnapshotTraining() {}

    /** Exits with 0 if both commands have succeeded. */
    public static void main(String[] arguments) {
        String backup = Path.of(arguments[0], Training.BACKUP).toString();
        if (ToolRunner.run("snapshot", "status", backup) != 0) {
            System.exit(1);
        }
        String directory = Path.of(arguments[0], "restored").toString();
        Main.main(new String[] {"snapshot", "restore", backup, "--data-dir", directory});
    }
}

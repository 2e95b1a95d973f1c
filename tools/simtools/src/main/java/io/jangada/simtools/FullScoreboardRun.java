package io.jangada.simtools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs every command behind the scoreboard page, each in a process of its own. The commands write
 * their own results. A file lists those that have not succeeded yet, so that a later run resumes.
 */
record FullScoreboardRun(Path root) {
    static final String PENDING_FILE = ".jangada/scoreboard-pending";

    /** Runs a command, and returns whether it succeeded. */
    interface CommandRunner {
        boolean run(String command) throws IOException, InterruptedException;
    }

    static List<String> commands() {
        return Stream.of(
                        RowResult.ROWS.keySet().stream()
                                .map(row -> RowResult.command(row) + " --write"),
                        Stream.of(RealProcessRow.values()).map(RealProcessRow::command),
                        Stream.of(
                                "./jangada sim --seeds 1000 --write",
                                "./jangada sim --mutants --write"))
                .flatMap(commands -> commands)
                .toList();
    }

    /** Returns the commands that failed. With {@code again}, it ignores an unfinished run. */
    List<String> run(boolean again, CommandRunner runner) throws IOException, InterruptedException {
        Path file = root.resolve(PENDING_FILE);
        List<String> pending = new ArrayList<>(commands());
        if (!again && Files.exists(file)) {
            pending.retainAll(Files.readAllLines(file));
        }
        save(pending);
        for (String command : List.copyOf(pending)) {
            Main.print("== %s (%d pending)".formatted(command, pending.size()));
            if (runner.run(command)) {
                pending.remove(command);
                save(pending);
            }
        }
        return pending;
    }

    /** The file stays when it is empty, so that repeating a finished run measures nothing. */
    private void save(List<String> pending) throws IOException {
        Files.createDirectories(root.resolve(".jangada"));
        Path part = Files.write(root.resolve(PENDING_FILE + ".part"), pending);
        Files.move(part, root.resolve(PENDING_FILE), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Runs a command in the checkout. If this process is terminated, so is the command. */
    boolean execute(String command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command.split(" ", -1))
                        .directory(root.toFile())
                        .inheritIO()
                        .start();
        Thread stop =
                new Thread(() ->
                        Stream.concat(Stream.of(process.toHandle()), process.descendants())
                                .toList()
                                .forEach(ProcessHandle::destroy));
        Runtime.getRuntime().addShutdownHook(stop);
        int status = process.waitFor();
        // This throws during a shutdown, so the next command does not start.
        Runtime.getRuntime().removeShutdownHook(stop);
        return status == 0;
    }
}

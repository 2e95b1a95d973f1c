package io.jangada.simtools;

import static io.jangada.simtools.Main.print;

import io.jangada.simtools.storage.RowTally;
import io.jangada.simtools.storage.ScoreboardRow;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * The {@code scoreboard} command: runs every case of simulated scoreboard rows and prints the
 * results.
 */
@Command(
        name = "scoreboard",
        mixinStandardHelpOptions = true,
        description = {
            "Runs simulated rows of the fault scoreboard, docs/reference/scoreboard.md.",
            "   1  power cuts at every log write     14  corruption of every stored byte",
            "   2  corrupt entries in a cluster      15  wiped and rolled-back disks",
            "   3  corrupt entries, lagging members  16  lost and duplicated messages",
            "   4  corrupt and unreadable blocks     17  leader cut off in one direction",
            "   5  corrupt snapshots                 18  partial partitions",
            "   6  corrupt or outdated votes         19  flapping links",
            "   7  corruption on every member        20  paused leader",
            "   8  lost and misdirected writes       21  clock jumps and drift",
            "   9  failing disk operations           22  membership changes with crashes",
            "  10  full disks                        23  leadership transfers",
            "  11  slow and stuck disks              24  client retries in sessions",
            "  12  power cuts of all members         25  interrupted snapshot transfers",
            "  13  crashes in critical operations    26  rolling upgrades",
            "                                        31  state machines on disk"
        },
        footer = {
            "",
            "Examples:",
            "  jangada scoreboard                 run all simulated rows",
            "  jangada scoreboard 1 14 --write    run two rows and update the page",
            "  jangada scoreboard --all           measure the whole page, or resume that",
            "",
            "Exit status: 0 if no violation was found, 1 if one was or an argument is",
            "invalid. A row can miss its pass criterion without any violation."
        })
final class ScoreboardCommand implements Callable<Integer> {
    private static final int VIOLATIONS_SHOWN_MAX = 20;

    @Parameters(
            arity = "0..*",
            paramLabel = "ROW",
            description = "Numbers of the rows to run (default: all simulated rows).")
    List<Integer> rows = new ArrayList<>();

    @Option(
            names = "--write",
            description =
                    "Write the result to docs/scoreboard/ROW.json and to the scoreboard page.")
    boolean write;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "Number of worker threads (default: one for each core).")
    int threads = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--all",
            description =
                    "Run and write every row and figure of the page, also those with real"
                            + " processes. Skips what an earlier --all has finished.")
    boolean all;

    @Option(names = "--again", description = "With --all, start from the first row.")
    boolean again;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (all) {
            return rows.isEmpty() ? runAll() : Main.fail("--all takes no rows, got " + rows);
        }
        if (again) {
            return Main.fail("--again needs --all");
        }
        List<Integer> wanted = rows.isEmpty() ? List.copyOf(RowResult.ROWS.keySet()) : rows;
        for (int row : wanted) {
            if (!RowResult.ROWS.containsKey(row)) {
                String why =
                        RealProcessRow.of(Integer.toString(row))
                                .map(real -> "needs real processes; run it with " + real.command())
                                .orElse(
                                        "is not implemented; the simulated rows are "
                                                + RowResult.ROWS.keySet());
                return Main.fail("row " + row + " " + why);
            }
        }
        if (threads < 1) {
            return Main.fail("--threads must be at least 1, was " + threads);
        }
        int exit = 0;
        for (int row : wanted) {
            exit |= run(Objects.requireNonNull(RowResult.ROWS.get(row)).get()) ? 0 : 1;
        }
        return exit;
    }

    private int runAll() throws IOException, InterruptedException {
        FullScoreboardRun run = new FullScoreboardRun(Main.root().toAbsolutePath());
        List<String> failed = run.run(again, run::execute);
        if (!failed.isEmpty()) {
            return Main.fail("these commands failed, and the next --all repeats them: " + failed);
        }
        print("every row is recorded in " + ScoreboardPage.FILE + "; --again starts a new run");
        return 0;
    }

    private boolean run(ScoreboardRow row) throws IOException, InterruptedException {
        print("row %d: %s".formatted(row.number(), row.title()));
        long started = System.nanoTime();
        RowTally tally = new RowTally();
        List<Supplier<RowTally>> tasks = new ArrayList<>();
        row.parts().forEach(part -> tasks.add(() -> runPart(part)));
        ParallelTasks.runAll(tasks, threads).forEach(tally::add);
        double seconds = Math.round((System.nanoTime() - started) / 1e8) / 10.0;
        tally.counts().forEach((what, times) -> print("%,12d  %s".formatted(times, what)));
        tally.violations().stream().limit(VIOLATIONS_SHOWN_MAX).forEach(Main::print);
        String figures = row.summary(tally.counts());
        long violations = tally.violationCount();
        String found = violations == 0 ? "no violations" : violations + " violations";
        print("%s in %.1f s: %s".formatted(found, seconds, figures));
        if (write) {
            Path root = Path.of(System.getProperty("jangada.root", "."));
            RowResult score =
                    new RowResult(
                            row.number(),
                            row.title(),
                            RowResult.command(row.number()),
                            commit(root),
                            LocalDate.now(ZoneOffset.UTC).toString(),
                            row.passed(tally),
                            violations,
                            seconds,
                            tally.counts());
            String name = Integer.toString(row.number());
            score.write(root, name, figures);
            Path page = root.resolve(ScoreboardPage.FILE);
            print("wrote " + RowResult.file(root, name) + " and " + page);
        }
        return violations == 0;
    }

    private static RowTally runPart(ScoreboardRow.Part part) {
        RowTally tally = new RowTally();
        tally.runPart(part);
        return tally;
    }

    /** Returns the commit that is checked out at {@code root}, or "unknown". */
    static String commit(Path root) throws IOException, InterruptedException {
        Process git =
                new ProcessBuilder("git", "-C", root.toString(), "rev-parse", "HEAD")
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        String head =
                new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return git.waitFor() == 0 ? head : "unknown";
    }
}

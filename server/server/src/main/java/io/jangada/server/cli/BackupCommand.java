package io.jangada.server.cli;

import io.jangada.api.internal.ProgressLine;
import io.jangada.backup.archive.Downloads;
import io.jangada.backup.archive.HistoryFile;
import io.jangada.backup.archive.MissingKeyException;
import io.jangada.backup.archive.RestorePoint;
import io.jangada.backup.archive.Timeline;
import io.jangada.backup.archive.TimelineKeyCheck;
import io.jangada.backup.archive.TimelineReport;
import io.jangada.embedded.internal.offline.BackupRestorer;
import io.jangada.kv.History;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ScratchDirectory;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.StringJoiner;
import java.util.concurrent.Callable;

/** {@code jangada backup list|verify|export}: the tools for a continuous backup. */
@Command(
        name = "backup",
        description = {
            "Inspects what \"server --backup-to\" has written. It needs no running cluster.",
            "\"snapshot restore --from\" restores a cluster from it.",
            "\"backup now\" makes a running cluster upload its changes, and waits for that."
        },
        subcommands = {
            BackupCommand.ListCommand.class,
            BackupCommand.CheckCommand.class,
            BackupCommand.ExportCommand.class,
            BackupPairsCommand.class,
            RecoverCommand.class
        },
        mixinStandardHelpOptions = true)
@SuppressWarnings("SystemOut")
public final class BackupCommand implements Callable<Integer> {
    @Override
    public Integer call() throws StartupException {
        throw new StartupException("backup needs a subcommand: now, list, verify or export");
    }

    /** The flags of all subcommands. */
    static final class From {
        @Option(
                names = "--from",
                paramLabel = "TARGET",
                required = true,
                description =
                        "The directory or s3://BUCKET/PREFIX of --backup-to, or one timeline in"
                                + " it.")
        private String location = "";

        @Mixin private BackupKeyOption keys = new BackupKeyOption();

        BackupLocation open() throws StartupException {
            return new BackupLocation(location, keys.read());
        }
    }

    interface Reporter {
        TimelineReport report(Timeline timeline) throws IOException;
    }

    /** Returns whether no timeline has a defect. */
    private static boolean printReports(From from, Reporter reporter) throws StartupException {
        boolean intact = true;
        StringJoiner missingKeys = new StringJoiner("\n");
        try (BackupLocation location = from.open()) {
            for (Timeline timeline : location.timelines()) {
                try {
                    intact &= print(timeline, reporter.report(timeline));
                    TimelineKeyCheck.run(timeline);
                } catch (MissingKeyException missing) {
                    missingKeys.add(missing.getMessage()); // Other timelines may have other keys.
                } catch (IOException failed) {
                    throw new StartupException("cannot read " + timeline, failed);
                }
            }
        }
        if (missingKeys.length() > 0) {
            throw new StartupException(missingKeys.toString());
        }
        return intact;
    }

    private static boolean print(Timeline timeline, TimelineReport report) throws IOException {
        System.out.printf(
                "%s (full backups: %d, files of changes: %d)%n",
                timeline, report.fullBackups(), report.changeFiles());
        for (History history : HistoryFile.list(timeline)) {
            System.out.println("  " + describe(history));
        }
        for (TimelineReport.Span span : report.spans()) {
            System.out.printf("  restorable from %s to %s%n", span.first(), span.last());
        }
        if (report.clockWarning() != null) {
            System.out.println("  " + report.clockWarning());
        }
        report.defects().forEach(defect -> System.out.println("  " + defect));
        return report.defects().isEmpty();
    }

    private static String describe(History history) {
        String parent =
                history.parentId() == 0
                        ? "no parent"
                        : "parent %016x up to revision %s"
                                .formatted(history.parentId(), history.forkRevision());
        return "history %s, %s, %s at %s"
                .formatted(
                        history.name(),
                        parent,
                        history.cause().text(),
                        Instant.ofEpochMilli(history.timeMillis()));
    }

    /** {@code jangada backup list}. */
    @Command(
            name = "list",
            description = "Prints the histories, the moments that can be restored, and the gaps.",
            mixinStandardHelpOptions = true)
    static final class ListCommand implements Callable<Integer> {
        @Mixin private From from = new From();

        @Override
        public Integer call() throws StartupException {
            printReports(from, TimelineReport::list);
            return 0;
        }
    }

    /** {@code jangada backup verify}. */
    @Command(
            name = "verify",
            description = {
                "Reads every file, and prints the moments that can be restored. Exits with 1 if"
                        + " there is a gap or a damaged file.",
                "TMPDIR needs room for one full backup."
            },
            mixinStandardHelpOptions = true)
    static final class CheckCommand implements Callable<Integer> {
        @Mixin private From from = new From();

        @Option(
                names = "--replay",
                description =
                        "Also apply all changes, and compare the store with the hashes that the"
                                + " leader has recorded. TMPDIR needs room for twice the store.")
        private boolean replays;

        @Option(
                names = "--max-age",
                paramLabel = "DURATION",
                description =
                        "Also exit with 1 unless a timeline had all changes of its cluster within"
                            + " this time, such as 10m. An idle cluster confirms that every 10 s.")
        private @Nullable String maxAge;

        private long matchedHashes;

        @Override
        public Integer call() throws StartupException, IOException {
            BackupAgeCheck age = maxAge == null ? null : BackupAgeCheck.parse(maxAge);
            try (ScratchDirectory scratch =
                    ScratchDirectory.in(SnapshotCommand.temporaryDirectory(Path.of(".")))) {
                Reporter verifier = timeline -> verify(timeline, scratch);
                boolean isIntact =
                        printReports(from, age == null ? verifier : age.around(verifier));
                boolean isRecent = age == null || age.printResult();
                if (!isIntact || !isRecent) {
                    return 1;
                }
                if (replays) {
                    System.out.println(
                            "Replayed all changes (recorded hashes that match: "
                                    + matchedHashes
                                    + ").");
                }
                System.out.println("Every file is intact, and there is no gap.");
                return 0;
            }
        }

        private TimelineReport verify(Timeline timeline, ScratchDirectory scratch)
                throws IOException {
            TimelineReport report;
            try (ProgressLine progress = ProgressLine.onStderr()) {
                report =
                        TimelineReport.verify(
                                timeline,
                                Downloads.parallel(scratch.resolve("full.db"), progress::update));
            }
            if (replays) {
                for (TimelineReport.Span span : report.spans()) {
                    try {
                        BackupLocation.replay(
                                timeline,
                                new RestorePoint.EndOf(span),
                                scratch,
                                (_, store) -> matchedHashes += store.hashes());
                    } catch (StartupException refused) {
                        report = report.withDefect(String.valueOf(refused.getMessage()));
                    }
                }
            }
            return report;
        }
    }

    /** {@code jangada backup export FILE}. */
    @Command(
            name = "export",
            description = "Writes one moment as a backup file in the format jangada.",
            sortOptions = false,
            mixinStandardHelpOptions = true)
    static final class ExportCommand implements Callable<Integer> {
        @Mixin private From from = new From();
        @Mixin private RestorePointOptions moment = new RestorePointOptions();

        @Parameters(
                paramLabel = "FILE",
                description = "File to write. Its disk needs room for twice the store.")
        private Path file = Path.of("");

        @Override
        public Integer call() throws StartupException, IOException {
            RestorePoint point = moment.point();
            Path folder = BackupRestorer.nearestExisting(file.toAbsolutePath().resolveSibling("."));
            try (BackupLocation location = from.open();
                    ScratchDirectory scratch = ScratchDirectory.in(folder)) {
                location.export(point, scratch, file);
            }
            return 0;
        }
    }
}

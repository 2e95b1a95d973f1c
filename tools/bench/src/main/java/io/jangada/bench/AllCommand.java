package io.jangada.bench;

import io.jangada.bench.PerformancePage.SavedRow;
import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.cluster.EtcdOption;
import io.jangada.bench.cluster.ExternalCommands;
import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.cluster.ServerProduct;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.rows.BenchRun;
import io.jangada.bench.rows.Row;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** The subcommand {@code all}: measures the rows of the performance page that have no result. */
@Command(
        name = "all",
        mixinStandardHelpOptions = true,
        description = {
            "Measures all rows of docs/reference/performance.md, and writes its tables.",
            "Each row is saved in docs/benchmarks when it ends, with its commit and machine.",
            "A saved row is skipped, so the same command resumes after an interruption.",
            "It takes hours, and needs idle cores and what \"bench faults\" needs."
        },
        footer = {
            "",
            "Examples:",
            "  jangada bench all                     measure the rows without a result",
            "  jangada bench all --row tls,groups    repeat a row and a table",
            "  jangada bench all --again             start a new set of figures"
        })
final class AllCommand implements Callable<Integer> {
    /** Measures rows of a table, saves each as it ends, and returns the failures. */
    interface TableRun {
        List<String> measure(PageTable table, List<Row> rows)
                throws IOException, InterruptedException;
    }

    @Option(
            names = "--row",
            split = ",",
            paramLabel = "ROW",
            description = "Delete the results of these rows or tables, and measure only them.")
    List<String> names = new ArrayList<>();

    @Option(names = "--again", description = "Delete all results first.")
    boolean again;

    @Mixin RunDirectory folder = new RunDirectory();
    @Mixin EtcdOption etcd = new EtcdOption();

    @Override
    public Integer call() throws IOException, InterruptedException {
        etcd.apply();
        requireAotCache();
        var page = new PerformancePage(Path.of(System.getProperty("jangada.root")));
        String commit = commit(page.root());
        String machine = machine() + ", with etcd " + folder.use(AllCommand::etcdVersion);
        TableRun run =
                (table, rows) ->
                        new BenchRun(rows, Main.settingsOf(table.arguments()), folder)
                                .measure((row, figures, text) ->
                                        page.save(
                                                table,
                                                row,
                                                new SavedRow(commit, machine, figures, text)));
        List<String> failures = measure(PageTable.ALL, page, run);
        failures.forEach(BenchOutput::progress);
        return failures.isEmpty() ? 0 : 1;
    }

    /** Returns the failures. A table that fails does not stop the next one. */
    List<String> measure(List<PageTable> tables, PerformancePage page, TableRun run)
            throws IOException, InterruptedException {
        requireKnownNames(tables);
        // Deleting comes first, so that a run without flags resumes an interrupted repetition.
        for (PageTable table : tables) {
            page.delete(table, again ? table.rows() : table.select(names));
        }
        List<String> failures = new ArrayList<>();
        for (PageTable table : tables) {
            try {
                List<Row> rows = names.isEmpty() ? page.missing(table) : table.select(names);
                if (!rows.isEmpty()) {
                    failures.addAll(run.measure(table, rows));
                }
                page.write(table);
            } catch (IOException failed) {
                failures.add(table.name() + " failed: " + failed.getMessage());
            }
        }
        return failures;
    }

    /** The launcher sets the property unless the cache is missing or older than a jar. */
    private static void requireAotCache() throws IOException {
        if (System.getProperty("jangada.aotCache") == null) {
            throw new IOException(
                    "the members have no AOT cache, so their figures would not be those of a"
                            + " release; remove target/built and run again without"
                            + " JANGADA_NO_BUILD");
        }
    }

    private void requireKnownNames(List<PageTable> tables) {
        if (again && !names.isEmpty()) {
            throw new IllegalArgumentException("give either --again or --row");
        }
        List<String> known =
                tables.stream()
                        .flatMap(table ->
                                Stream.concat(
                                        Stream.of(table.name()),
                                        table.rows().stream().map(row -> row.label)))
                        .distinct()
                        .toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(
                        "there is no row or table \"%s\"; use %s"
                                .formatted(name, String.join(", ", known)));
            }
        }
    }

    /** Changes under docs do not count, because this command makes them. */
    private static String commit(Path root) throws IOException, InterruptedException {
        String head =
                ExternalCommands.run(
                        List.of("git", "-C", "" + root, "rev-parse", "--short", "HEAD"));
        String changes =
                ExternalCommands.run(
                        List.of("git", "-C", "" + root, "status", "-suno", "--", ".", ":!docs"));
        return head.strip() + (changes.isBlank() ? "" : " with uncommitted changes");
    }

    /** Asks a member, because an etcd that was built from its library may have no --version. */
    private static String etcdVersion(Path data) throws IOException {
        try (var member = BenchCluster.start(ServerProduct.ETCD, data, 1, null)) {
            return member.version();
        }
    }

    private String machine() throws IOException {
        Path data = folder.create();
        String fileSystem = Files.getFileStore(data).type();
        RunDirectory.delete(data);
        long memoryKib = Long.parseLong(procField("meminfo", "MemTotal", "0").replace(" kB", ""));
        return BenchOutput.format(
                "%d cores (%s), %.0f GiB of memory, %s and JDK %s",
                Runtime.getRuntime().availableProcessors(),
                procField("cpuinfo", "model name", System.getProperty("os.arch")),
                memoryKib / (double) (1 << 20),
                fileSystem,
                System.getProperty("java.version"));
    }

    private static String procField(String file, String name, String fallback) throws IOException {
        return Files.readAllLines(Path.of("/proc", file)).stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(fallback);
    }
}

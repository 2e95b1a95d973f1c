package io.jangada.bench;

import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Figure;
import io.jangada.bench.targets.TargetChart;
import io.jangada.bench.targets.TargetLengths;
import io.jangada.bench.targets.TargetResults;
import io.jangada.bench.targets.TargetRow;
import io.jangada.bench.targets.TargetTable;
import io.jangada.bench.targets.TargetsBench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The {@code bench targets} command. */
@Command(
        name = "targets",
        description = {
            "Measures every performance target beside etcd or jraft, and prints Markdown.",
            "The members have default settings. A missed target is marked in the table; only",
            "a failed operation or a lost write fails the run."
        },
        footer = {
            "",
            "Rows:",
            "  start              100 writers after a restart, and the CPU time until ready",
            "  rolling-restart    the members restart in turn, at half of etcd's peak load",
            "  floor              a put beside one fsync and one round trip",
            "  put-1, get-1       one client, at the leader and at a follower",
            "  put-100, put-1000, get-100, get-1000",
            "                     that many clients on all members",
            "  watch              1,000 watchers of 1,000 puts per second",
            "  failover           the pause in writes when the leader is killed",
            "  idle               CPU time and memory of a new member without clients",
            "  cli                CPU time of jangada get and etcdctl get",
            "  library            the Raft library with 1, 100 and 1,000 entries in flight",
            "  kubernetes         compare-and-swap, paged lists and watches, over TLS",
            "  tls                100 writers over mutual TLS",
            "  five-members       100 writers on five members",
            "  large-values       10 writers of 64 KiB values",
            "  backup             100 writers with a continuous backup, beside none",
            "",
            "Examples:",
            "  jangada bench targets --results all.json --chart all.svg",
            "  jangada bench targets --results all.json --row start,idle   repeat two rows",
            "  jangada bench targets --results all.json --report           measure nothing"
        })
final class TargetsCommand extends BenchCommand {
    @Option(
            names = "--row",
            paramLabel = "ROW",
            split = ",",
            description = "Run only these rows (default: all).")
    List<String> labels = List.of();

    @Option(
            names = "--results",
            paramLabel = "FILE",
            description =
                    "Keep the results in this JSON file. Its rows from earlier runs are reported"
                            + " too, unless this run replaces them.")
    @Nullable Path resultsFile;

    @Option(
            names = "--chart",
            paramLabel = "FILE",
            description = "Also write a chart to this SVG file.")
    @Nullable Path chart;

    @Option(names = "--report", description = "Only report the rows in the --results file.")
    boolean reportOnly;

    @Mixin TargetLengths lengths = new TargetLengths();

    @Override
    void run() throws IOException, InterruptedException {
        Set<TargetRow> rows = TargetRow.select(labels);
        lengths.validate();
        requireParentDirectory("--results", resultsFile);
        requireParentDirectory("--chart", chart);
        TargetResults results = new TargetResults(resultsFile);
        if (reportOnly) {
            if (results.figures().isEmpty()) {
                throw new IllegalArgumentException(
                        "--report needs a --results file from an earlier run");
            }
            report(results.figures());
            return;
        }
        Path run = folder.create();
        TargetsBench bench = new TargetsBench(rows, lengths, results, run);
        List<String> failures = bench.run();
        report(results.figures());
        if (bench.lacksAotCache()) {
            BenchOutput.progress(
                    "warning: the members ran without an AOT cache, so they started slower than"
                            + " installed ones; remove target/built and run again without"
                            + " JANGADA_NO_BUILD");
        }
        if (!failures.isEmpty()) {
            failures.forEach(BenchOutput::progress);
            throw new IOException("the members' logs are in " + run);
        }
        RunDirectory.delete(run);
    }

    private static void requireParentDirectory(String flag, @Nullable Path file) {
        Path parent = file == null ? null : file.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            throw new IllegalArgumentException(
                    flag + " is in " + parent + ", which is not a directory");
        }
    }

    private void report(List<Figure> figures) throws IOException {
        if (figures.isEmpty()) {
            return;
        }
        // The table is for a Markdown file, so it is UTF-8 whatever the locale.
        System.out.writeBytes(TargetTable.markdown(figures).getBytes(StandardCharsets.UTF_8));
        System.out.flush();
        if (chart != null) {
            Files.writeString(chart, TargetChart.svg(figures));
        }
    }
}

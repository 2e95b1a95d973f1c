package io.jangada.bench;

import io.jangada.bench.cluster.ProcessCluster;
import io.jangada.bench.scenario.ClusterBench;
import io.jangada.bench.scenario.ClusterBenchReport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Entry point of the benchmarks. Without a subcommand it compares the server with etcd. */
@Command(
        name = "jangada bench",
        subcommands = {
            TargetsCommand.class,
            LibraryCommand.class,
            SnapshotBenchCommand.class,
            OverloadCommand.class,
            FailoverCommand.class,
            HandoverCommand.class,
            FaultsCommand.class,
            RestartCommand.class,
            JoinCommand.class,
            StoreCommand.class,
            RangesCommand.class,
            GroupsCommand.class,
            CapacityCommand.class,
            MicroCommand.class
        },
        description = {
            "Compares three members of Jangada with three members of etcd.",
            "One client program loads both, on the same disk, with fsync, using 100,000 keys",
            "and 256-byte values. They are measured in the order A B B A. Any failed",
            "operation fails the run, and all acknowledged keys are read back."
        },
        footer = {
            "",
            "Examples:",
            "  jangada bench                              run all rows (25 minutes or more)",
            "  jangada bench --row put,100 --seconds 10   run the rows with these words",
            "  jangada bench --json result.json",
            "  jangada bench targets                      check every performance target",
            "  jangada bench restart --help               describe another benchmark",
            "  jangada bench micro StepBench"
        })
public final class Main extends BenchCommand {
    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "20",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "30",
            description =
                    "Seconds of load before the first measurement; etcd gets at most 30 (default:"
                            + " ${DEFAULT-VALUE}).")
    double warmUp;

    @Option(
            names = "--row",
            paramLabel = "WORD",
            split = ",",
            description =
                    "Run only the rows whose name contains all of these words (default: all rows).")
    List<String> words = List.of();

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "Also write all measurements to this file as JSON.")
    @Nullable Path json;

    private Main() {}

    public static void main(String[] arguments) {
        CommandLine line = new CommandLine(new Main());
        line.setExecutionExceptionHandler((failed, _, _) -> {
            System.err.println("bench: " + failed.getMessage());
            return 1;
        });
        System.exit(line.execute(arguments));
    }

    @Override
    void run() throws IOException, InterruptedException {
        List<ClusterBench.BenchWorkload> rows = ClusterBench.rows(words);
        ClusterBench bench = new ClusterBench(seconds, warmUp);
        var results = folder.use(run -> bench.run(run, rows, ProcessCluster.ServerProduct.ETCD));
        System.out.print(ClusterBenchReport.table(results));
        if (json != null) {
            Files.writeString(json, ClusterBenchReport.json(results, seconds) + "\n");
        }
    }
}

package io.jangada.bench;

import io.jangada.bench.scenario.SnapshotBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;

/** The {@code bench image} command, which measures the cost of snapshots. */
@Command(
        name = "image",
        description = {
            "Measures how writing snapshots affects put latency.",
            "One uninterrupted run on three Jangada members compares puts during and between",
            "snapshots. The members write their snapshots at the same time, to the same disk.",
            "They are held at cluster version 1: the store on disk writes no such snapshots.",
            "Any failed operation fails the run, and all acknowledged keys are read back."
        })
final class SnapshotBenchCommand extends BenchCommand {
    @Option(
            names = "--mib",
            paramLabel = "MIB",
            defaultValue = "1024",
            description =
                    "MiB of values to store before the measurement (default: ${DEFAULT-VALUE}).")
    int mebibytes;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "10",
            description =
                    "Number of clients, each with one put in flight (default: ${DEFAULT-VALUE}).")
    int clients;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "180",
            description = "Duration of the measurement in seconds (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "30",
            description = "Seconds of load before the measurement (default: ${DEFAULT-VALUE}).")
    double warmUp;

    @Option(
            names = "--log-mib",
            paramLabel = "MIB",
            defaultValue = "20",
            description = "MiB of log between two snapshots (default: ${DEFAULT-VALUE}).")
    int logMebibytes;

    @Override
    void run() throws IOException, InterruptedException {
        SnapshotBench bench = new SnapshotBench(mebibytes, clients, warmUp, seconds, logMebibytes);
        System.out.print(folder.use(bench::run).table());
    }
}

package io.jangada.bench;

import io.jangada.bench.cluster.ProcessCluster.ServerProduct;
import io.jangada.bench.scenario.RestartBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;

/** The {@code bench restart} command. */
@Command(
        name = "restart",
        description = {
            "Measures how long a killed follower takes to serve again.",
            "The time runs from the start of its process until it serves a linearizable read,",
            "in a cluster of three, for Jangada and then etcd. In the first case the flags",
            "ask for no snapshots, so that the log is as long as the product lets it grow. In",
            "the second the log is short. Files are in the page cache."
        })
final class RestartCommand extends BenchCommand {
    @Option(
            names = "--mib",
            paramLabel = "MIB",
            defaultValue = "1024",
            description = "MiB of values to store before the restarts (default: ${DEFAULT-VALUE}).")
    int mebibytes;

    @Option(
            names = "--times",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of restarts for each case (default: ${DEFAULT-VALUE}).")
    int times;

    @Override
    void run() throws IOException, InterruptedException {
        RestartBench bench = new RestartBench(mebibytes, times);
        StringBuilder table = new StringBuilder(RestartBench.RestartResult.header());
        for (ServerProduct product : ServerProduct.COMPARED) {
            folder.use(run -> bench.run(product, run)).forEach(row -> table.append(row.line()));
        }
        System.out.print(table);
    }
}

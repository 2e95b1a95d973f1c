package io.jangada.bench;

import io.jangada.bench.cluster.ProcessCluster.ServerProduct;
import io.jangada.bench.scenario.JoinBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;

/** The {@code bench join} command. */
@Command(
        name = "join",
        description = {
            "Measures how long an empty member takes to catch up and become a voter.",
            "The other three have compacted their logs, so it needs a snapshot. Times run",
            "from the start of its process until it serves the last key written, and until",
            "it is promoted. Also reports the bytes it read and wrote (network and files)",
            "and the latency of two concurrent writers. Runs Jangada, then etcd. All",
            "acknowledged puts are read back."
        })
final class JoinCommand extends BenchCommand {
    @Option(
            names = "--mib",
            paramLabel = "MIB",
            defaultValue = "1024",
            description =
                    "MiB of values to store before the member joins (default: ${DEFAULT-VALUE}).")
    int mebibytes;

    @Override
    void run() throws IOException, InterruptedException {
        JoinBench bench = new JoinBench(mebibytes);
        StringBuilder table = new StringBuilder(JoinBench.JoinResult.header());
        for (ServerProduct product : ServerProduct.COMPARED) {
            table.append(folder.use(run -> bench.run(product, run)).line());
        }
        System.out.print(table);
    }
}

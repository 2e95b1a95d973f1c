package io.jangada.bench;

import io.jangada.bench.cluster.ProcessCluster.ServerProduct;
import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.scenario.JoinBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** The {@code bench join} command. */
@Command(
        name = "join",
        mixinStandardHelpOptions = true,
        description = {
            "Measures how long an empty member takes to catch up and become a voter.",
            "The other three have compacted their logs, so it needs a snapshot. Times run",
            "from the start of its process until it serves the last key written, and until",
            "it is promoted. Also reports the bytes it read and wrote (network and files)",
            "and the latency of two concurrent writers. Runs Jangada, then etcd. All",
            "acknowledged puts are read back."
        })
final class JoinCommand implements Callable<Integer> {
    @Option(
            names = "--mib",
            paramLabel = "MIB",
            defaultValue = "1024",
            description =
                    "MiB of values to store before the member joins (default: ${DEFAULT-VALUE}).")
    int mebibytes;

    @Mixin RunDirectory folder = new RunDirectory();

    @Override
    public Integer call() throws IOException, InterruptedException {
        JoinBench bench = new JoinBench(mebibytes);
        StringBuilder table = new StringBuilder(JoinBench.JoinResult.header());
        for (ServerProduct product : ServerProduct.COMPARED) {
            Path run = folder.create();
            table.append(bench.run(product, run).line());
            RunDirectory.delete(run);
        }
        System.out.print(table);
        return 0;
    }
}

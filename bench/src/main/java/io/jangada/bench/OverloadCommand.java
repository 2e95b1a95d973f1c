package io.jangada.bench;

import io.jangada.bench.cluster.ProcessCluster.ServerProduct;
import io.jangada.bench.scenario.OverloadBench;
import io.jangada.bench.scenario.OverloadResult;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.util.List;

/** The {@code bench overload} command. */
@Command(
        name = "overload",
        description = {
            "Measures goodput when a cluster is offered up to ten times its capacity.",
            "Transactions of 100 puts of 32 bytes go to three members at a fixed rate,",
            "regardless of responses, each with a deadline of 5 seconds. All members share",
            "CPU 0, so this needs taskset and at least two CPUs. A * marks a row in which the",
            "sender could not keep up the rate. All acknowledged transactions are read back.",
            "The capacity is the best goodput of 64 closed-loop clients. The row \"closed\"",
            "measures them once more, and the peak is the highest goodput of any row.",
            "The heaviest load is a multiple of the best goodput measured until then."
        })
final class OverloadCommand extends BenchCommand {
    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "10",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--times",
            paramLabel = "N",
            split = ",",
            description = "Loads to offer, as multiples of the capacity (default: 1,2,4,10).")
    List<Double> times = OverloadBench.DEFAULT_MULTIPLES;

    @Option(names = "--without-etcd", description = "Measure only Jangada.")
    boolean withoutEtcd;

    @Override
    void run() throws IOException, InterruptedException {
        OverloadBench bench = new OverloadBench(seconds, times, 1);
        StringBuilder table = new StringBuilder(OverloadResult.header());
        for (ServerProduct product : ServerProduct.COMPARED) {
            if (product == ServerProduct.JANGADA || !withoutEtcd) {
                table.append(folder.use(run -> bench.run(product, run)).table());
            }
        }
        System.out.print(table);
    }
}

package io.jangada.bench;

import io.jangada.bench.scenario.FailoverBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;

/** The {@code bench failover} command. */
@Command(
        name = "failover",
        description = {
            "Measures the pause in writes when the leader is killed.",
            "Repeatedly kills the leader of three Jangada members and of three etcd members,",
            "in the order A B B A, with ten heartbeats per election timeout. The pause is the",
            "longest time in which no client gets an acknowledgement. A call times out after",
            "125 to 250 ms and is retried on the next member. All acknowledged puts are read",
            "back."
        })
final class FailoverCommand extends BenchCommand {
    @Option(
            names = "--times",
            paramLabel = "N",
            defaultValue = "20",
            description = "Number of kills for each product (default: ${DEFAULT-VALUE}).")
    int times;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "6",
            description =
                    "Number of clients, each with one put in flight (default: ${DEFAULT-VALUE}).")
    int clients;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "10",
            description = "Seconds of load before the first kill (default: ${DEFAULT-VALUE}).")
    double warmUp;

    @Option(
            names = "--election-timeout",
            paramLabel = "MS",
            defaultValue = "1000",
            description = "Election timeout in milliseconds (default: ${DEFAULT-VALUE}).")
    int electionMillis;

    @Override
    void run() throws IOException, InterruptedException {
        var result = folder.use(new FailoverBench(times, clients, warmUp, electionMillis)::run);
        System.out.print(result.table() + result.target());
    }
}

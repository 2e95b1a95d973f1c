package io.jangada.bench;

import io.jangada.bench.scenario.HandoverBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;

/** The {@code bench handover} command. */
@Command(
        name = "handover",
        description = {
            "Measures the pause in writes when a leader hands leadership over.",
            "Under four writers, leadership is moved and the leader is stopped by SIGTERM,",
            "in three members of Jangada and in three of etcd. The target is a pause shorter",
            "than the election timeout of 1,000 ms. Every acknowledged put is read back."
        })
final class HandoverCommand extends BenchCommand {
    @Option(
            names = "--times",
            paramLabel = "N",
            defaultValue = "10",
            description = "Rounds for each product (default: ${DEFAULT-VALUE}).")
    int times;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "10",
            description = "Seconds of load before the first round (default: ${DEFAULT-VALUE}).")
    double warmUp;

    @Override
    void run() throws IOException, InterruptedException {
        if (times < 1) {
            throw new IllegalArgumentException("--times must be positive, was " + times);
        }
        System.out.print(folder.use(new HandoverBench(times, warmUp)::run));
    }
}

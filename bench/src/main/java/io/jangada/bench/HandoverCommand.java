package io.jangada.bench;

import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.scenario.HandoverBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** The {@code bench handover} command. */
@Command(
        name = "handover",
        mixinStandardHelpOptions = true,
        description = {
            "Measures the pause in writes when a leader hands leadership over.",
            "Under four writers, leadership is moved and the leader is stopped by SIGTERM,",
            "in three members of Jangada and in three of etcd. The target is a pause shorter",
            "than the election timeout of 1,000 ms. Every acknowledged put is read back."
        })
final class HandoverCommand implements Callable<Integer> {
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

    @Mixin RunDirectory folder = new RunDirectory();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (times < 1) {
            throw new IllegalArgumentException("--times must be positive, was " + times);
        }
        Path run = folder.create();
        System.out.print(new HandoverBench(times, warmUp).run(run));
        RunDirectory.delete(run);
        return 0;
    }
}

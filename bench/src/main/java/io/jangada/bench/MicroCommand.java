package io.jangada.bench;

import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.micro.JournalBench;

import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;

/** The {@code bench micro} command. */
@Command(
        name = "micro",
        description = {
            "Runs JMH microbenchmarks of single components.",
            "StepBench measures the Raft core, JournalBench the write-ahead log and",
            "StoreBench the key-value store."
        })
final class MicroCommand extends BenchCommand {
    @Parameters(
            arity = "0..1",
            defaultValue = "",
            description =
                    "Run only the benchmarks whose name matches this regular expression (default:"
                            + " all).")
    String name = "";

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "2",
            description = "Duration of each JMH iteration in seconds (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--forks",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of fresh JVMs for each benchmark (default: ${DEFAULT-VALUE}).")
    int forks;

    @Override
    void run() throws IOException, RunnerException {
        Path run = folder.create();
        TimeValue time = TimeValue.milliseconds((long) (seconds * 1000));
        new Runner(
                        new OptionsBuilder()
                                .include("io\\.jangada\\.bench\\.micro\\..*" + name)
                                .forks(forks)
                                .warmupTime(time)
                                .measurementTime(time)
                                .jvmArgsAppend("-D" + JournalBench.DIRECTORY + "=" + run)
                                .shouldFailOnError(true)
                                .build())
                .run();
        RunDirectory.delete(run);
    }
}

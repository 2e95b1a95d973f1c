package io.jangada.bench;

import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.library.LibraryBench;
import io.jangada.bench.library.LibraryReport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/** The {@code bench library} command. */
@Command(
        name = "library",
        mixinStandardHelpOptions = true,
        description = {
            "Compares the Raft library with jraft-core 1.3.15.",
            "Each runs three members in one JVM, over loopback, with fsync. The leader gets",
            "256-byte entries with 1, 100 and 1,000 proposals in flight, in the order",
            "A B B A. Any failed proposal fails the run, and every member must have applied",
            "every acknowledged entry."
        })
final class LibraryCommand implements Callable<Integer> {
    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "10",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "10",
            description =
                    "Seconds of load on each library before the first measurement (default:"
                            + " ${DEFAULT-VALUE}).")
    double warmUp;

    @Mixin RunDirectory folder = new RunDirectory();

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "Also write all measurements to this file as JSON.")
    @Nullable Path json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path run = folder.create();
        List<LibraryReport.InFlightResult> rows = new LibraryBench(seconds, warmUp).run(run);
        System.out.print(LibraryReport.table(rows));
        if (json != null) {
            Files.writeString(json, LibraryReport.json(rows, seconds) + "\n");
        }
        RunDirectory.delete(run);
        return 0;
    }
}

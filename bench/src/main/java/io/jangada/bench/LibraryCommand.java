package io.jangada.bench;

import io.jangada.bench.library.LibraryBench;
import io.jangada.bench.library.LibraryReport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The {@code bench library} command. */
@Command(
        name = "library",
        description = {
            "Compares the Raft library with jraft-core 1.3.15.",
            "Each runs three members in one JVM, over loopback, with fsync. The leader gets",
            "256-byte entries with 1, 100 and 1,000 proposals in flight, in the order",
            "A B B A. Any failed proposal fails the run, and every member must have applied",
            "every acknowledged entry."
        })
final class LibraryCommand extends BenchCommand {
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

    @Option(
            names = "--json",
            paramLabel = "FILE",
            description = "Also write all measurements to this file as JSON.")
    @Nullable Path json;

    @Override
    void run() throws IOException, InterruptedException {
        var rows = folder.use(new LibraryBench(seconds, warmUp)::run);
        System.out.print(LibraryReport.table(rows));
        if (json != null) {
            Files.writeString(json, LibraryReport.json(rows, seconds) + "\n");
        }
    }
}

package io.jangada.bench;

import io.jangada.bench.cluster.RunDirectory;
import io.jangada.bench.load.StoreFiller;
import io.jangada.bench.scenario.CapacityBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** The {@code bench capacity} command. */
@Command(
        name = "capacity",
        mixinStandardHelpOptions = true,
        description = {
            "Fills one member with far more data than its default memory budget.",
            "The member is then restarted, backed up, deleted and restored. The command",
            "prints the time and the peak resident memory of each step, and fails if the",
            "restored store differs."
        })
final class CapacityCommand implements Callable<Integer> {

    /** The store and its backup, with the overhead of both. */
    private static final double DISK_FACTOR = 2.5;

    /** Half of the member's quota of 64 GiB, which also counts the keys and their overhead. */
    private static final int MEBIBYTES_MAX = 32 << 10;

    @Option(
            names = "--mib",
            paramLabel = "N",
            defaultValue = "20480",
            description = "Size of the values together, in MiB (default: ${DEFAULT-VALUE}).")
    int mebibytes;

    @Option(
            names = "--value-bytes",
            paramLabel = "N",
            defaultValue = "8192",
            description = "Size of each value (default: ${DEFAULT-VALUE}).")
    int valueBytes;

    @Mixin RunDirectory folder = new RunDirectory();

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (mebibytes < 1 || mebibytes > MEBIBYTES_MAX) {
            throw new IllegalArgumentException(
                    "--mib must be from 1 to %d, was %d".formatted(MEBIBYTES_MAX, mebibytes));
        }
        if (valueBytes < 1 || valueBytes > StoreFiller.TXN_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "--value-bytes must be from 1 to %d, was %d"
                            .formatted(StoreFiller.TXN_BYTES_MAX, valueBytes));
        }
        long bytes = (long) mebibytes << 20;
        folder.requireFreeBytes(DISK_FACTOR * bytes, "lower --mib");
        Path run = folder.create();
        long keys = Math.ceilDiv(bytes, valueBytes);
        var steps = CapacityBench.run(run, keys, valueBytes);
        System.out.printf("%d keys of %d bytes on one member%n", keys, valueBytes);
        steps.forEach(System.out::println);
        RunDirectory.delete(run);
        return 0;
    }
}

package io.jangada.bench;

import io.jangada.bench.load.StoreFiller;
import io.jangada.bench.scenario.CapacityBench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;

/** The {@code bench capacity} command. */
@Command(
        name = "capacity",
        description = {
            "Fills one member with far more data than its default memory budget.",
            "The member is then restarted, backed up, deleted and restored. The command",
            "prints the time and the peak resident memory of each step, and fails if the",
            "restored store differs."
        })
final class CapacityCommand extends BenchCommand {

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

    @Override
    void run() throws IOException, InterruptedException {
        requireFromOneTo(MEBIBYTES_MAX, "--mib", mebibytes);
        requireFromOneTo(StoreFiller.TXN_BYTES_MAX, "--value-bytes", valueBytes);
        long bytes = (long) mebibytes << 20;
        folder.requireFreeBytes(DISK_FACTOR * bytes, "lower --mib");
        long keys = Math.ceilDiv(bytes, valueBytes);
        var steps = folder.use(run -> CapacityBench.run(run, keys, valueBytes));
        System.out.printf("%d keys of %d bytes on one member%n", keys, valueBytes);
        steps.forEach(System.out::println);
    }
}

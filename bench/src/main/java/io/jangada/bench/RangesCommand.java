package io.jangada.bench;

import io.jangada.bench.load.RangeLoad;
import io.jangada.bench.scenario.RangeBench;
import io.jangada.bench.targets.TargetTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The {@code bench ranges} command. */
@Command(
        name = "ranges",
        description = {
            "Times lists, counts, locks and watched updates on one member, beside etcd.",
            "A wrong answer fails the run; a missed target is marked in the table."
        })
final class RangesCommand extends BenchCommand {
    @Option(
            names = "--keys",
            paramLabel = "N",
            defaultValue = "100000",
            description = "Number of keys, a multiple of 1,000 (default: ${DEFAULT-VALUE}).")
    int keys;

    @Option(
            names = "--times",
            paramLabel = "N",
            defaultValue = "10",
            description =
                    "Repeat with N times the keys, unless N is 1 (default: ${DEFAULT-VALUE}).")
    int times;

    @Option(
            names = "--value-bytes",
            paramLabel = "N",
            defaultValue = "256",
            description = "Size of each value (default: ${DEFAULT-VALUE}).")
    int valueBytes;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "2",
            description = "Least duration of each measurement (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "10",
            description =
                    "Seconds for which Jangada runs each row first (default: ${DEFAULT-VALUE}).")
    double warmUp;

    @Option(
            names = "--row",
            paramLabel = "ROW",
            split = ",",
            description = "Run only these rows: ${COMPLETION-CANDIDATES} (default: all).")
    List<RangeBench.Work> rows = List.of(RangeBench.Work.values());

    @Override
    void run() throws IOException, InterruptedException {
        requireFromOneTo(10_000_000, "--keys", keys);
        requireFromOneTo(100, "--times", times);
        requireFromOneTo(10_000, "--value-bytes", valueBytes);
        if (keys % (2 * RangeLoad.PAGE) != 0) {
            throw new IllegalArgumentException("--keys must be a multiple of 1,000, was " + keys);
        }
        RangeBench bench = new RangeBench(rows, keys, times, valueBytes, seconds, warmUp);
        System.out.writeBytes(
                TargetTable.markdown(folder.use(bench::run)).getBytes(StandardCharsets.UTF_8));
        System.out.flush();
    }
}

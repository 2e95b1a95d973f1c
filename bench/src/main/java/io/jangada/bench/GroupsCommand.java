package io.jangada.bench;

import io.jangada.bench.library.GroupRateBench;
import io.jangada.bench.library.HostBench;
import io.jangada.bench.report.Figure;
import io.jangada.bench.targets.TargetTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The {@code bench groups} command. */
@Command(
        name = "groups",
        description = {
            "Measures three hosts with many Raft groups: idle, after a kill, and under load.",
            "A lost write fails the run; a missed target is marked in the table."
        })
final class GroupsCommand extends BenchCommand {
    /** What the three members of a jraft group preallocate, with some room. */
    private static final long JRAFT_GROUP_BYTES = 64 << 20;

    /** Few groups have larger files. */
    private static final long RATE_BASE_BYTES = 1 << 30;

    enum GroupRow {
        HOSTS,
        RATE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--groups",
            paramLabel = "N",
            defaultValue = "1000",
            description = "Number of idle groups (default: ${DEFAULT-VALUE}).")
    int groups;

    @Option(
            names = "--times",
            paramLabel = "N",
            defaultValue = "10",
            description =
                    "Repeat with N times the groups, unless N is 1 (default: ${DEFAULT-VALUE}).")
    int times;

    @Option(
            names = "--busy-groups",
            paramLabel = "N",
            defaultValue = "100",
            description = "Number of groups under load (default: ${DEFAULT-VALUE}).")
    int busyGroups;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "3",
            description = "Duration of each measurement of a rate (default: ${DEFAULT-VALUE}).")
    double seconds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "20",
            description = "Seconds of warm-up, and of idling (default: ${DEFAULT-VALUE}).")
    double warmUp;

    @Option(
            names = "--row",
            paramLabel = "ROW",
            split = ",",
            description = "Run only these rows: hosts, rate (default: both).")
    List<GroupRow> rows = List.of(GroupRow.values());

    @Override
    void run() throws IOException, InterruptedException {
        requireFromOneTo(10_000, "--groups", groups);
        requireFromOneTo(10_000 / groups, "--times", times);
        requireFromOneTo(1000, "--busy-groups", busyGroups);
        if (!(seconds > 0 && warmUp > 0)) {
            throw new IllegalArgumentException(
                    "--seconds and --warmup must be positive, were " + seconds + " and " + warmUp);
        }
        List<Figure> figures = new ArrayList<>();
        if (rows.contains(GroupRow.RATE)) {
            folder.requireFreeBytes(
                    RATE_BASE_BYTES + (double) busyGroups * JRAFT_GROUP_BYTES,
                    "lower --busy-groups");
            figures.addAll(folder.use(new GroupRateBench(busyGroups, seconds, warmUp)::run));
        }
        if (rows.contains(GroupRow.HOSTS)) {
            figures.addAll(folder.use(new HostBench(groups, times, warmUp)::run));
        }
        System.out.writeBytes(TargetTable.markdown(figures).getBytes(StandardCharsets.UTF_8));
        System.out.flush();
    }
}

package io.jangada.simtools;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;

import io.jangada.simtools.nemesis.ClockFaultRow;
import io.jangada.simtools.nemesis.ClusterPowerCutRow;
import io.jangada.simtools.nemesis.DiskErrorRow;
import io.jangada.simtools.nemesis.DiskRollbackRow;
import io.jangada.simtools.nemesis.DurableMachineRow;
import io.jangada.simtools.nemesis.FlappingLinkRow;
import io.jangada.simtools.nemesis.FullDiskRow;
import io.jangada.simtools.nemesis.LeadershipTransferRow;
import io.jangada.simtools.nemesis.MembershipChurnRow;
import io.jangada.simtools.nemesis.MessageStormRow;
import io.jangada.simtools.nemesis.MidOperationCrashRow;
import io.jangada.simtools.nemesis.OneWayPartitionRow;
import io.jangada.simtools.nemesis.PartialPartitionRow;
import io.jangada.simtools.nemesis.PausedLeaderRow;
import io.jangada.simtools.nemesis.RollingUpgradeRow;
import io.jangada.simtools.nemesis.SessionRetryRow;
import io.jangada.simtools.nemesis.SlowDiskRow;
import io.jangada.simtools.nemesis.SnapshotInterruptionRow;
import io.jangada.simtools.storage.CorruptionMatrixRow;
import io.jangada.simtools.storage.FileCorruptionRow;
import io.jangada.simtools.storage.RepairRow;
import io.jangada.simtools.storage.ScoreboardRow;
import io.jangada.simtools.storage.WalPowerCutRow;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The result of one scoreboard row, as stored in its JSON file in {@code docs/scoreboard}. */
record RowResult(
        int row,
        String title,
        String command,
        String commit,
        String date,
        boolean passed,
        long wrong,
        double seconds,
        Map<String, Long> counts) {
    /** Simulated seconds of a run of row 9, in which each operation of one disk fails once. */
    private static final long FAILING_SECONDS = 5;

    /** Each run has eight power cuts, which makes 10,000 in all. */
    private static final int POWER_RUNS = 1_250;

    /** Each run requests 20 membership changes, of which about nine are possible. */
    private static final int CHANGE_RUNS = 1_250;

    /** Each run aims six or more crashes at each activity, so that at least 1,000 hit each one. */
    private static final int INSIDE_RUNS = 200;

    /** Seeds for each scripted scenario. */
    private static final int SEEDS = 25;

    /** Fewer seeds for the full-disk row, which has nine write-heavy scenarios. */
    private static final int FULL_SEEDS = 5;

    /** Runs of one simulated hour each. */
    private static final int STORMS = 1_000;

    /** The simulated rows, by number. */
    static final Map<Integer, Supplier<ScoreboardRow>> ROWS =
            new TreeMap<>(
                    Map.ofEntries(
                            Map.entry(1, WalPowerCutRow::new),
                            Map.entry(2, CorruptionMatrixRow::new),
                            Map.entry(3, () -> RepairRow.of(3)),
                            Map.entry(4, () -> RepairRow.of(4)),
                            Map.entry(5, () -> RepairRow.of(5)),
                            Map.entry(6, () -> RepairRow.of(6)),
                            Map.entry(7, () -> RepairRow.of(7)),
                            Map.entry(8, () -> RepairRow.of(8)),
                            Map.entry(9, () -> new DiskErrorRow(FAILING_SECONDS)),
                            Map.entry(10, () -> new FullDiskRow(FULL_SEEDS)),
                            Map.entry(11, () -> new SlowDiskRow(SEEDS)),
                            Map.entry(12, () -> new ClusterPowerCutRow(POWER_RUNS)),
                            Map.entry(13, () -> new MidOperationCrashRow(INSIDE_RUNS)),
                            Map.entry(14, FileCorruptionRow::new),
                            Map.entry(16, () -> new MessageStormRow(STORMS, 60)),
                            Map.entry(17, () -> new OneWayPartitionRow(SEEDS)),
                            Map.entry(18, () -> new PartialPartitionRow(SEEDS)),
                            Map.entry(19, () -> new FlappingLinkRow(SEEDS)),
                            Map.entry(20, () -> new PausedLeaderRow(SEEDS)),
                            Map.entry(21, () -> new ClockFaultRow(SEEDS)),
                            Map.entry(15, () -> new DiskRollbackRow(DiskRollbackRow.RUNS_REQUIRED)),
                            Map.entry(22, () -> new MembershipChurnRow(CHANGE_RUNS)),
                            Map.entry(23, () -> new LeadershipTransferRow(SEEDS)),
                            Map.entry(24, SessionRetryRow::new),
                            Map.entry(25, () -> new SnapshotInterruptionRow(1, 1)),
                            Map.entry(
                                    26,
                                    () -> new RollingUpgradeRow(RollingUpgradeRow.RUNS_REQUIRED)),
                            Map.entry(
                                    31,
                                    () -> new DurableMachineRow(DurableMachineRow.RUNS_REQUIRED))));

    static final Gson GSON = new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();

    static String command(int row) {
        return "./jangada scoreboard " + row;
    }

    /** Returns the JSON file of the row that has this name on the page. */
    static Path file(Path root, String row) {
        return root.resolve("docs/scoreboard/" + row + ".json");
    }

    static RowResult read(Path file) throws IOException {
        return GSON.fromJson(Files.readString(file), RowResult.class);
    }

    /** Writes the row's JSON file and updates its line on the page. */
    void write(Path root, String name, String figures) throws IOException {
        Files.createDirectories(root.resolve("docs/scoreboard"));
        Files.writeString(file(root, name), GSON.toJson(this) + "\n");
        Path page = root.resolve(ScoreboardPage.FILE);
        Files.writeString(
                page, new ScoreboardPage(Files.readString(page)).with(name, passed, figures));
    }
}

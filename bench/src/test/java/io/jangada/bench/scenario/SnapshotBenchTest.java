package io.jangada.bench.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

final class SnapshotBenchTest {
    @TempDir Path directory = Path.of("");

    @Timeout(20)
    @Test
    void snapshotIsInProgressWhilePartFileExists() throws IOException, InterruptedException {
        Path part = directory.resolve("snapshot-0000000000000007-0000000000000001.part");
        try (SnapshotFileMonitor monitor =
                new SnapshotFileMonitor(List.of(directory, directory.resolve("no")))) {
            monitor.awaitQuiet();
            Files.write(part, new byte[1000]);
            while (!monitor.isInProgress()) {
                Thread.onSpinWait();
            }
            Files.move(part, directory.resolve("snapshot-0000000000000007-0000000000000001"));
            monitor.awaitQuiet();
            SnapshotFileMonitor.SnapshotTotals seen = monitor.totals();
            assertThat(seen.snapshots()).isEqualTo(1);
            assertThat(seen.largestBytes()).isEqualTo(1000);
            assertThat(seen.busySeconds()).isGreaterThan(0.9);
            assertThat(seen.quietSeconds()).isPositive();
        }
    }
}

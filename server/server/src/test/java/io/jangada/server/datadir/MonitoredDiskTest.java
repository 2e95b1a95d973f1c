package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.storage.Disk;
import io.jangada.server.config.Flags;
import io.jangada.server.config.LogSettings;
import io.jangada.server.member.Logging;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

final class MonitoredDiskTest {
    private final AtomicBoolean full = new AtomicBoolean(true);
    private final List<Object> events = new ArrayList<>();

    private Disk open(Path folder) throws IOException {
        return new MonitoredDisk(folder, () -> 0, () -> events.add("released")) {
            @Override
            protected void requireWritable() throws IOException {
                if (full.get()) {
                    throw new Disk.NoSpace("no space left", null);
                }
            }
        };
    }

    @Test
    @SuppressWarnings("SystemOut")
    void logsOnceThatRenamesFindNoRoomAndThatTheyDoAgain(@TempDir Path folder) throws Exception {
        Disk disk = open(folder);
        Files.createFile(folder.resolve("a"));
        Path file = folder.resolve("member.log");
        Flags flags = Flags.read(List.of("--log-outputs=" + file), Map.of());
        Logging.apply(LogSettings.of(flags), System.out, System.err);
        try {
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> disk.rename("a", "b")).isInstanceOf(Disk.NoSpace.class);
            }
            full.set(false);
            disk.rename("a", "b");
            Logging.flush();
        } finally {
            Logging.reset();
        }

        assertThat(Files.readAllLines(file))
                .filteredOn(line -> line.contains("a rename"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("the disk is full"),
                        line -> assertThat(line).contains("has room again"));
    }

    @Test
    void releasesReserveWhenLogWriteFindsNoRoom(@TempDir Path folder) throws IOException {
        open(folder).submit(new Disk.Operation.Write("vote", List.of()), events::add);

        assertThat(events)
                .satisfiesExactly(
                        first -> assertThat(first).isEqualTo("released"),
                        second -> assertThat(second).isInstanceOf(Disk.NoSpace.class));
    }
}

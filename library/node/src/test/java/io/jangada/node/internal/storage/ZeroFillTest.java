package io.jangada.node.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class ZeroFillTest {
    @ParameterizedTest
    @CsvSource({"4194304, 0", "8388609, 2"})
    void leavesAtMostFourMebibytesToOneFsync(int bytes, int fsyncs, @TempDir Path directory)
            throws IOException {
        Path events = directory.resolve("events.jfr");
        try (Disk disk = FileDisk.open(directory);
                Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            disk.create("zeros", bytes);
            recording.stop();
            recording.dump(events);
        }

        Path file = directory.resolve("zeros").toRealPath();
        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(event -> file.toString().equals(event.getString("path")))
                .hasSize(fsyncs);
        assertThat(Files.readAllBytes(file)).isEqualTo(new byte[bytes]);
    }
}

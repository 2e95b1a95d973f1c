package io.jangada.server.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.Flags;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

final class RepairedPodDirectoryTest {
    @Test
    void findsTheFilesThatARepairHasDiscarded(@TempDir Path folder) throws Exception {
        PodDirectory directory =
                new PodDirectory(
                        ConfigLoader.load(Flags.read(List.of("--data-dir=" + folder), Map.of())));
        Path member = Files.createDirectory(folder.resolve("member"));
        Files.createFile(member.resolve("segment-1"));
        assertThat(directory.wasRepaired()).isFalse();

        Files.createFile(member.resolve("cut-1-segment-1"));

        assertThat(directory.wasRepaired()).isTrue();
    }
}

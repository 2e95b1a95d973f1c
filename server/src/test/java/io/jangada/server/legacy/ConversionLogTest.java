package io.jangada.server.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

final class ConversionLogTest {
    @Test
    void namesTheTargetOfTheLinkOnceThatExists(@TempDir Path data) throws IOException {
        Path link = data.resolve("store");
        ConversionLog log = new ConversionLog(link);
        assertThat(log.location()).isEqualTo(link);

        Path target = Files.createDirectories(data.resolve("member/store"));
        Files.createSymbolicLink(link, Path.of("member/store"));
        assertThat(log.location()).isEqualTo(target.toRealPath());
    }
}

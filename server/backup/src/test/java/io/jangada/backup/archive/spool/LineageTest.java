package io.jangada.backup.archive.spool;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

final class LineageTest {
    private static final String TIMELINE = "00000000000000aa-20300101T000000Z-12345678";

    @TempDir private Path folder;

    private Lineage open() {
        return new Lineage(new SpoolDirectory(folder), InstantSource.fixed(Instant.EPOCH));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "7:../other\n5", "-1:\n5", "7:\n5\nxyz"})
    void ignoresAResponseThatIsNoLineage(String response) {
        open().learn(List.of(Bytes.utf8(response), Bytes.utf8("0:\n6")));

        assertThat(open().encode().text()).isEqualTo("0:\n6\n");
    }

    @Test
    void damagedFileCountsAsARewriteUntilAPeerNamesTheTimeline() throws IOException {
        Files.writeString(folder.resolve("lineage"), "?");
        Lineage lineage = open();
        assertThat(lineage.mark().awaitsTimeline()).isTrue();

        lineage.learn(List.of(Bytes.utf8("0:" + TIMELINE)));

        assertThat(lineage.mark().name()).isEqualTo(TIMELINE);
    }

    @Test
    void rewriteThatAPeerHasNoticedCountsOnce() throws IOException {
        Lineage lineage = open();
        lineage.learn(List.of(Bytes.utf8("1:" + TIMELINE)));
        lineage.markRewritten();

        assertThat(lineage.mark().name()).isEqualTo(TIMELINE);
    }
}

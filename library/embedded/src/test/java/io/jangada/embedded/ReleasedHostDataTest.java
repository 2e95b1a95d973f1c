package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Fixtures;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads back the directories of hosts with two groups of one {@link Counter} each. They added 1 and
 * 2, and then 107654320 and 207654320. Under 0.6.0 (aa6ff550) the file system lost power after
 * that, so only the shared log has the second commands. 0.7.0 (32a2382f) also took a snapshot of
 * group 1, deleted a third group, took a backup of the host and was killed.
 */
final class ReleasedHostDataTest extends HostTestBase {
    /** The address in the catalog. The host listens elsewhere, and has no peer to call. */
    private static final String ADDRESS = "127.0.0.1:17390";

    @Test
    void replaysTheSharedLog() throws IOException {
        Fixtures.unpack("host-0.6.0.tar.gz", root);
        Path directory = root.resolve("host");
        assertThat(filesWith("07654320", directory)).containsExactly(directory.resolve("log/redo"));

        assertOpens(directory);
    }

    @Test
    void opensTheDirectoryOfAKilledHost() throws IOException {
        Fixtures.unpack("host-0.7.0.tar.gz", root);

        assertOpens(root.resolve("host"));
    }

    @Test
    void restoresTheHostBackupAtANewAddress() throws IOException {
        Fixtures.unpack("host-0.7.0.tar.gz", root);
        start(a);

        host(a).restore(
                        root.resolve("backup"),
                        Map.of(ADDRESS, a),
                        RestoreOptions.DEFAULT,
                        GroupProgress.NONE)
                .join();

        assertThat(host(a).groups()).containsExactly(1L, 2L);
        assertThat(add(a, 1, 10)).isEqualTo(107_654_331);
        assertThat(add(a, 2, 10)).isEqualTo(207_654_332);
    }

    private void assertOpens(Path directory) throws IOException {
        for (int start = 1; start <= 2; start++) {
            hosts.put(ADDRESS, builder(ADDRESS).directory(directory).listen(a).start());
            assertThat(host(ADDRESS).groups()).containsExactly(1L, 2L);
            assertThat(add(ADDRESS, 1, 10)).isEqualTo(107_654_321 + 10 * start);
            assertThat(add(ADDRESS, 2, 10)).isEqualTo(207_654_322 + 10 * start);
            stop(ADDRESS);
        }
        assertThat(OfflineTools.verifyGroup(directory, 1).isSound()).isTrue();
    }

    private static List<Path> filesWith(String text, Path directory) throws IOException {
        Stream.Builder<Path> found = Stream.builder();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found.build().toList();
    }
}

package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Restores of incomplete backups of host a, on host b. */
final class HostRestoreTest extends HostTestBase {
    @BeforeEach
    void backUpThreeGroups() throws IOException {
        start(a, b);
        for (long group = 0; group < 3; group++) {
            host(a).createGroup(group, List.of(a)).join();
        }
        host(a).backup(backup(), GroupProgress.NONE).join();
    }

    private Path backup() {
        return root.resolve("backup");
    }

    private Path manifest() {
        return backup().resolve(a.replace(':', '_') + ".groups");
    }

    private CompletableFuture<Void> restore(Long... skipped) {
        return host(b).restore(
                        backup(),
                        Map.of(a, b),
                        RestoreOptions.DEFAULT.withSkippedGroups(Set.of(skipped)),
                        GroupProgress.NONE);
    }

    @Test
    void namesAGroupWhoseFilesAreLostAndRestoresTheRestOnRequest() throws IOException {
        Files.delete(backup().resolve("2.backup"));
        Files.delete(backup().resolve("2.hosts"));

        assertFails(restore(), "lacks 1 of 3 groups", "2.backup is missing");
        assertFails(restore(2L, 9L), "knows nothing of the groups [9]");
        assertThat(host(b).groups()).isEmpty();

        restore(2L).join();
        assertThat(host(b).groups()).containsExactly(0L, 1L);
    }

    @Test
    void doesNotTakeAnEarlierFileForAGroupWhoseBackupHasFailed() {
        host(a).group(1).close();
        assertFails(host(a).backup(backup(), GroupProgress.NONE), "for 1 of 3 groups");

        assertFails(restore(), "lacks 1 of 3 groups", "group 1 (its backup has failed");
    }

    @Test
    void aGroupNeedsOnlyOneHostThatHasSavedIt() throws IOException {
        Files.writeString(backup().resolve("other_1.groups"), "1 failed\n2 unfinished\nend\n");

        restore().join();

        assertThat(host(b).groups()).containsExactly(0L, 1L, 2L);
    }

    @Test
    void refusesATruncatedManifest() throws IOException {
        Files.writeString(manifest(), "0 saved\n");

        assertFails(restore(), ".groups is damaged");
    }

    @Test
    void checksABackupWithoutAManifestByItsHostsFiles() throws IOException {
        Files.delete(manifest());
        Path aside = Files.move(backup().resolve("2.backup"), root.resolve("aside"));

        assertFails(restore(), "2.backup is missing");

        Files.move(aside, backup().resolve("2.backup"));
        restore().join();
        assertThat(host(b).groups()).containsExactly(0L, 1L, 2L);
    }
}

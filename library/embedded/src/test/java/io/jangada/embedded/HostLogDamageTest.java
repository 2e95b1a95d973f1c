package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

@Tag("long")
class HostLogDamageTest extends HostTestBase {
    private static final long AMOUNT = 1234567812345678L;

    @Test
    void touchedGroupWaitsForItsPeersAndTheOtherRuns() throws IOException {
        start(a, b, c);
        host(a).createGroup(1, abc).join();
        add(c, 1, 1);
        for (String address : abc) {
            Await.until(
                    "the version is raised",
                    () -> host(address).group(1).status().clusterVersion() > 1);
        }
        stop(a, b, c);
        start(c); // It writes nothing without a peer.
        Map<Path, byte[]> beforeCheckpoint = readCheckpointedFiles();
        start(a);
        add(c, 1, AMOUNT);
        host(c).createGroup(2, List.of(c)).join();
        add(c, 2, 5);
        stop(a, c);
        for (Map.Entry<Path, byte[]> file : beforeCheckpoint.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
        corruptAmount(directory(c).resolve("log/redo"));

        // These two are a majority, and neither has the acknowledged command.
        start(b, c);
        assertThat(host(c).failedGroups()).containsOnlyKeys(1L);
        assertThat(host(c).failedGroups().get(1L))
                .contains("damage in the shared log", "automatically");
        assertThat(add(c, 2, 1)).isEqualTo(6);
        stop(c);
        start(c);
        assertThat(host(c).failedGroups()).containsOnlyKeys(1L);

        try (var warnings = new CapturedWarnings()) {
            start(a);
            Await.until("the replica is re-admitted", () -> host(c).failedGroups().isEmpty());
            assertThat(warnings.lines).noneMatch(line -> line.contains("second copy"));
        }
        assertThat(add(c, 1, 1)).isEqualTo(AMOUNT + 2);
        stop(a);
        assertThat(add(c, 1, 1)).isEqualTo(AMOUNT + 3);
    }

    @Test
    void soleReplicaWaitsUntilItIsForced() throws IOException {
        start(a);
        host(a).createGroup(1, List.of(a)).join();
        add(a, 1, 5);

        stop(a);
        Files.write(directory(a).resolve("log/redo"), new byte[0]);

        start(a);
        assertThat(host(a).failedGroups().get(1L)).contains("forceNewGroup");
        host(a).forceNewGroup(1, host(a).verifyGroup(1).join().clusterId(), 1).join();
        assertThat(add(a, 1, 1)).isEqualTo(6);
    }

    @Test
    void replicaThatIsRefusedForAnotherCauseNamesTheCommandAtEachStart() throws IOException {
        start(a);
        host(a).createGroup(1, List.of(a)).join();
        host(a).group(1).member.bootGuard().markRefused();
        stop(a);
        try (var warnings = new CapturedWarnings()) {
            start(a);
            warnings.await("second copy", "jangada raft readmit --group 1 1");
        }
    }

    /** With these put back, the directory is as after a crash before the next checkpoint. */
    private Map<Path, byte[]> readCheckpointedFiles() throws IOException {
        Map<Path, byte[]> contents = new TreeMap<>();
        for (String part : List.of("log", "catalog", "groups/1/member")) {
            try (var files =
                    Files.newDirectoryStream(
                            directory(c).resolve(part),
                            "{checkpoint,log-witness,vote,segment-*[0-9]}")) {
                for (Path file : files) {
                    contents.put(file, Files.readAllBytes(file));
                }
            }
        }
        return contents;
    }

    /** Looks for each half, since the amount may span two sectors. */
    private static void corruptAmount(Path ring) throws IOException {
        String bytes = Files.readString(ring, StandardCharsets.ISO_8859_1);
        Files.writeString(ring, bytes.replace("12345678", "02345678"), StandardCharsets.ISO_8859_1);
    }
}

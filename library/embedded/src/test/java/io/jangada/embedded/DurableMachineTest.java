package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.util.Objects.requireNonNull;

import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Members whose state machine is durable by itself, with real files and connections. */
@Tag("long")
final class DurableMachineTest extends ClusterTestBase {
    private final Map<Long, FileCounter> machines = new TreeMap<>();

    private Path file(long id) {
        return root.resolve("sum-" + id);
    }

    private RaftNodeBuilder<Long> builder(long id, int size) {
        FileCounter machine = new FileCounter(file(id));
        machines.put(id, machine);
        return cluster.withFounders(
                RaftNode.builder(machine)
                        .cluster("test")
                        .directory(cluster.directory(id))
                        .self(id)
                        .electionTimeout(Duration.ofMillis(400))
                        .requestTimeout(Duration.ofSeconds(30)),
                size);
    }

    private long sum(long id) {
        cluster.node(id).awaitReady().join();
        return cluster.node(id).read(requireNonNull(machines.get(id))::sum).join();
    }

    /**
     * Leaves the stopped member 1 with the sum 7, and with a log that starts after a checkpoint.
     */
    private Path restoreSoleMember() throws IOException {
        Path backup = root.resolve("backup");
        cluster.start(builder(1, 1).directory(root.resolve("old")));
        cluster.add(1, 7);
        cluster.node(1).backup(backup);
        cluster.stop(1);
        builder(1, 1).restore(backup);
        assertThatThrownBy(() -> builder(1, 1).start())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("this directory is new or newly restored");
        Files.delete(file(1));
        cluster.start(builder(1, 1));
        assertThat(sum(1)).isEqualTo(7);
        cluster.node(1).snapshot().join();
        cluster.add(1, 0);
        cluster.node(1).snapshot().join();
        cluster.stop(1);
        return backup;
    }

    @Test
    void appliesNothingAgainAfterACleanClose() throws IOException {
        cluster.start(builder(1, 1));
        cluster.add(1, 5);
        cluster.stop(1);

        cluster.start(builder(1, 1));
        assertThat(sum(1)).isEqualTo(5);
        assertThat(requireNonNull(machines.get(1L)).commands()).isZero();
    }

    @Test
    void restoresABackupAndVerifiesWithoutChangingTheMachine() throws IOException {
        Path backup = restoreSoleMember();
        Path directory = cluster.directory(1);
        String stored = Files.readString(file(1));

        assertThat(OfflineTools.verify(directory).findings()).isEmpty();
        assertThat(OfflineTools.verify(directory, new FileCounter(file(1))).findings()).isEmpty();
        assertThat(OfflineTools.verify(directory, new FileCounter(file(9))).toString())
                .contains("the state machine has stored the entries up to index 0");
        FileCounter scratch = new FileCounter(file(9));
        assertThat(OfflineTools.verifyBackup(backup, scratch).isSound()).isTrue();
        assertThat(scratch.sum()).isEqualTo(7);
        assertThatThrownBy(() -> OfflineTools.verifyBackup(backup, new FileCounter(file(1))))
                .hasMessageContaining("holds a member's data");
        assertThatThrownBy(() -> cluster.founder(1, 1).start())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("belongs to a DurableStateMachine");
        assertThat(file(1)).hasContent(stored);

        cluster.start(builder(1, 1));
        assertThat(sum(1)).isEqualTo(7);
    }

    @Test
    void releasesTheDirectoryIfTheMachineCannotOpen() throws IOException {
        Files.writeString(file(1), "damaged");
        assertThatThrownBy(() -> builder(1, 1).start()).isInstanceOf(NumberFormatException.class);

        Files.delete(file(1));
        cluster.start(builder(1, 1));
        assertThat(cluster.add(1, 2)).isEqualTo(2);
    }

    @Test
    void rebuildsALostMachineFromAPeerAndRecoversFromALostQuorum() throws IOException {
        Path backup = root.resolve("backup");
        cluster.start(builder(1, 1).directory(root.resolve("old")));
        cluster.add(1, 7);
        cluster.node(1).backup(backup);
        cluster.stop(1);
        Files.delete(file(1));
        for (long id = 1; id <= 3; id++) {
            builder(id, 3).restore(backup);
            cluster.start(builder(id, 3));
        }
        cluster.add(1, 1);
        assertThat(sum(3)).isEqualTo(8);
        cluster.node(3).snapshot().join();
        Await.until("the restored file is deleted", () -> !hasFullSnapshot(3));
        cluster.stop(3);
        Files.delete(file(3));

        cluster.start(builder(3, 3));
        assertThat(sum(3)).isEqualTo(8);
        assertThat(requireNonNull(machines.get(3L)).commands()).isZero();

        for (long id = 1; id <= 3; id++) {
            cluster.stop(id);
        }
        Path survivor = cluster.directory(3);
        OfflineTools.forceNewCluster(survivor, OfflineTools.verify(survivor).clusterId(), 3);
        cluster.start(builder(3, 3));
        assertThat(cluster.add(3, 1)).isEqualTo(9);
    }

    private boolean hasFullSnapshot(long id) {
        String[] files = cluster.directory(id).resolve("member").toFile().list();
        return Arrays.stream(requireNonNull(files)).anyMatch(name -> name.startsWith("snapshot-"));
    }
}

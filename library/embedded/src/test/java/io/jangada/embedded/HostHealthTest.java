package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

@Tag("long")
final class HostHealthTest extends HostTestBase {
    @Test
    void aFailedOrLeaderlessGroupLeavesItsHostReadyAndUnhealthy() throws IOException {
        start(a, b);
        host(a).createGroup(0, List.of(a)).join();
        host(a).createGroup(1, List.of(a)).join();
        host(a).createGroup(2, List.of(a, b)).join();
        Await.until(() -> host(a).status().isHealthy());

        host(a).group(1).close();
        stop(b);
        Await.until(() -> host(a).status().leaderlessGroups().containsKey(2L));

        HostStatus status = host(a).status();
        assertThat(status.isReady()).isTrue();
        assertThat(status.isHealthy()).isFalse();
        assertThat(status.reason()).isEqualTo("failed: group 1; leaderless: group 2");
        host(a).group(0).close();
        assertThat(host(a).status().isReady()).isFalse();
    }

    @Test
    void aFullDiskShowsOnItsHostAndOnItsPeers() throws IOException {
        FileCounter machine = new FileCounter(root.resolve("a"));
        hosts.put(a, builder(a, _ -> RaftNode.builder(new FileCounter(root.resolve("b")))).start());
        hosts.put(b, builder(b, _ -> RaftNode.builder(machine)).start());
        host(a).createGroup(7, List.of(a, b)).join();

        machine.diskFull = true;

        Await.until(() -> host(b).status().isDiskFull() && host(b).status().isReady());
        assertThat(host(b).status().isHealthy()).isFalse();
        assertThat(host(b).status().reason()).contains("its disk is full");
        Await.until(() ->
                host(a).status()
                        .degradedGroups()
                        .getOrDefault(7L, "")
                        .contains(b + " has a full disk"));
        assertThat(host(a).status().isDiskFull()).isFalse();
        machine.diskFull = false;
        Await.until(() -> host(a).status().isHealthy() && host(b).status().isHealthy());
    }

    @Test
    void aHostThatLostItsDiskIsUnhealthyAndItsBackupFailsUntilItIsRefilled() throws IOException {
        start(a, b, c);
        host(a).createGroup(7, abc).join();
        stop(c);
        Files.move(directory(c), root.resolve("lost"));
        start(c);

        Await.until(() -> host(c).status().missingGroups().containsKey(7L));

        assertThat(host(c).status().isHealthy()).isFalse();
        assertThat(host(c).status().isReady()).isFalse();
        Path backup = root.resolve("backup");
        assertFails(host(c).backup(backup, GroupProgress.NONE), "Group 7");
        assertFails(
                host(c).restore(backup, Map.of(), RestoreOptions.DEFAULT, GroupProgress.NONE),
                "group 7 (its backup has failed");
        host(a).refill(c, GroupProgress.NONE).join();
        Await.until(() -> host(c).status().isHealthy());
    }
}

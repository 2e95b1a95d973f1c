package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.raft.Bytes;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What a sole replica costs on the disk, and how it survives damage. */
class HostStorageTest extends HostTestBase {
    private Path member() {
        return directory(a).resolve("groups/7/member");
    }

    private void startWithGroup() throws IOException {
        start(a);
        host(a).createGroup(7, List.of(a)).join();
        add(a, 7, 5);
    }

    @Test
    void snapshotFreesTheLogOfSmallCommands() throws IOException {
        startWithGroup();
        RaftNode<Long> replica = host(a).group(7);
        for (int i = 0; i < 30; i++) {
            add(a, 7, 1);
        }
        assertThat(replica.node().stats().journalBytes()).isGreaterThan(120 << 10);

        replica.snapshot().join();

        Await.until(() -> replica.node().stats().journalBytes() < 20 << 10);
        stop(a);
        start(a);
        assertThat(add(a, 7, 1)).isEqualTo(36);
    }

    @Test
    void repairsADamagedCatalogEntry() throws IOException {
        startWithGroup();
        stop(a);
        Path entry = directory(a).resolve("catalog/7-1");
        long sum = 5;
        for (int percent : new int[] {0, 10, 50, 98}) {
            byte[] bytes = Files.readAllBytes(entry);
            bytes[bytes.length * percent / 100] ^= 1;
            Files.write(entry, bytes);
            if (percent == 50) {
                Files.delete(member().resolve("catalog-entry")); // As 0.6.0 left it.
            }
            start(a);
            assertThat(add(a, 7, 1)).isEqualTo(++sum);
            stop(a);
        }
    }

    @Test
    void repairsTheEntryOfAReplicaThatHasMoved() throws IOException {
        startWithGroup();
        start(b);
        host(a).moveReplica(7, a, b).join();
        stop(b);
        Files.write(directory(b).resolve("catalog/7-1"), new byte[100]);
        start(b);

        assertThat(add(b, 7, 1)).isEqualTo(6);
    }

    @Test
    void readsThePoisonCommandOfARunningAndOfAStoppedHost() throws IOException {
        startWithGroup();
        CompletableFuture<Long> index = new CompletableFuture<>();
        host(a).group(7)
                .addListener(
                        new RaftListener() {
                            @Override
                            public void onApplyFailed(long failed, Throwable cause) {
                                index.complete(failed);
                            }
                        });
        host(a).group(7).propose(Bytes.utf8("poison")).join();

        assertThat(host(a).readCommand(7, index.join()).join().text()).isEqualTo("poison");
        stop(a);
        assertThat(OfflineTools.readCommand(directory(a).resolve("groups/7"), index.join()).text())
                .isEqualTo("poison");
        assertThatThrownBy(() -> OfflineTools.readCommand(directory(a), index.join()))
                .hasMessageContaining("groups/ID");
    }
}

package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.RootShell;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Restores an older backup under a Patroni that keeps running. */
@Tag("slow")
final class PatroniRestoreIT {

    private static final Range REPLICA = Range.key("/service/jangada/members/two");

    /** Not under {@code target}, because the user postgres may have no access to the repository. */
    @TempDir private Path folder;

    private final EndToEndCluster cluster = EndToEndCluster.single();

    @Test
    void nodesFindEachOtherAgainAndFailOver() throws IOException {
        try (RootShell shell = RootShell.open(folder, ":", "patroni")) {
            Path programs = PatroniCases.prepare(shell, folder);
            cluster.startAll();
            PatroniCases.enableAuth(cluster.client());
            List<String> endpoints = cluster.endpoints();
            try (PostgresNode one = new PostgresNode("one", folder, programs, endpoints);
                    PostgresNode two = new PostgresNode("two", folder, programs, endpoints);
                    Client root =
                            Client.builder().endpoints(endpoints).user("root", "secret").build()) {
                one.start();
                one.awaitRole("primary", Await.TIMEOUT);
                OlderBackup backup = new OlderBackup(cluster, cluster.directory());
                backup.save("--user=root:secret");
                two.start();
                two.awaitRole("replica", Await.TIMEOUT);

                backup.restore();

                Await.sparingly("the replica's key, which the backup lacks", () -> hasKey(root));
                Await.sparingly(
                        "a write at the primary",
                        () -> one.sql("create table kept as select 1").status() == 0);
                Await.sparingly(
                        "the row at the replica", () -> two.sql("table kept").out().equals("1\n"));
                // The replica sees the lock expire only if its cache follows the new history.
                one.kill();
                two.awaitRole("primary", Await.TIMEOUT);
                assertThat(two.sql("table kept").out()).isEqualTo("1\n");
            }
        } catch (AssertionError | RuntimeException failed) {
            cluster.showLogs();
            throw failed;
        } finally {
            cluster.shutDown();
        }
    }

    private static boolean hasKey(Client client) {
        try {
            return client.get(Operation.Get.of(REPLICA)).count() == 1;
        } catch (CallException restarting) {
            return false;
        }
    }
}

package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.RootShell;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Moves a running Patroni from etcd to a standby. Patroni has both endpoints in its configuration,
 * and turns to the second when etcd stops. A restart of Patroni would replace its lease.
 */
@Tag("long")
final class PatroniStandbyIT {
    private static final Range LOCK = Range.key("/service/jangada/leader");
    private static final Range REPLICA = Range.key("/service/jangada/members/two");

    /** Not under {@code target}, because the user postgres may have no access to the repository. */
    @TempDir private Path folder;

    private final List<Integer> etcdPorts = FreePorts.free(2);
    private final String source = "127.0.0.1:" + etcdPorts.getFirst();
    private final EndToEndCluster standby =
            EndToEndCluster.single("--follow=http://" + source, "--follow-user=root:secret");

    @Test
    void primaryKeepsItsLockAndLease() throws IOException {
        List<String> endpoints = List.of(source, standby.endpoint(0));
        try (RootShell shell = RootShell.open(folder, ":", "patroni");
                EtcdProcess etcd =
                        EtcdProcess.start(folder, etcdPorts.getFirst(), etcdPorts.getLast());
                Client atEtcd = asRoot(source);
                Client atStandby = asRoot(standby.endpoint(0))) {
            Path programs = PatroniCases.prepare(shell, folder);
            allowSlowSwitch(folder.resolve("patroni.yml"));
            try (Client anonymous = Client.builder().endpoints(List.of(source)).build()) {
                PatroniCases.enableAuth(anonymous);
            }
            try (PostgresNode primary = new PostgresNode("one", folder, programs, endpoints);
                    PostgresNode replica = new PostgresNode("two", folder, programs, endpoints)) {
                primary.start();
                primary.awaitRole("primary", Await.TIMEOUT);
                replica.start();
                replica.awaitRole("replica", Await.TIMEOUT);
                KeyValue lock = key(atEtcd, LOCK);
                assertThat(lock.lease()).isNotZero();

                standby.launchAll();
                var operator =
                        new StandbyOperator(
                                "--endpoints=" + standby.endpoint(0), "--user=root:secret");
                operator.awaitFollowing();
                operator.verify();
                operator.promote();
                etcd.stop();

                awaitRenewal(atStandby, lock.lease());
                awaitRenewal(atStandby, key(atStandby, REPLICA).lease());
                assertThat(primary.sql("create table kept as select 1"))
                        .isEqualTo(new ExitResult("", 0));
                Await.sparingly(
                        "the row at the replica",
                        () -> replica.sql("table kept").out().equals("1\n"));
                assertThat(key(atStandby, LOCK)).isEqualTo(lock);
                assertThat(primary.hasRole("primary")).isTrue();
                assertThat(replica.hasRole("replica")).isTrue();
                // A demotion or a failover would have begun another timeline.
                assertThat(primary.sql("select left(pg_walfile_name(pg_current_wal_lsn()), 8)"))
                        .isEqualTo(new ExitResult("00000001\n", 0));
            }
        } catch (AssertionError | RuntimeException failed) {
            standby.showLogs();
            throw failed;
        } finally {
            standby.shutDown();
        }
    }

    /**
     * Moves towards Patroni's defaults. The promotion has to fit between two loops, because each
     * writes the status, and a primary demotes itself after the retry timeout.
     */
    private static void allowSlowSwitch(Path configuration) throws IOException {
        Files.writeString(
                configuration,
                Files.readString(configuration)
                        .replaceFirst("ttl: .*", "ttl: 30")
                        .replaceFirst("loop_wait: .*", "loop_wait: 6")
                        .replaceFirst("retry_timeout: .*", "retry_timeout: 10"));
    }

    private static Client asRoot(String endpoint) {
        return Client.builder().endpoints(List.of(endpoint)).user("root", "secret").build();
    }

    private static KeyValue key(Client client, Range key) {
        return client.get(Operation.Get.of(key)).kvs().getFirst();
    }

    /** Waits until the lease ends later than it did, by more than the rounding of its TTL. */
    private static void awaitRenewal(Client client, long lease) {
        long firstEndNanos = endNanos(client, lease);
        Await.sparingly(
                "a renewal of lease %x".formatted(lease),
                () -> endNanos(client, lease) - firstEndNanos > TimeUnit.SECONDS.toNanos(2));
    }

    private static long endNanos(Client client, long lease) {
        long seconds = client.leaseTimeToLive(lease, false).ttl();
        assertThat(seconds).as("the TTL of lease %x", lease).isPositive();
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    }
}

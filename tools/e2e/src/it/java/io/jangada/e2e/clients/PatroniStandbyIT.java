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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Moves a running Patroni from etcd to a standby, and then to a second one. Patroni lists all three
 * from its start, and writes in every loop. A restart of Patroni would replace its lease.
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
    private final EndToEndCluster second =
            EndToEndCluster.single(
                    "--follow=http://" + standby.endpoint(0), "--follow-user=root:secret");

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void primaryKeepsItsLockAndLease() throws IOException {
        List<String> endpoints = List.of(standby.endpoint(0), second.endpoint(0), source);
        try (RootShell shell = RootShell.open(folder, ":", "patroni");
                EtcdProcess etcd =
                        EtcdProcess.start(folder, etcdPorts.getFirst(), etcdPorts.getLast());
                Client atEtcd = asRoot(source);
                Client atStandby = asRoot(standby.endpoint(0));
                Client atSecond = asRoot(second.endpoint(0))) {
            Path programs = PatroniCases.prepare(shell, folder);
            configure(folder.resolve("patroni.yml"));
            try (Client anonymous = Client.builder().endpoints(List.of(source)).build()) {
                PatroniCases.enableAuth(anonymous);
            }
            standby.launchAll();
            StandbyOperator operator = operatorOf(standby);
            operator.awaitFollowing();
            try (PostgresNode primary = new PostgresNode("one", folder, programs, endpoints);
                    PostgresNode replica = new PostgresNode("two", folder, programs, endpoints)) {
                primary.start();
                primary.awaitRole("primary", Await.TIMEOUT);
                replica.start();
                replica.awaitRole("replica", Await.TIMEOUT);
                KeyValue lock = key(atEtcd, LOCK);
                assertThat(lock.lease()).isNotZero();

                operator.verify();
                operator.promote();
                // A fenced etcd still renews leases, so Patroni leaves it only when it stops.
                etcd.stop();
                awaitRenewal(atStandby, lock.lease());
                awaitRenewal(atStandby, key(atStandby, REPLICA).lease());

                second.launchAll();
                operator = operatorOf(second);
                operator.awaitFollowing();
                operator.switchOver();
                awaitRenewal(atSecond, lock.lease());
                awaitRenewal(atSecond, key(atSecond, REPLICA).lease());

                assertThat(primary.sql("create table kept as select 1"))
                        .isEqualTo(new ExitResult("", 0));
                Await.sparingly(
                        "the row at the replica",
                        () -> replica.sql("table kept").out().equals("1\n"));
                assertThat(key(atSecond, LOCK)).isEqualTo(lock);
                assertThat(primary.hasRole("primary")).isTrue();
                assertThat(replica.hasRole("replica")).isTrue();
                // A demotion or a failover would have begun another timeline.
                assertThat(primary.sql("select left(pg_walfile_name(pg_current_wal_lsn()), 8)"))
                        .isEqualTo(new ExitResult("00000001\n", 0));
            }
        } catch (AssertionError | RuntimeException failed) {
            standby.showLogs();
            second.showLogs();
            throw failed;
        } finally {
            second.shutDown();
            standby.shutDown();
        }
    }

    /**
     * With {@code use_proxies}, Patroni keeps the endpoints of all clusters. A primary demotes
     * itself after the retry timeout, which is Patroni's default here.
     */
    private static void configure(Path configuration) throws IOException {
        Files.writeString(
                configuration,
                Files.readString(configuration)
                        .replaceFirst("etcd3:\n", "etcd3:\n  use_proxies: true\n")
                        .replaceFirst("ttl: .*", "ttl: 30")
                        .replaceFirst("retry_timeout: .*", "retry_timeout: 10"));
    }

    private static StandbyOperator operatorOf(EndToEndCluster standby) {
        return new StandbyOperator("--endpoints=" + standby.endpoint(0), "--user=root:secret");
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

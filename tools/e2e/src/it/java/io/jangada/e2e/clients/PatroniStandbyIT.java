package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.manual.ManualPage;
import io.jangada.e2e.manual.ManualPage.Step;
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
 * Runs docs/start/migration.md under a primary and a replica of Patroni. They do not log in,
 * because etcd 3.4 cannot be fenced while it has authentication.
 */
@Tag("long")
final class PatroniStandbyIT {
    private static final Range LOCK = Range.key("/service/jangada/leader");

    /** Not under {@code target}, because the user postgres may have no access to the repository. */
    @TempDir private Path folder;

    private final int port = FreePorts.range(4);
    private final String source = "127.0.0.1:" + port;
    private final String standby = "127.0.0.1:" + (port + 2);

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void primaryKeepsItsLock() throws IOException {
        try (RootShell shell = RootShell.open(folder, ":", "patroni");
                EtcdProcess etcd = EtcdProcess.start(folder, port, port + 1);
                ManualPage page = openPage();
                Client atEtcd = connect(source);
                Client atStandby = connect(standby)) {
            Path programs = PatroniCases.prepare(shell, folder);
            configurePatroni();
            try (PostgresNode primary = new PostgresNode("one", folder, programs, List.of());
                    PostgresNode replica = new PostgresNode("two", folder, programs, List.of())) {
                List<Step> steps = page.steps("From etcd");
                primary.start();
                page.start(steps.get(0));
                primary.awaitRole("primary", Await.TIMEOUT);
                replica.start();
                replica.awaitRole("replica", Await.TIMEOUT);
                long lockedAt = key(atEtcd, LOCK).createRevision();
                String startedAt = primary.sql("select pg_postmaster_start_time()").out();

                page.repeat(steps.get(1));
                page.run(steps.get(2));
                movePatroni(page, atEtcd, primary, replica);
                awaitRenewals(atEtcd);
                KeyValue lock = key(atEtcd, LOCK);
                int primaryLogged = primary.log().length();
                int replicaLogged = replica.log().length();

                page.run(steps.get(3));
                etcd.stop();
                assertReplicates(primary, replica);
                awaitRenewals(atStandby);

                assertThat(key(atStandby, LOCK)).isEqualTo(lock);
                assertThat(lock.createRevision()).isEqualTo(lockedAt);
                assertThat(primary.sql("select pg_postmaster_start_time()"))
                        .isEqualTo(new ExitResult(startedAt, 0));
                // Patroni logs each failed request and each broken watch as an error.
                assertThat(primary.log().substring(primaryLogged)).doesNotContain("ERROR");
                assertThat(replica.log().substring(replicaLogged)).doesNotContain("ERROR");
            }
        }
    }

    private ManualPage openPage() throws IOException {
        ManualPage page = new ManualPage("docs/start/migration.md", folder);
        page.replace("10.0.0.1:2379", source);
        page.replace("10.0.1.1:2379", standby);
        page.replace("10.0.1.1:2380", "127.0.0.1:" + (port + 3));
        page.replace("8120", "...");
        page.replace("/etc/patroni/config.yml", "patroni.yml");
        return page;
    }

    /** The timeouts are Patroni's defaults. A primary demotes itself after the retry timeout. */
    private void configurePatroni() throws IOException {
        Path configuration = folder.resolve("patroni.yml");
        Files.writeString(
                configuration,
                Files.readString(configuration)
                        .replaceFirst("etcd3:\n(  .*\n)*", "etcd3:\n  hosts: " + source + "\n")
                        .replaceFirst("ttl: .*", "ttl: 30")
                        .replaceFirst("retry_timeout: .*", "retry_timeout: 10"));
    }

    private static void movePatroni(
            ManualPage page, Client etcd, PostgresNode primary, PostgresNode replica)
            throws IOException {
        List<Step> steps = page.steps("Move Patroni");
        setPaused(page, steps.get(0), etcd, true);
        page.run(steps.get(1));
        assertThat(steps.get(2).command()).isEqualTo("systemctl restart patroni");
        restart(replica, etcd, member("two"));
        restart(primary, etcd, LOCK);
        setPaused(page, steps.get(3), etcd, false);
    }

    /** patronictl waits for only two of Patroni's loops, which are short here. */
    private static void setPaused(ManualPage page, Step step, Client etcd, boolean isPaused) {
        ExitResult result = page.execute(step);
        assertThat(result.status()).as(result.out()).isZero();
        for (String name : List.of("one", "two")) {
            Await.sparingly(
                    name + " obeys " + step.command(),
                    () -> key(etcd, member(name)).text().contains("\"pause\"") == isPaused);
        }
    }

    /** Waits until the new Patroni has put the key under a lease of its own. */
    private static void restart(PostgresNode node, Client etcd, Range key) throws IOException {
        long oldLease = key(etcd, key).lease();
        node.restartPatroni();
        Await.sparingly("a new lease on " + key, () -> key(etcd, key).lease() != oldLease);
    }

    private static void assertReplicates(PostgresNode primary, PostgresNode replica) {
        assertThat(primary.sql("create table kept as select 1")).isEqualTo(new ExitResult("", 0));
        Await.sparingly(
                "the row at the replica",
                () ->
                        replica.sql("select count(*) from pg_tables where tablename = 'kept'")
                                .out()
                                .equals("1\n"));
        assertThat(primary.hasRole("primary")).isTrue();
        assertThat(replica.hasRole("replica")).isTrue();
        // A demotion or a failover would have begun another timeline.
        assertThat(primary.sql("select left(pg_walfile_name(pg_current_wal_lsn()), 8)"))
                .isEqualTo(new ExitResult("00000001\n", 0));
    }

    private static Client connect(String endpoint) {
        return Client.builder().endpoints(List.of(endpoint)).build();
    }

    private static Range member(String name) {
        return Range.key("/service/jangada/members/" + name);
    }

    private static KeyValue key(Client client, Range key) {
        return client.get(Operation.Get.of(key)).kvs().getFirst();
    }

    /** Waits until both nodes' leases end later than they did, by more than a TTL's rounding. */
    private static void awaitRenewals(Client client) {
        long lock = key(client, LOCK).lease();
        long replica = key(client, member("two")).lease();
        long roundingNanos = TimeUnit.SECONDS.toNanos(2);
        long lockEndNanos = endNanos(client, lock);
        long replicaEndNanos = endNanos(client, replica);
        Await.sparingly(
                "a renewal of both leases",
                () ->
                        endNanos(client, lock) - lockEndNanos > roundingNanos
                                && endNanos(client, replica) - replicaEndNanos > roundingNanos);
    }

    private static long endNanos(Client client, long lease) {
        long seconds = client.leaseTimeToLive(lease, false).ttl();
        assertThat(seconds).as("the TTL of lease %x", lease).isPositive();
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    }
}

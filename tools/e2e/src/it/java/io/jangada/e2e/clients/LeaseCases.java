package io.jangada.e2e.clients;

import static io.jangada.e2e.clients.ClientsIT.CLUSTER;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.client.KeepAlive;
import io.jangada.client.Lease;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.Sampling;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A lease lives for as long as its client renews it, whichever member leads, and then expires. */
abstract class LeaseCases {
    private static final int SECONDS = 9;
    private static final Duration LONGER_THAN_THE_LEASE = Duration.ofSeconds(SECONDS + 2);

    @TempDir private static Path folder;

    @BeforeAll
    static void requireTools() {
        Tools.require("etcdctl");
    }

    @Test
    void renewedLeaseSurvivesLeaderKillsAndExpiresWithItsClient() {
        String granted = TestProcess.run(folder, etcdctl("lease", "grant", "" + SECONDS)).out();
        String lease = granted.substring(6, 22);
        assertThat(TestProcess.run(folder, etcdctl("put", "leased", "1", "--lease", lease)).out())
                .isEqualTo("OK\n");
        Client client = CLUSTER.client();
        Lease own = client.grantLease(SECONDS);
        long stoppedNanos;
        try (KeepAlive keepAlive = client.keepAlive(own.id(), _ -> {});
                TestProcess renewing =
                        TestProcess.start(
                                folder.resolve("renewing.log"),
                                etcdctl("lease", "keep-alive", lease))) {
            // The Go client gives up if its first renewal takes three seconds.
            renewing.awaitLine("keepalived");
            for (int i = 0; i < Sampling.count(1, 2); i++) {
                int leader = CLUSTER.awaitLeader();
                CLUSTER.kill(leader);
                long killed = System.nanoTime();
                Await.sparingly(
                        "longer than the lease",
                        () -> {
                            assertThat(isKeyPresent())
                                    .as("with the leader after %d", leader)
                                    .isTrue();
                            return System.nanoTime() - killed > LONGER_THAN_THE_LEASE.toNanos();
                        });
                assertThat(keepAlive.lost()).isNotDone();
                assertThat(client.leaseTimeToLive(own.id(), false).ttl()).isPositive();
                CLUSTER.start(leader);
                CLUSTER.awaitServing(leader);
            }
            stoppedNanos = System.nanoTime();
        }
        Await.sparingly("the key goes with its lease", () -> !isKeyPresent());
        Duration lived = Duration.ofNanos(System.nanoTime() - stoppedNanos);
        System.out.println("gone " + lived.toMillis() + " ms after its client");
        // The last renewal was at most a third of the TTL before the client stopped.
        assertThat(lived).isGreaterThan(Duration.ofSeconds(SECONDS / 2));
    }

    private static boolean isKeyPresent() {
        return !CLUSTER.client()
                .withTimeout(Await.TIMEOUT)
                .get(Operation.Get.of(Range.key("leased")))
                .kvs()
                .isEmpty();
    }

    private static List<String> etcdctl(String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of("etcdctl", "--endpoints", String.join(",", CLUSTER.endpoints())));
        command.addAll(List.of(arguments));
        return command;
    }
}

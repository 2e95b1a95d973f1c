package io.jangada.e2e.clients;

import static io.jangada.e2e.clients.ClientsIT.CLUSTER;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Compare;
import io.jangada.client.Operation;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.e2e.support.WriteLoad;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * The Java client's writes go through kill -9 of the leader: none has an unknown outcome, and each
 * has one effect and the response of that effect.
 */
abstract class ExactlyOnceCases {
    private static final int WRITERS = 8;
    private static final int WRITES = 100;

    /** A member on a loaded machine may shed a write's first attempt, which then has no effect. */
    private static final String BUSY = "etcdserver: too many requests";

    /** Keeps writers that are shed from taking the members' CPU. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    private volatile boolean stopping;

    @Test
    void everyWriteTakesEffectOnceThroughLeaderKill() throws Exception {
        var earlierLeases = CLUSTER.client().leases().ids();
        Client.Builder builder =
                Client.builder().endpoints(CLUSTER.endpoints()).timeout(Await.TIMEOUT);
        try (Client client = builder.build();
                WriteLoad puts = WriteLoad.start(builder, WRITERS, PAUSE);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Long>> increments = new ArrayList<>();
            List<Future<Long>> leases = new ArrayList<>();
            for (int i = 0; i < WRITERS; i++) {
                String key = "counter/" + i;
                increments.add(threads.submit(() -> repeat(n -> increment(client, key, n))));
                leases.add(threads.submit(() -> repeat(_ -> grantAndRevoke(client))));
            }
            int leader;
            try {
                puts.awaitMore(WRITES);
                leader = CLUSTER.awaitLeader();
                CLUSTER.kill(leader);
                puts.awaitMore(WRITES);
            } finally {
                stopping = true;
            }
            puts.stop();

            assertThat(puts.unknown()).as("puts with an unknown outcome").isEmpty();
            assertThat(puts.refusalMessages()).as("failed puts").isSubsetOf(BUSY);
            WriteAudit.check(CLUSTER, puts, EndToEndCluster.others(leader));
            for (int i = 0; i < WRITERS; i++) {
                String key = "counter/" + i;
                long count = increments.get(i).get();
                assertThat(admitted(() -> client.get(key)).orElseThrow().version())
                        .isEqualTo(count);
                assertThat(leases.get(i).get()).isPositive();
            }
            assertThat(admitted(client::leases).ids()).isSubsetOf(earlierLeases);
            CLUSTER.start(leader);
            CLUSTER.awaitServing(leader);
        }
    }

    /** Passes 0, 1, 2 and so on to {@code write} until the test stops, and returns the count. */
    private long repeat(LongConsumer write) {
        long count = 0;
        while (!stopping) {
            write.accept(count++);
        }
        return count;
    }

    /** A second copy of this transaction would take the failure branch. */
    private static void increment(Client client, String key, long version) {
        Compare unchanged =
                Compare.number(key, Compare.Property.VERSION, Compare.Relation.EQUAL, version);
        Operation.Txn txn = Operation.Txn.when(unchanged).then(Operation.Put.of(key, ""));
        assertThat(admitted(() -> client.txn(txn)).succeeded())
                .as("%s at version %d", key, version)
                .isTrue();
    }

    /** A second grant would leave a lease behind, and a second revocation would fail. */
    private static void grantAndRevoke(Client client) {
        long lease = admitted(() -> client.grantLease(3600)).id();
        var _ = admitted(() -> client.revokeLease(lease));
    }

    /** Repeats the call while it is shed. Any other failure fails the test. */
    private static <T> T admitted(Supplier<T> call) {
        while (true) {
            try {
                return call.get();
            } catch (CallException.Failed failure) {
                assertThat(failure).hasMessage(BUSY);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}

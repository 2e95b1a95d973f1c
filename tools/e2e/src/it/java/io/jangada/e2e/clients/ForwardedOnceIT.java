package io.jangada.e2e.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.e2e.support.CuttingProxy;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.WriteAudit;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A forwarded proposal is applied at most once. A follower forwards transactions to the leader
 * while their connections are cut continually. Half of the cuts come just after a forward, so that
 * it arrives but its response is lost, and the follower sends it again (W20). The test fails if
 * deduplication accepts every proposal. In CI, ProposalForwardingTest covers resent proposals.
 */
@Tag("slow")
final class ForwardedOnceIT {
    private static final int TRANSACTIONS = 4_000;
    private static final int CLIENTS = 64;

    /**
     * Short, so that a client does not wait for a lost transaction: its next one may find a
     * connection.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final long CUT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(400);
    private static final int CUTS_MIN = 20;

    /**
     * Larger than a handshake, a heartbeat or a response, and smaller than a forward for several
     * clients.
     */
    private static final int FORWARD_BYTES = 1_000;

    /** The version of this key counts how often it was written. */
    private static final String COUNTER = "counter";

    private static final String ONCE = "once/";

    @RegisterExtension static final EndToEndCluster CLUSTER = EndToEndCluster.of();

    private static final List<CuttingProxy> PROXIES = proxies();

    private final AtomicInteger attempted = new AtomicInteger();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final ConcurrentMap<String, Integer> refusals = new ConcurrentHashMap<>();

    private static List<CuttingProxy> proxies() {
        List<Integer> ports = FreePorts.free(EndToEndCluster.MEMBERS);
        CLUSTER.advertise(ports);
        List<CuttingProxy> proxies = new ArrayList<>();
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            proxies.add(CuttingProxy.start(ports.get(i), CLUSTER.peerPorts().get(i)));
        }
        return proxies;
    }

    @AfterAll
    static void stop() {
        PROXIES.forEach(CuttingProxy::close);
    }

    @Test
    void noTransactionIsAppliedTwice() throws InterruptedException {
        int leader = CLUSTER.awaitLeader();
        int follower = EndToEndCluster.others(leader)[0];
        // A session would drop the second copy too, and hide a fault in the deduplication.
        Client client =
                Client.builder()
                        .endpoints(List.of(CLUSTER.endpoint(follower)))
                        .timeout(TIMEOUT)
                        .sessions(false)
                        .build();
        List<Thread> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(Thread.startVirtualThread(() -> incrementCounter(client)));
        }
        int cuts = cutConnections(PROXIES.get(leader), PROXIES.get(follower), clients);
        for (Thread thread : clients) {
            thread.join();
        }
        client.close();
        check(cuts);
    }

    private void incrementCounter(Client client) {
        for (int n = attempted.getAndIncrement();
                n < TRANSACTIONS;
                n = attempted.getAndIncrement()) {
            Operation.Txn increment =
                    Operation.Txn.when()
                            .then(
                                    Operation.Put.of(COUNTER, ""),
                                    Operation.Put.of(ONCE + "%05d".formatted(n), ""));
            try {
                client.txn(increment);
                acknowledged.incrementAndGet();
            } catch (CallException.OutcomeUnknown maybe) {
                // The counter must end up between the acknowledged and the attempted transactions.
            } catch (CallException noEffect) {
                refusals.merge(String.valueOf(noEffect.getMessage()), 1, Integer::sum);
                refused.incrementAndGet();
            }
        }
    }

    /** Cuts connections of any type at random until the clients have finished. */
    private static int cutConnections(
            CuttingProxy leader, CuttingProxy follower, List<Thread> clients) {
        Random random = new Random(2);
        int cuts = 0;
        while (clients.stream().anyMatch(Thread::isAlive)) {
            LockSupport.parkNanos(random.nextLong(CUT_NANOS_MAX));
            if (random.nextBoolean()) {
                leader.cutAfter(FORWARD_BYTES);
            } else {
                cuts += (random.nextBoolean() ? leader : follower).cut(random) ? 1 : 0;
            }
        }
        return cuts;
    }

    private void check(int cuts) {
        Result.Get last =
                CLUSTER.client(0)
                        .withTimeout(Await.TIMEOUT)
                        .get(Operation.Get.of(Range.key(COUNTER)));
        long counted = last.kvs().getFirst().version();
        int cutsAfterForward = PROXIES.stream().mapToInt(CuttingProxy::cutsAfterData).sum();
        System.out.printf(
                "%d transactions, %d acknowledged, %d refused, counted to %d, %d cuts, %d more"
                        + " behind a forward%n",
                TRANSACTIONS, acknowledged.get(), refused.get(), counted, cuts, cutsAfterForward);
        assertThat(cuts + cutsAfterForward).as("cuts").isGreaterThan(CUTS_MIN);
        assertThat(counted)
                .as("rejected transactions had no effect: %s", refusals)
                .isBetween((long) acknowledged.get(), TRANSACTIONS - (long) refused.get());
        assertThat(acknowledged.get()).isGreaterThan(TRANSACTIONS / 10);
        for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
            SortedMap<String, KeyValue> stored =
                    WriteAudit.contents(CLUSTER.client(i), ONCE, last.header().revision());
            assertThat(stored).hasSize((int) counted);
            assertThat(stored.values()).allSatisfy(kv -> assertThat(kv.version()).isEqualTo(1));
        }
    }
}

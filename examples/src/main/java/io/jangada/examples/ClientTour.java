package io.jangada.examples;

import io.jangada.client.Client;
import io.jangada.client.Compare;
import io.jangada.client.KeepAlive;
import io.jangada.client.KeyValue;
import io.jangada.client.Lead;
import io.jangada.client.Lock;
import io.jangada.client.Operation.Put;
import io.jangada.client.Operation.Txn;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A tour of the Java client: a counter with compare-and-swap, service discovery, a lock and a
 * leader election. It works with any cluster that has the etcd v3 API.
 */
public final class ClientTour {
    private static final long LEASE_SECONDS = 10;

    private ClientTour() {}

    /** Runs the tour and prints the result of each step to {@code out}. */
    public static void run(List<String> endpoints, Consumer<String> out)
            throws InterruptedException {
        try (Client client =
                Client.builder().endpoints(endpoints).timeout(Duration.ofSeconds(30)).build()) {
            // A key prefix keeps other applications' keys safe.
            Client namespaced = client.namespace("tour/");
            out.accept("visit " + increment(namespaced, "visits"));
            discoverServices(namespaced, out);
            writeUnderLock(namespaced, out);
            electLeader(namespaced, out);
        }
    }

    /** Increments a counter atomically, so that concurrent callers never get the same value. */
    static long increment(Client client, String counter) {
        while (true) {
            Optional<KeyValue> old = client.get(counter);
            long next = 1 + old.map(kv -> Long.parseLong(kv.text())).orElse(0L);
            Compare unchanged =
                    Compare.number(
                            counter,
                            Compare.Property.MOD_REVISION,
                            Compare.Relation.EQUAL,
                            old.map(KeyValue::modRevision).orElse(0L));
            if (client.txn(Txn.when(unchanged).then(Put.of(counter, "" + next))).succeeded()) {
                return next;
            }
        }
    }

    /** Registers a service under a lease, and watches it appear and disappear. */
    @SuppressWarnings("try") // The resource is only held.
    private static void discoverServices(Client client, Consumer<String> out)
            throws InterruptedException {
        try (Watcher services = client.watch(Watch.of(Range.prefix("services/")))) {
            long lease = client.grantLease(LEASE_SECONDS).id();
            try (KeepAlive ignored = client.keepAlive(lease, unusedLease -> {})) {
                client.put(Put.of("services/mail", "10.0.0.7:25").lease(lease));
                printEvents(services, out);
            }
            client.revokeLease(lease); // After a crash, the lease would expire in ten seconds.
            printEvents(services, out);
        }
    }

    private static void printEvents(Watcher watcher, Consumer<String> out)
            throws InterruptedException {
        for (Watch.Event event : watcher.next().events()) {
            out.accept(event.kind() + " " + event.kv().key().toStringUtf8());
        }
    }

    /**
     * Guards the write with the lock's key, so that it fails if the lock expired during a pause.
     */
    private static void writeUnderLock(Client client, Consumer<String> out)
            throws InterruptedException {
        try (Lock lock = client.lock("printer", LEASE_SECONDS)) {
            Compare stillHeld =
                    new Compare.Numeric(
                            lock.key(),
                            Compare.Property.CREATE_REVISION,
                            Compare.Relation.GREATER,
                            0);
            out.accept(
                    "printed: "
                            + client.txn(Txn.when(stillHeld).then(Put.of("page", "1")))
                                    .succeeded());
        }
    }

    @SuppressWarnings("try") // The resource is only held.
    private static void electLeader(Client client, Consumer<String> out)
            throws InterruptedException {
        try (Lead ignored = client.campaign("captain", "anna", LEASE_SECONDS)) {
            out.accept("captain: " + client.leader("captain").map(KeyValue::text).orElse("nobody"));
        }
    }
}

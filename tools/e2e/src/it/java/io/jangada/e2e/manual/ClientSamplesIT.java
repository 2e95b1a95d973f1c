package io.jangada.e2e.manual;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Compare;
import io.jangada.client.KeepAlive;
import io.jangada.client.KeyLevel;
import io.jangada.client.KeyListing;
import io.jangada.client.KeyValue;
import io.jangada.client.Lock;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Result;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.testing.Await;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;

/** The samples of {@code docs/develop/client.md}, against a real member. */
@SuppressWarnings("SystemOut")
final class ClientSamplesIT {
    @RegisterExtension private static final EndToEndCluster CLUSTER = EndToEndCluster.single();

    private final PrintStream realOut = System.out;
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private UnaryOperator<String> places = _ -> CLUSTER.endpoint(0);

    @BeforeEach
    void capture() {
        System.setOut(new PrintStream(printed, true, UTF_8));
    }

    @AfterEach
    void release() {
        System.setOut(realOut);
    }

    /** Returns what stands for an address or a file of the manual here. */
    private String at(String shown) {
        return places.apply(shown);
    }

    @Test
    void connects() {
        try (Client client =
                Client.connect(
                        at("127.0.0.1:2379"), at("127.0.0.1:22379"), at("127.0.0.1:32379"))) {
            client.put("greeting", "hello");
            System.out.println(client.get("greeting").map(KeyValue::text).orElse("not found"));
        }
        assertThat(printed.toString(UTF_8)).contains("hello");
    }

    @Test
    void readsInPagesAndLevels() throws InterruptedException {
        Client client = CLUSTER.client();
        for (int first = 0; first < 1200; first += 100) {
            Operation[] puts = new Operation[100];
            int from = first;
            Arrays.setAll(puts, i -> Operation.Put.of("jobs/" + (from + i), "queued"));
            assertThat(client.txn(Operation.Txn.when().then(puts)).succeeded()).isTrue();
        }
        Range jobs = Range.prefix("jobs/");
        Result.Get page = client.get(Operation.Get.of(jobs).limit(1000));
        long revision = page.header().revision();
        page.kvs().forEach(System.out::println);
        while (page.more()) {
            ByteString next =
                    page.kvs().getLast().key().concat(ByteString.copyFrom(new byte[] {0}));
            page =
                    client.get(
                            Operation.Get.of(Range.between(next, jobs.end()))
                                    .atRevision(revision)
                                    .limit(1000));
            page.kvs().forEach(System.out::println);
        }
        assertThat(printed.toString(UTF_8).lines()).hasSize(1200);

        printed.reset();
        KeyListing listing = client.list(KeyLevel.of("jobs/"));
        listing.entries().forEach(System.out::println);
        while (listing.next().isPresent()) {
            listing = client.list(listing.next().get());
            listing.entries().forEach(System.out::println);
        }
        client.usage(KeyLevel.of("jobs/").limit(10), bytes -> {})
                .entries()
                .forEach(System.out::println);
        assertThat(printed.toString(UTF_8).lines()).hasSize(1210);
    }

    @Test
    void countsInATransaction() {
        Client client = CLUSTER.client();
        boolean done = false;
        while (!done) {
            Optional<KeyValue> old = client.get("visits");
            long visits = old.map(kv -> Long.parseLong(kv.text())).orElse(0L);
            Compare unchanged =
                    Compare.number(
                            "visits",
                            Compare.Property.MOD_REVISION,
                            Compare.Relation.EQUAL,
                            old.map(KeyValue::modRevision).orElse(0L));
            done =
                    client.txn(
                                    Operation.Txn.when(unchanged)
                                            .then(Operation.Put.of("visits", "" + (visits + 1))))
                            .succeeded();
        }
        assertThat(client.get("visits").map(KeyValue::text)).contains("1");
    }

    @Test
    void watches() {
        FutureTask<Boolean> watching = new FutureTask<>(() -> watch(CLUSTER.client()));
        Thread.ofPlatform().daemon().start(watching);
        try {
            Await.until(
                    "the watch prints a put",
                    () -> {
                        CLUSTER.client().put("config/size", "1");
                        return printed.toString(UTF_8).contains("PUT config/size");
                    });
        } finally {
            watching.cancel(true);
        }
    }

    private static boolean watch(Client client) throws InterruptedException {
        Range config = Range.prefix("config/");
        Result.Get current = client.get(Operation.Get.of(config));
        try (Watcher watcher =
                client.watch(Watch.of(config).from(current.header().revision() + 1))) {
            while (true) {
                for (Watch.Event event : watcher.next().events()) {
                    System.out.println(event.kind() + " " + event.kv().key().toStringUtf8());
                }
            }
        } catch (CallException.Compacted missed) {
            // Undelivered events were compacted: read the range again and start a new watch.
        }
        return false;
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored")
    void keepsALeaseAlive() {
        Client client = CLUSTER.client();
        long lease = client.grantLease(10).id(); // TTL in seconds
        try (KeepAlive keepAlive = client.keepAlive(lease, renewed -> {})) {
            keepAlive
                    .lost()
                    .thenAccept(cause -> System.err.println("lease lost: " + cause.getMessage()));
            client.put(Operation.Put.of("services/mail", "10.0.0.7:25").lease(lease));
            assertThat(client.get("services/mail")).isPresent();
            // Serve requests here.
        }
        client.revokeLease(lease);
        assertThat(client.get("services/mail")).isEmpty();
    }

    @Test
    void writesUnderALock() throws InterruptedException {
        Client client = CLUSTER.client();
        try (Lock lock = client.lock("reports", 10)) {
            Compare stillHeld =
                    new Compare.Numeric(
                            lock.key(),
                            Compare.Property.CREATE_REVISION,
                            Compare.Relation.GREATER,
                            0);
            boolean written =
                    client.txn(
                                    Operation.Txn.when(stillHeld)
                                            .then(Operation.Put.of("report", "done")))
                            .succeeded();
            assertThat(written).isTrue();
        }
    }

    @Test
    void connectsWithTls(@TempDir Path folder) throws IOException {
        TestCertificates certificates = new TestCertificates(folder).member("db").client("root");
        certificates.trust("ca.crt");
        EndToEndCluster cluster =
                EndToEndCluster.secureSingle(
                        certificates.secureFlags("db"),
                        Client.builder()
                                .caCertificates(certificates.file("ca.crt"))
                                .certificate(
                                        certificates.file("root.crt"),
                                        certificates.file("root.key")));
        try {
            cluster.startAll();
            places =
                    shown ->
                            shown.startsWith("certs/")
                                    ? folder.resolve(
                                                    shown.substring("certs/".length())
                                                            .replace("app", "root"))
                                            .toString()
                                    : "https://" + cluster.endpoint(0);
            Client secure =
                    Client.builder()
                            .endpoints(
                                    List.of(
                                            at("https://10.0.0.1:2379"),
                                            at("https://10.0.0.2:2379")))
                            .caCertificates(Path.of(at("certs/ca.crt")))
                            .certificate(Path.of(at("certs/app.crt")), Path.of(at("certs/app.key")))
                            .build();
            try (secure) {
                assertThat(secure.put("greeting", "hello").header().revision()).isEqualTo(2);
            }
        } finally {
            cluster.shutDown();
        }
    }
}

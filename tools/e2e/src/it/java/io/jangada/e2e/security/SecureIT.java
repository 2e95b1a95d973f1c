package io.jangada.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Client;
import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Three members under {@code --secure}, where all traffic is authenticated and encrypted. */
@Tag("slow")
public final class SecureIT {
    private static final TestCertificates CERTIFICATES = certificates();
    private static final Duration PUT_PAUSE = Duration.ofMillis(10);
    private static final Duration CONNECTION_PAUSE = Duration.ofMillis(100);

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.secure(CERTIFICATES.secureFlags("db"), client(CERTIFICATES, "root"));

    /**
     * Held while a certificate and its key are being replaced, so that a new client does not read a
     * mismatched pair.
     */
    private static final Object RENEWING = new Object();

    @TempDir private static Path folder;

    public static TestCertificates certificates() {
        try {
            TestCertificates certificates =
                    new TestCertificates(DiskTempDirFactory.create())
                            .member("db")
                            .client("root", "alice", "bob");
            certificates.trust("ca.crt");
            return certificates;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    public static Client.Builder client(TestCertificates certificates, String name) {
        return Client.builder()
                .caCertificates(certificates.file("trusted.crt"))
                .certificate(certificates.file(name + ".crt"), certificates.file(name + ".key"));
    }

    private static Client anotherClient() {
        synchronized (RENEWING) {
            return client(CERTIFICATES, "root").endpoints(CLUSTER.endpoints()).build();
        }
    }

    @BeforeAll
    static void requireTools() {
        Tools.require("etcdctl");
    }

    private static TestProcess.ExitResult etcdctl(String name, String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "etcdctl",
                                "--endpoints=https://" + CLUSTER.endpoint(1),
                                "--cacert=" + CERTIFICATES.file("trusted.crt"),
                                "--cert=" + CERTIFICATES.file(name + ".crt"),
                                "--key=" + CERTIFICATES.file(name + ".key")));
        command.addAll(List.of(arguments));
        return TestProcess.run(folder, command);
    }

    /**
     * First both CAs are trusted, then all certificates are reissued, and then the old CA is
     * dropped. In CI, SecureRunbooksIT replaces the CA of running members.
     */
    @Test
    void rotatesCertificatesAndCaUnderLoad() throws Exception {
        AtomicBoolean stopped = new AtomicBoolean();
        AtomicInteger done = new AtomicInteger();
        AtomicInteger connections = new AtomicInteger();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Integer> steady =
                    () -> {
                        while (!stopped.get()) {
                            CLUSTER.client().put("steady", "" + done.incrementAndGet());
                            LockSupport.parkNanos(PUT_PAUSE.toNanos());
                        }
                        return 0;
                    };
            Callable<Integer> fresh =
                    () -> {
                        while (!stopped.get()) {
                            try (Client one = anotherClient()) {
                                one.put("fresh", "" + connections.incrementAndGet());
                            }
                            LockSupport.parkNanos(CONNECTION_PAUSE.toNanos());
                        }
                        return 0;
                    };
            List<Future<Integer>> all = List.of(threads.submit(steady), threads.submit(fresh));
            try {
                awaitMorePuts(done, connections);
                CERTIFICATES.rotateAuthority();
                CERTIFICATES.trust("ca.crt", "next.crt");
                awaitMorePuts(done, connections);
                synchronized (RENEWING) {
                    CERTIFICATES.member("db").client("root", "alice");
                }
                awaitMorePuts(done, connections);
                int restarted = CLUSTER.awaitLeader();
                CLUSTER.member(restarted).signal("TERM");
                assertThat(CLUSTER.member(restarted).awaitExit()).isZero();
                CLUSTER.start(restarted);
                CLUSTER.awaitServing(restarted);
                CERTIFICATES.trust("next.crt");
                awaitMorePuts(done, connections);
            } finally {
                stopped.set(true);
            }
            for (Future<Integer> load : all) {
                assertThat(load.get()).isZero();
            }
        }
        assertThat(etcdctl("root", "get", "steady").status()).isZero();
        TestProcess.ExitResult late = etcdctl("bob", "get", "steady");
        assertThat(late.status()).as("signed by the old authority").isEqualTo(1);
        assertThat(late.out()).doesNotContain("permission denied");
    }

    /** Waits for further puts, on the lasting connection and on new ones. */
    private static void awaitMorePuts(AtomicInteger done, AtomicInteger connections) {
        int puts = done.get() + 50;
        int handshakes = connections.get() + 2 * EndToEndCluster.MEMBERS;
        Await.until("more puts succeed", () -> done.get() > puts && connections.get() > handshakes);
    }
}

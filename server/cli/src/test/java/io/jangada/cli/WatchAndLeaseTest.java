package io.jangada.cli;

import static io.jangada.cli.RealEtcdctl.Invocation.line;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.jangada.cli.RealEtcdctl.Invocation;
import io.jangada.cli.RealEtcdctl.Output;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeepAlive;
import io.jangada.client.KeyValue;
import io.jangada.client.Lease;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.testing.Await;
import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Tests watches and leases against a real etcd, and compares the commands' output with etcdctl's.
 */
@Tag("long")
final class WatchAndLeaseTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory;

    private final int clientPort = FreePorts.free();
    private final int peerPort = FreePorts.free();

    WatchAndLeaseTest() throws Exception {}

    @BeforeAll
    static void requireEtcd() {
        Tools.require("etcd");
        Tools.require("etcdctl");
    }

    private EtcdProcess etcd() throws Exception {
        Files.createDirectories(directory.resolve("etcd"));
        return EtcdProcess.start(directory.resolve("etcd"), clientPort, peerPort);
    }

    private Client client() {
        return Client.builder()
                .endpoints(List.of("127.0.0.1:" + clientPort))
                .timeout(TIMEOUT)
                .build();
    }

    private static List<String> nextEvents(Watcher watcher, int count) throws Exception {
        List<String> received = new ArrayList<>();
        while (received.size() < count) {
            Watch.Events events =
                    Objects.requireNonNull(watcher.next(TIMEOUT), "nothing after " + received);
            for (Watch.Event event : events.events()) {
                KeyValue kv = event.kv();
                received.add(
                        event.kind()
                                + " "
                                + kv.key().toStringUtf8()
                                + event.previous()
                                        .map(KeyValue::text)
                                        .map(" was "::concat)
                                        .orElse(""));
            }
        }
        return received;
    }

    @Test
    void deliversEventsOnceAndInOrderAcrossServerRestart() throws Exception {
        EtcdProcess first = etcd();
        try (Client client = client();
                Watcher watcher = client.watch(Watch.of(Range.prefix("a")).withPrevious())) {
            client.put("a1", "x");
            client.put("b", "x");
            client.delete("a1");
            assertThat(nextEvents(watcher, 2)).containsExactly("PUT a1", "DELETE a1 was x");
            client.put("a2", "x");
            first.close();
            try (EtcdProcess _ = etcd()) {
                client.put("a3", "x");
                assertThat(nextEvents(watcher, 2)).containsExactly("PUT a2", "PUT a3");
                assertThat(watcher.next(Duration.ofMillis(50))).isNull();
            }
        } finally {
            first.close();
        }
    }

    @Test
    void reportsCompactionInsteadOfSkippingEvents() throws Exception {
        try (EtcdProcess _ = etcd();
                Client client = client()) {
            for (int i = 0; i < 5; i++) {
                client.put("k", "v" + i);
            }
            try (Watcher whole = client.watch(Watch.of(Range.key("k")).from(2))) {
                assertThat(nextEvents(whole, 5)).containsOnly("PUT k");
            }
            client.compact(4, true);
            assertThatThrownBy(
                            () -> {
                                try (Watcher late =
                                        client.watch(Watch.of(Range.key("k")).from(2))) {
                                    nextEvents(late, 1);
                                }
                            })
                    .isInstanceOfSatisfying(
                            CallException.Compacted.class,
                            compacted -> assertThat(compacted.revision()).isEqualTo(4));
        }
    }

    @Test
    void closeWakesBlockedConsumer() throws Exception {
        try (EtcdProcess _ = etcd();
                Client client = client()) {
            Watcher watcher = client.watch(Watch.of(Range.key("k")));
            CompletableFuture<Void> waiting = new CompletableFuture<>();
            Thread waiter =
                    Thread.ofVirtual()
                            .start(() -> {
                                try {
                                    watcher.next();
                                } catch (CallException | InterruptedException closed) {
                                    waiting.completeExceptionally(closed);
                                }
                            });
            watcher.close();
            waiter.join();
            assertThat(waiting)
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .havingCause()
                    .withMessage("the watcher is closed");
        }
    }

    @Test
    void keepAliveRenewsLeaseAndReportsRevocation() throws Exception {
        try (EtcdProcess _ = etcd();
                Client client = client()) {
            Lease lease = client.grantLease(3);
            client.put(Operation.Put.of("held", "x").lease(lease.id()));
            List<Lease> renewals = new CopyOnWriteArrayList<>();
            try (KeepAlive keepAlive = client.keepAlive(lease.id(), renewals::add)) {
                Await.until(() -> renewals.size() >= 5);
                assertThat(client.get("held")).isPresent();
                assertThat(client.leaseTimeToLive(lease.id(), true).keys()).hasSize(1);
                assertThat(keepAlive.lost()).isNotDone();
                client.revokeLease(lease.id());
                assertThat(keepAlive.lost())
                        .succeedsWithin(TIMEOUT)
                        .extracting(CallException::code)
                        .isEqualTo("NOT_FOUND");
            }
            assertThat(renewals).hasSizeGreaterThan(3);
            assertThat(client.get("held")).isEmpty();
            assertThat(client.leaseTimeToLive(lease.id(), false).ttl()).isEqualTo(-1);
        }
    }

    @Test
    void leaseCommandsMatchEtcdctl() throws Exception {
        try (EtcdProcess _ = etcd();
                Client client = client()) {
            String id = "%016x".formatted(client.grantLease(9000).id());
            client.put(Operation.Put.of("b c", "x").lease(Long.parseLong(id, 16)));
            for (Invocation line : ComparedCommandLines.leases(id)) {
                Output theirs = RealEtcdctl.etcdctl(directory, clientPort, line);
                Output ours = run(line);
                assertThat(maskVariableFields(EtcdctlDifference.normalize(line, ours, false)))
                        .as("%s", line)
                        .isEqualTo(
                                maskVariableFields(
                                        EtcdctlDifference.normalize(line, theirs, true)));
            }
        }
    }

    /** Masks what varies between runs: the IDs of new leases, and remaining TTLs. */
    private static String maskVariableFields(Output run) {
        return run.toString()
                .replaceAll(
                        "lease [0-9a-f]{16} granted with TTL\\(50", "lease N granted with TTL(50")
                .replaceAll("remaining\\(8\\d{3}", "remaining(N")
                .replaceAll("(\"ID\"(?: : |:))\\d+(?=[,\n]+\"TTL\"(?: : |:)50)", "$1N")
                .replaceAll("(?i)(\"ttl\"(?: :|:)) ?8\\d{3}", "$1N");
    }

    /** Both programs print the past events and then block, so the test stops them. */
    @Test
    void watchCommandMatchesEtcdctl() throws Exception {
        try (EtcdProcess _ = etcd();
                Client client = client()) {
            client.put("k", "v1");
            client.put("k", "v2\u00e9");
            client.delete("k");
            for (String format : List.of("simple", "json", "fields", "protobuf", "table")) {
                Invocation line = line("watch", "k", "--rev", "2", "--prev-kv", "-w", format);
                Output theirs = RealEtcdctl.etcdctl(directory, clientPort, line, "timeout 1");
                Output ours = runUntilPrinted(line, theirs.out());
                assertThat(ours.out()).isEqualTo(theirs.out());
            }
            Path file = directory.resolve("environment");
            Invocation program =
                    line(
                            "watch",
                            "k",
                            "--rev",
                            "4",
                            "--",
                            "sh",
                            "-c",
                            "env >%s.new; mv %s.new %s".formatted(file, file, file));
            assertThat(runUntilPrinted(program, "DELETE\nk\n\n").err()).doesNotContain("watch");
            assertThat(Files.readAllLines(directory.resolve("environment")))
                    .contains("ETCD_WATCH_EVENT_TYPE=\"DELETE\"", "ETCD_WATCH_KEY=\"k\"");
            client.compact(4, true);
            Invocation late = line("watch", "k", "--rev", "2");
            assertThat(EtcdctlDifference.normalize(late, run(late), false))
                    .isEqualTo(
                            EtcdctlDifference.normalize(
                                    late, RealEtcdctl.etcdctl(directory, clientPort, late), true));
        }
    }

    private Output run(Invocation line) {
        return run(line, new ByteArrayOutputStream());
    }

    private Output run(Invocation line, ByteArrayOutputStream out) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        CommandConsole console =
                new CommandConsole(new ByteArrayInputStream(new byte[0]), out, err);
        Map<String, String> environment = Map.of("ETCDCTL_ENDPOINTS", "127.0.0.1:" + clientPort);
        int status = CommandRunner.run(line.arguments(), environment, console);
        return new Output(out.toString(ISO_8859_1), err.toString(ISO_8859_1), status);
    }

    /** Runs a command, and interrupts it once it has printed as much as {@code awaited}. */
    private Output runUntilPrinted(Invocation line, String awaited) throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CompletableFuture<Output> ended = new CompletableFuture<>();
        Thread command = Thread.ofVirtual().start(() -> ended.complete(run(line, out)));
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (out.size() < awaited.length() && !ended.isDone() && System.nanoTime() < deadline) {
            LockSupport.parkNanos(5_000_000);
        }
        if (line.has("--")) {
            Await.until(() -> Files.exists(directory.resolve("environment")));
        }
        command.interrupt();
        return ended.get(30, TimeUnit.SECONDS);
    }
}

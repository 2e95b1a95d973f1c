package io.jangada.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.cli.BackgroundCommand;
import io.jangada.cli.RealEtcdctl.Output;
import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.CommandParser;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.client.testing.FakeServer;
import io.jangada.client.testing.FakeServer.Behaviour.Reject;
import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tests {@code make-mirror} between real etcd servers, and compares it with etcdctl's. */
@Tag("long")
final class ClusterMirrorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir private Path directory;

    private final int port = FreePorts.free();
    private final int peerPort = FreePorts.free();

    ClusterMirrorTest() throws Exception {}

    @BeforeAll
    static void requireEtcd() {
        Tools.require("etcd");
        Tools.require("etcdctl");
    }

    private EtcdProcess etcd(String name, int clientPort, int peer) throws Exception {
        return EtcdProcess.start(
                Files.createDirectories(directory.resolve(name)), clientPort, peer);
    }

    private static Client client(int port) {
        return Client.builder().endpoints(List.of("127.0.0.1:" + port)).timeout(TIMEOUT).build();
    }

    private static String address(int port) {
        return "127.0.0.1:" + port;
    }

    /** Lists the keys, without their two-byte prefix, with their values. */
    private static List<String> keys(Client client, String prefix) {
        return client.get(Operation.Get.of(Range.prefix(prefix))).kvs().stream()
                .map(kv -> kv.key().substring(2).toStringUtf8() + "=" + kv.text())
                .toList();
    }

    /** Writes more keys than fit one page, and more bytes than fit one transaction. */
    private static void fill(Client client) {
        for (int i = 0; i < 250; i++) {
            client.put("a/%03d".formatted(i), "v" + i);
        }
        for (int i = 0; i < 4; i++) {
            client.put("a/large" + i, "x".repeat(600_000));
        }
    }

    @Test
    void copiesAndReplaysLikeEtcdctl() throws Exception {
        try (EtcdProcess _ = etcd("one", port, peerPort);
                Client client = client(port)) {
            fill(client);
            client.put("b", "not asked for");
            Process theirs =
                    new ProcessBuilder(
                                    "etcdctl",
                                    "--endpoints",
                                    address(port),
                                    "make-mirror",
                                    "--prefix=a/",
                                    "--dest-prefix=t/",
                                    address(port))
                            .redirectErrorStream(true)
                            .redirectOutput(directory.resolve("theirs").toFile())
                            .start();
            try (BackgroundCommand ours =
                    BackgroundCommand.start(
                            port,
                            "make-mirror",
                            "--prefix=a/",
                            "--dest-prefix=o/",
                            address(port))) {
                ours.awaitCondition(() -> keys(client, "o/").size() == 254);
                ours.awaitCondition(() -> keys(client, "t/").size() == 254);
                Operation.Txn change =
                        Operation.Txn.when()
                                .then(
                                        Operation.Put.of("a/new", "1"),
                                        Operation.Delete.of(Range.prefix("a/1")),
                                        Operation.Put.of("a/000", "2"));
                long _ = client.txn(change).header().revision();
                client.put("a/last", "3");
                ours.awaitCondition(() -> client.get("o/last").isPresent());
                ours.awaitCondition(() -> client.get("t/last").isPresent());
                assertThat(keys(client, "o/"))
                        .isEqualTo(keys(client, "a/"))
                        .isEqualTo(keys(client, "t/"))
                        .hasSize(156);
                // The changes of one source revision share one destination revision.
                assertThat(client.get("o/new").orElseThrow().modRevision())
                        .isEqualTo(client.get("o/000").orElseThrow().modRevision());
                ours.awaitCondition(() -> ours.err().contains("caught up"));
                assertThat(ours.err().lines().skip(1))
                        .allMatch(
                                line -> line.startsWith("caught up with the source at revision "));
            } finally {
                theirs.destroy();
                theirs.onExit().join();
            }
        }
    }

    @Test
    void startsAtRevisionAndStripsPrefix() throws Exception {
        try (EtcdProcess _ = etcd("one", port, peerPort);
                Client client = client(port)) {
            client.put("a/x", "1");
            long second = client.put("a/y", "2").header().revision();
            client.delete("a/y");
            client.put("a/z", "3");
            try (BackgroundCommand mirror =
                    BackgroundCommand.start(
                            port,
                            "make-mirror",
                            "--prefix=a/",
                            "--no-dest-prefix",
                            "--rev=" + second,
                            address(port))) {
                mirror.awaitCondition(() -> client.get("z").isPresent());
                assertThat(client.get("x")).isEmpty();
                assertThat(client.get("y")).isEmpty();
            }
        }
    }

    /**
     * The mirrored counter takes every value in order while each of the two servers is restarted.
     */
    @Test
    void losesAndReordersNothingAcrossRestarts() throws Exception {
        int destinationPort = FreePorts.free();
        int destinationPeerPort = FreePorts.free();
        EtcdProcess source = etcd("source", port, peerPort);
        EtcdProcess destination = etcd("destination", destinationPort, destinationPeerPort);
        try (Client from = client(port);
                Client to = client(destinationPort);
                Watcher watcher = to.watch(Watch.of(Range.key("n")));
                BackgroundCommand mirror =
                        BackgroundCommand.start(
                                port,
                                "--command-timeout=1s",
                                "make-mirror",
                                address(destinationPort))) {
            for (int i = 1; i <= 60; i++) {
                from.put("n", "" + i);
                switch (i) {
                    case 20 -> destination.close();
                    case 30 -> {
                        mirror.awaitCondition(() -> mirror.err().contains("trying again"));
                        destination = etcd("destination", destinationPort, destinationPeerPort);
                    }
                    case 40 -> {
                        source.close();
                        source = etcd("source", port, peerPort);
                    }
                    default -> {}
                }
            }
            List<Integer> seen = new ArrayList<>();
            while (!seen.contains(60)) {
                Watch.Events events =
                        Objects.requireNonNull(watcher.next(TIMEOUT), "nothing after " + seen);
                events.events().forEach(event -> seen.add(Integer.parseInt(event.kv().text())));
            }
            assertThat(seen).isSorted();
            int first = seen.getFirst();
            assertThat(seen.stream().distinct().count()).isEqualTo(60 - first + 1);
        } finally {
            source.close();
            destination.close();
        }
    }

    /** A transaction that arrives late must not undo later changes. */
    @Test
    void fencesOffDelayedTransaction() throws Exception {
        try (EtcdProcess _ = etcd("one", port, peerPort);
                Client client = client(port);
                TxnDelayingProxy proxy = TxnDelayingProxy.inFrontOf(address(port))) {
            client.put("a/k", "old");
            try (BackgroundCommand mirror =
                    BackgroundCommand.start(
                            port,
                            "make-mirror",
                            "--prefix=a/",
                            "--dest-prefix=o/",
                            proxy.endpoint())) {
                mirror.awaitCondition(() -> client.get("o/k").isPresent());
                client.delete("a/k");
                mirror.awaitCondition(() -> client.get("o/k").isEmpty());
                assertThat(proxy.deliver().getSucceeded()).isFalse();
                assertThat(client.get("o/k")).isEmpty();
                assertThat(mirror.err()).contains("trying again");
            }
        }
    }

    /** The source's last revision is outside the prefix, so no event shows that it is reached. */
    @Test
    void saysWhatItLeavesOutAndWhenItHasCaughtUp() throws Exception {
        int otherPort = FreePorts.free();
        try (EtcdProcess _ = etcd("one", port, peerPort);
                EtcdProcess _ = etcd("two", otherPort, FreePorts.free());
                Client source = client(port);
                Client destination = client(otherPort)) {
            source.put("a/1", "x");
            source.put("a/2", "y");
            long last = source.put("b", "z").header().revision();
            try (BackgroundCommand mirror =
                    BackgroundCommand.start(
                            port, "make-mirror", "--prefix=a/", "--rev=2", address(otherPort))) {
                mirror.awaitCondition(() -> mirror.err().contains("caught up"));
                assertThat(keys(destination, "a/")).containsExactly("1=x", "2=y");
                assertThat(mirror.err())
                        .contains("not revisions, history, leases, users or roles")
                        .endsWith("\ncaught up with the source at revision " + last + "\n");
            }
        }
    }

    @Test
    void printsMirroredCount() throws Exception {
        try (EtcdProcess _ = etcd("one", port, peerPort);
                Client client = client(port)) {
            client.put("a/1", "x");
            client.put("a/2", "x");
            CommandFlags flags =
                    CommandParser.parse(
                            List.of(
                                    "make-mirror",
                                    "--prefix=a/",
                                    "--dest-prefix=o/",
                                    address(port)));
            GlobalFlags settings = GlobalFlags.of(flags, Map.of());
            try (BackgroundCommand mirror =
                    BackgroundCommand.start(console -> {
                        try {
                            new MirrorCommand(flags, settings, console, Duration.ofMillis(5))
                                    .run(client);
                            return 1;
                        } catch (InterruptedException stopped) {
                            return 0;
                        }
                    })) {
                mirror.awaitCondition(() -> mirror.out().contains("\n2\n"));
                client.delete("a/1");
                mirror.awaitCondition(() -> mirror.out().contains("\n3\n"));
            }
        }
    }

    /** After a permanent failure, the command prints the revision to resume from. */
    @Test
    void printsHowToResume() throws Exception {
        Status denied = Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied");
        try (EtcdProcess _ = etcd("one", port, peerPort);
                Client client = client(port);
                FakeServer rejecting = FakeServer.start(new Reject(denied))) {
            client.put("a", "1");
            long second = client.put("a", "2").header().revision();
            String from = "--rev=" + second;
            try (BackgroundCommand mirror =
                    BackgroundCommand.start(port, "make-mirror", from, rejecting.endpoint())) {
                assertThat(mirror.awaitExit())
                        .isEqualTo(
                                new Output(
                                        "",
                                        MirrorCommand.NOT_MIRRORED
                                                + "warning: to resume, run again with --rev "
                                                + second
                                                + "\nError: etcdserver: permission denied\n",
                                        1));
            }
            client.compact(client.put("a", "3").header().revision(), true);
            try (BackgroundCommand mirror =
                    BackgroundCommand.start(port, "make-mirror", from, address(port))) {
                assertThat(mirror.awaitExit().err())
                        .contains("start again with an empty destination")
                        .endsWith(
                                "Error: etcdserver: mvcc: required revision has been compacted\n");
            }
        }
    }
}

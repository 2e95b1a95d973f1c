package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.Config;
import io.jangada.node.Node;
import io.jangada.node.OpenSessionOutcome;
import io.jangada.node.SessionOutcome;
import io.jangada.node.session.RequestId;
import io.jangada.node.session.RequestTracker;
import io.jangada.node.session.SessionId;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;
import io.jangada.transport.Addresses;
import io.jangada.transport.GrpcTransport;
import io.jangada.transport.IncarnationFile;
import io.jangada.transport.Incarnations;
import io.jangada.transport.TransportSettings;

import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The samples of the pages on {@code Node}, on sessions and on operating an embedded member. */
@NullUnmarked
final class ManualSamplesTest extends ClusterTestBase {
    private final Map<String, String> places = new HashMap<>();

    private static final class Ledger extends Counter {}

    /** Returns what stands for an address or an id of the manual here. */
    private String at(String shown) {
        return places.computeIfAbsent(shown, _ -> "http://127.0.0.1:" + FreePorts.free());
    }

    @SuppressWarnings("SystemOut")
    private Node<Long> open(ServerId self, Path dir) throws IOException {
        Addresses addresses =
                Addresses.NONE
                        .with(new ServerId(1), List.of(at("http://10.0.0.1:2380")))
                        .with(new ServerId(2), List.of(at("http://10.0.0.2:2380")))
                        .with(new ServerId(3), List.of(at("http://10.0.0.3:2380")));
        Members members =
                Members.of(new ServerId(1), new ServerId(2), new ServerId(3))
                        .withAddresses(addresses.encode());
        Incarnations peers = IncarnationFile.open(dir.resolve("peers"));
        Counter counter = new Counter();

        Node<Long> node =
                Node.open(
                        dir.resolve("member"),
                        Config.of(
                                self,
                                members,
                                Settings.of(100, 1000)), // heartbeat and election timeout in ms
                        counter,
                        identity ->
                                new GrpcTransport(
                                        TransportSettings.of(identity, addresses, "my-cluster"),
                                        peers),
                        (reason, cause) -> System.err.println("member failed: " + reason));
        return node;
    }

    @Test
    void nodesConnectOverGrpcAndAddAMember() throws Exception {
        List<Node<Long>> nodes = new ArrayList<>();
        try {
            for (int id = 1; id <= 3; id++) {
                nodes.add(
                        open(new ServerId(id), Files.createDirectory(root.resolve("node-" + id))));
            }
            Node<Long> node = nodes.getFirst();
            Await.until(node::hasCaughtUp);
            ServerId four = new ServerId(4);
            node.read().join(); // see all earlier changes
            Members current = node.members();
            Addresses more = Addresses.of(current).with(four, List.of(at("http://10.0.0.4:2380")));
            ChangeOutcome outcome =
                    node.changeMembers(current, more.storeIn(current.withJoining(four))).join();
            assertThat(outcome).isInstanceOf(ChangeOutcome.Changed.class);
        } finally {
            nodes.forEach(Node::close);
        }
    }

    @Test
    void sessionAppliesACommand() throws IOException, InterruptedException {
        RaftNode<Long> member = cluster.start(cluster.founder(1, 1));
        member.awaitReady().join();
        Node<Long> node = member.node();
        Bytes command = Counter.add(5);
        if (!(node.openSession(Duration.ofMinutes(5)).join()
                instanceof OpenSessionOutcome.Opened(SessionId session))) {
            throw new IllegalStateException("no session");
        }
        RequestTracker requests = new RequestTracker(session);

        RequestId id = requests.tryBegin(); // null while the window is full
        SessionOutcome<Long> outcome = node.propose(id, command).join();
        for (int retries = 0; retries < 10 && outcome instanceof SessionOutcome.Failed; retries++) {
            Thread.sleep(200);
            outcome = node.propose(id, command).join(); // the same id and the same command
        }
        requests.complete(id); // also when giving up

        node.closeSession(session).join();
        assertThat(cluster.add(1, 0)).isEqualTo(5);
    }

    @Test
    @SuppressWarnings("SystemOut")
    void backsUpAndForcesANewCluster() throws IOException {
        RaftNode<Long> node = cluster.start(cluster.founder(1, 1));
        assertThat(cluster.add(1, 5)).isEqualTo(5);
        Path file = root.resolve("backup");
        node.backup(file); // or an OutputStream
        BackupReport report = OfflineTools.verifyBackup(file, new Ledger()); // proves that it loads
        if (!report.isSound()) System.err.println(report);
        assertThat(report.isSound()).isTrue();

        node.close();
        Path directory = cluster.directory(1);
        places.put("4381dc2ab1428516", OfflineTools.verify(directory).clusterId());
        OfflineTools.forceNewCluster(directory, at("4381dc2ab1428516"), 1);
        cluster.start(cluster.founder(1, 1));
        assertThat(cluster.add(1, 1)).isEqualTo(6);
    }
}

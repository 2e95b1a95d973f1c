package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.jangada.node.LocalNetwork;
import io.jangada.node.Node;
import io.jangada.node.session.ResultCodec;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Starts, failed starts and restarts of a single member. */
@Tag("long")
class StartTest extends ClusterTestBase {
    private static void assertRefused(RaftNodeBuilder<Long> builder, String message) {
        assertThatIOException()
                .isThrownBy(() -> builder.start().close())
                .withMessageContaining(message);
    }

    private static boolean hasThreads(long id) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().matches("jangada-[a-z]+-" + id));
    }

    @Test
    void directoryServesOnlyItsMemberAndKeepsItsData() throws IOException {
        RaftNodeBuilder<Long> first = cluster.founder(1, 1);
        cluster.start(first);
        assertThat(cluster.add(1, 40)).isEqualTo(40);
        assertRefused(cluster.founder(1, 1), "is in use by process");
        cluster.stop(1);
        assertThatIllegalStateException().isThrownBy(first::start);

        assertRefused(cluster.founder(1, 1).cluster("other"), "cluster \"test\", not \"other\"");
        assertRefused(cluster.founder(2, 2).directory(cluster.directory(1)), "member 1, not 2");

        cluster.start(cluster.builder(1)); // The directory knows the members and the address.
        assertThat(cluster.add(1, 2)).isEqualTo(42);
    }

    @Test
    void takenPortLeavesNothingBehind() throws IOException {
        int port = FreePorts.free();
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertRefused(
                    cluster.builder(7).member(7, "127.0.0.1:" + port),
                    "cannot listen on 127.0.0.1:" + port);
        }
        assertThat(hasThreads(7)).isFalse();

        cluster.start(cluster.builder(7).member(7, cluster.address(7)));
        assertThat(cluster.add(7, 1)).isEqualTo(1);
        assertThat(cluster.node(7).node().members().addresses().text())
                .endsWith(cluster.address(7));
        cluster.stop(7);
        Await.until("the threads end", () -> !hasThreads(7));
    }

    @Test
    void portTakenDuringStartLeavesNothingBehind() throws IOException {
        int port = FreePorts.free();
        try (ServerSocket rival = new ServerSocket()) {
            // The member asks for the codec after it has tried the port, and before it listens.
            Counter racing =
                    new Counter() {
                        @Override
                        public @Nullable ResultCodec<Long> resultCodec() {
                            try {
                                if (!rival.isBound()) {
                                    rival.bind(
                                            new InetSocketAddress(
                                                    InetAddress.getLoopbackAddress(), port));
                                }
                            } catch (IOException failure) {
                                throw new UncheckedIOException(failure);
                            }
                            return null;
                        }
                    };
            assertRefused(
                    cluster.builder(8, racing).member(8, "127.0.0.1:" + port),
                    "cannot listen for peers on");
        }
        assertThat(hasThreads(8)).isFalse();

        cluster.start(cluster.builder(8));
        assertThat(cluster.add(8, 1)).isEqualTo(1);
    }

    @Test
    void correctedMemberListIsNotIgnoredAndFailedStartReleasesStorage() throws IOException {
        cluster.founder(1, 2).start().close();

        assertRefused(cluster.founder(1, 3), "holds no data yet, so delete it");
        assertRefused(cluster.joiner(1, 2), "holds no data yet, so delete it");

        assertThat(cluster.start(cluster.founder(1, 2)).status().leader()).isEmpty();
    }

    @Test
    void joinWithoutSeedTimesOut() {
        assertRefused(
                cluster.joiner(2, 1).joinTimeout(Duration.ofMillis(1)),
                "no seed responded within the joinTimeout of 1 ms");
        assertThat(cluster.directory(2).resolve("cluster")).doesNotExist();
    }

    @Test
    void refusesDirectoryOfNodeOpen() throws IOException {
        ServerId one = new ServerId(1);
        Path storage = cluster.directory(1).resolve("member");
        Node.open(storage, one, Members.of(one), new Counter(), new LocalNetwork()).close();

        assertRefused(cluster.founder(1, 1), "keep opening it with Node.open");
        assertRefused(cluster.founder(1, 1).directory(storage), "keep opening it with Node.open");

        Node.open(storage, one, Members.of(one), new Counter(), new LocalNetwork()).close();
    }

    @Test
    void refusesFileAndServerDirectory() throws IOException {
        Files.writeString(cluster.directory(1), "a file");
        assertRefused(cluster.founder(1, 1), "cannot be used");

        Files.createDirectory(cluster.directory(2));
        Files.writeString(cluster.directory(2).resolve("cluster"), "jangada cluster 1\n");
        assertRefused(cluster.founder(2, 2), "was written by a Jangada server");
    }
}

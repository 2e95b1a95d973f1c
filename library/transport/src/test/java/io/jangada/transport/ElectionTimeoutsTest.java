package io.jangada.transport;

import static io.jangada.transport.TestTransport.id;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Config;
import io.jangada.node.Node;
import io.jangada.node.ReadMode;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;

/** Runs two complete members with different election timeouts over sockets. */
class ElectionTimeoutsTest {
    private static final Members BOTH = Members.of(id(1), id(2));

    @TempDir Path directory;

    private Node<Long> start(long self, int electionTimeoutMillis, Addresses all)
            throws IOException {
        ServerId member = id(self);
        Incarnations known = IncarnationFile.open(directory.resolve("peers-" + self));
        return Node.open(
                directory.resolve("member-" + self),
                Config.of(member, BOTH, Settings.of(100, electionTimeoutMillis)),
                (index, _) -> index,
                own -> new GrpcTransport(TransportSettings.of(own, all, "both"), known),
                (reason, _) -> System.err.println("member " + self + " stopped: " + reason));
    }

    @Test
    void leaderWithLongerTimeoutLogsWhyLeaseIsDisabled() throws IOException {
        Logger log = Logger.getLogger("io.jangada.node");
        List<String> lines = new CopyOnWriteArrayList<>();
        List<String> threads = new CopyOnWriteArrayList<>();
        Handler warnings =
                new StreamHandler() {
                    @Override
                    public synchronized void publish(LogRecord line) {
                        if (line.getMessage().startsWith("lease reads")) {
                            threads.add(Thread.currentThread().getName());
                            lines.add(line.getMessage());
                        }
                    }
                };
        log.addHandler(warnings);
        Addresses all =
                Addresses.NONE
                        .with(id(1), List.of("http://127.0.0.1:" + FreePorts.free()))
                        .with(id(2), List.of("http://127.0.0.1:" + FreePorts.free()));
        try (Node<Long> one = start(1, 1000, all);
                Node<Long> two = start(2, 700, all)) {
            Await.until(() -> {
                var _ = two.transferLeadership(id(1)).join();
                var _ = one.read(ReadMode.LEASE).join();
                return !lines.isEmpty();
            });
        } finally {
            log.removeHandler(warnings);
        }
        assertThat(threads).containsExactly("jangada-log-1");
        assertThat(lines)
                .containsExactly(
                        "lease reads fall back to ReadIndex: member 2 has an election timeout of"
                                + " 700 ms, and this member has 1000 ms; give all members the same"
                                + " election timeout");
    }
}

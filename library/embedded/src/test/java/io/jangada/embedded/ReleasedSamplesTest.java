package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.jangada.embedded.GuideTest.Counter;
import io.jangada.embedded.RaftOutcome.Applied;
import io.jangada.embedded.RaftOutcome.Rejected;
import io.jangada.embedded.RaftOutcome.Unknown;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the samples of 0.7.0's manual that today's manual writes with a {@link RaftProposer}. */
@Tag("long")
final class ReleasedSamplesTest extends HostTestBase {
    private final List<String> lines = new ArrayList<>();

    private void log(String line) {
        lines.add(line);
    }

    private void use(RaftNode<Long> node, Counter counter) {
        switch (node.propose(Counter.COMMANDS, 5L).join()) {
            case Applied<Long> applied -> log("the sum is " + applied.result());
            case Rejected<Long> rejected -> log("certainly not applied: " + rejected.message());
            case Unknown<Long> unknown -> log("may have been applied: " + unknown.message());
        }
        try (RaftSession<Long> session = node.openSession().join()) {
            log("the sum is " + session.propose(Counter.COMMANDS, 5L).join().orElseThrow());
        }
        RaftOutcome<Long> outcome = node.propose(Counter.COMMANDS, 5L).join();
        long sum = node.read(() -> counter.sum).join();
        assertThat(outcome.orElseThrow()).isEqualTo(sum);
    }

    @Test
    void aNodeAndASessionTakeACodec(@TempDir Path directory) throws IOException {
        try (var cluster = RaftTestCluster.start(directory, 1, Counter::new)) {
            use(cluster.awaitLeader(), cluster.machine(1));
        }
        assertThat(lines).containsExactly("the sum is 5", "the sum is 10");
    }

    @Test
    void theTestClusterFailsOver(@TempDir Path directory) throws IOException {
        try (var cluster = RaftTestCluster.start(directory, 3, Counter::new)) {
            long first = cluster.awaitLeader().id();
            cluster.partition(first);
            RaftNode<Long> second = cluster.awaitLeader();
            assertNotEquals(first, second.id());
            second.propose(Counter.COMMANDS, 5L).join().orElseThrow();

            cluster.heal();
            cluster.stop(second.id());
            RaftNode<Long> third = cluster.awaitLeader();
            Counter counter = cluster.machine(third.id());
            assertEquals(5, third.read(() -> counter.sum).join());

            cluster.restart(second.id()).awaitReady().join();
        }
    }

    private void startHost(Path directory, String address) throws IOException {
        RaftHost<Long> host =
                RaftHost.builder(replica -> RaftNode.builder(new Counter()))
                        .cluster("ledger")
                        .directory(directory)
                        .address(address)
                        .start();
        hosts.put(address, host);
    }

    @Test
    void aGroupTakesBytes() throws IOException {
        for (String address : List.of(a, b, c)) {
            startHost(directory(address), address);
        }
        RaftHost<Long> host = host(a);
        Bytes command = Counter.COMMANDS.encode(5L);

        host.createGroup(7, List.of(a, b, c)).join();
        long sum = host.group(7).propose(command).join().orElseThrow();

        assertThat(sum).isEqualTo(5);
    }
}

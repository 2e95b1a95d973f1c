package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;

/** No index or term of a lost log is handed out again. */
final class ForkIndexesTest extends ClusterTestBase {
    @Test
    void eachRestoreOfOneFileContinuesAboveTheLast() throws IOException {
        Path file = root.resolve("backup");
        RestoreRefusalTest.writeBackup(file, "test", RestoreRefusalTest.sum(5));
        long index = 9;
        long term = 4;
        for (String attempt : new String[] {"first-", "second-"}) {
            // The member that is restored last is started last, and has the highest seed.
            for (long id = 1; id <= 3; id++) {
                cluster.founder(id, 3).directory(root.resolve(attempt + id)).restore(file);
                cluster.start(cluster.founder(id, 3).directory(root.resolve(attempt + id)));
            }
            assertThat(cluster.add(1, 1)).isEqualTo(6);
            RaftStatus status = cluster.node(1).status();
            assertThat(status.term()).isGreaterThan(term);
            assertThat(cluster.add(2, 1)).isEqualTo(7);
            assertThat(cluster.add(3, 1)).isEqualTo(8);
            long next = indexOf(cluster.node(3).propose(Counter.add(1)).join());
            assertThat(next).isGreaterThan(index + 1000);
            index = next;
            term = cluster.node(3).status().term();
            for (long id = 1; id <= 3; id++) {
                cluster.stop(id);
            }
        }
    }

    @Test
    void forcedMemberKeepsItsStateAndSkipsTheLostIndexes() throws IOException {
        cluster.startFounders(3);
        cluster.add(1, 5);
        cluster.stop(1);
        cluster.add(2, 100);
        cluster.add(2, 100);
        long lost = indexOf(cluster.node(2).propose(Counter.add(100)).join());
        long lostTerm = cluster.node(2).status().term();
        cluster.stop(2);
        cluster.stop(3);

        force(cluster.directory(1));
        RaftNode<Long> survivor = cluster.start(cluster.founder(1, 3));
        survivor.awaitReady().join();
        RaftOutcome<Long> first = survivor.propose(Counter.add(1)).join();
        assertThat(first.orElseThrow()).isEqualTo(6);
        assertThat(indexOf(first)).isGreaterThan(lost + 1000);
        assertThat(survivor.status().term()).isGreaterThan(lostTerm + 1000);

        cluster.stop(1);
        cluster.start(cluster.founder(1, 3));
        assertThat(cluster.add(1, 1)).isEqualTo(7);
    }

    @Test
    void forcedMemberWithADurableMachineSkipsIndexesToo() throws IOException {
        long sum = 0;
        long index = 0;
        for (int start = 0; start < 3; start++) {
            FileCounter counter = new FileCounter(root.resolve("counter"));
            try (RaftNode<Long> node = alone(counter).start()) {
                node.awaitReady().join();
                RaftOutcome<Long> outcome = node.propose(FileCounter.COMMANDS, 2L).join();
                sum += 2;
                assertThat(outcome.orElseThrow()).isEqualTo(sum);
                assertThat(indexOf(outcome)).isGreaterThan(start == 1 ? index + 1000 : index);
                index = indexOf(outcome);
            }
            if (start == 0) {
                force(cluster.directory(1));
            }
        }
    }

    @Test
    void forcedMemberWithoutSnapshotsStillServes() throws IOException {
        StateMachine<Long> indexes = (index, _) -> index;
        try (RaftNode<Long> node = alone(indexes).start()) {
            node.awaitReady().join();
        }
        force(cluster.directory(1));
        try (RaftNode<Long> node = alone(indexes).start()) {
            node.awaitReady().join();
            assertThat(node.propose(Bytes.utf8("x")).join().orElseThrow()).isPositive();
        }
    }

    private RaftNodeBuilder<Long> alone(StateMachine<Long> machine) {
        return RaftNode.builder(machine)
                .cluster("test")
                .self(1)
                .member(1, cluster.address(1))
                .directory(cluster.directory(1));
    }

    private static void force(Path directory) throws IOException {
        OfflineTools.forceNewCluster(directory, OfflineTools.verify(directory).clusterId(), 1);
    }

    private static long indexOf(RaftOutcome<Long> outcome) {
        return ((RaftOutcome.Applied<Long>) outcome).index();
    }
}

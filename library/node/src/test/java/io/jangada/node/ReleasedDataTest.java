package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.testing.Await;
import io.jangada.testing.Fixtures;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads back the directories that {@link Node#open} of each release wrote for three members. They
 * added the numbers from 1 to 70, took a snapshot at index 50, and were killed.
 */
final class ReleasedDataTest {
    private static final Members MEMBERS =
            Members.of(new ServerId(1), new ServerId(2), new ServerId(3));

    @TempDir private Path folder;

    private static final class Counter implements StreamingStateMachine<Long> {
        private volatile long sum;

        @Override
        public Long apply(long index, Bytes command) {
            long next = sum + Long.parseLong(command.text());
            sum = next;
            return next;
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            out.write(Long.toString(sum).getBytes(UTF_8));
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            sum = Long.parseLong(new String(in.readAllBytes(), UTF_8));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0"})
    void everyMemberHasItsSnapshotAndLog(String release) throws IOException {
        Fixtures.unpack("node-" + release + ".tar.gz", folder);
        LocalNetwork network = new LocalNetwork();
        List<Node<Long>> nodes = new ArrayList<>();
        List<Counter> counters = new ArrayList<>();
        try {
            for (ServerId id : MEMBERS.voters()) {
                Path directory = folder.resolve(Long.toString(id.value()));
                assertThat(directory).isDirectoryContaining("glob:**/snapshot-*");
                counters.add(new Counter());
                nodes.add(Node.open(directory, id, MEMBERS, counters.getLast(), network));
            }
            Await.until(
                    "every member has caught up", () -> nodes.stream().allMatch(Node::hasCaughtUp));

            assertThat(counters).extracting(counter -> counter.sum).containsOnly(2485L);
            assertThat(nodes.getFirst().propose(Bytes.utf8("15")).join())
                    .isInstanceOfSatisfying(
                            Outcome.Applied.class,
                            applied -> assertThat(applied.result()).isEqualTo(2500L));
        } finally {
            nodes.forEach(Node::close);
        }
    }
}

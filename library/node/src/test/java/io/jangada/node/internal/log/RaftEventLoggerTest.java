package io.jangada.node.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Config;
import io.jangada.node.LocalNetwork;
import io.jangada.node.Node;
import io.jangada.node.Outcome;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.node.support.Counter;
import io.jangada.node.support.TestNodes;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.testing.Await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.logging.Logger;

/** What a running {@link Node} reports through {@link System.Logger}. */
final class RaftEventLoggerTest {
    private static final Logger LOG = Logger.getLogger(Node.class.getName());
    private static final ServerId ONE = new ServerId(1);
    private static final ServerId TWO = new ServerId(2);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    @TempDir private Path directory;
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<Node<Long>> nodes = new ArrayList<>();
    private final LocalNetwork network = new LocalNetwork();
    private final AtomicLong skippedNanos = new AtomicLong();
    private volatile CompletableFuture<String> loggerFree = CompletableFuture.completedFuture("");

    @BeforeEach
    void capture() {
        LOG.setFilter(line -> {
            loggerFree.join();
            // A slow disk may cost an election, so the exact term is not predictable.
            String message = line.getMessage().replaceAll("term [1-9]\\d*", "term T");
            lines.add(line.getLevel() + " " + message);
            return false;
        });
    }

    @AfterEach
    void close() {
        loggerFree.complete("");
        nodes.forEach(Node::close);
        LOG.setFilter(null);
    }

    @Test
    void logsAnElectionAndALostQuorum() throws IOException {
        Members both = Members.of(ONE, TWO);
        Node<Long> first = start(config(ONE, both));
        Node<Long> second = start(config(TWO, both));
        awaitLine("INFO n. \\(.\\) became pre-candidate in term .");
        awaitLine("INFO n. \\(.\\) became candidate in term T");
        awaitLine("INFO n. \\(.\\) became leader in term T");
        awaitLine("INFO n. \\(.\\) follows leader n. \\(.\\) in term T");

        // Whichever member leads, a jump of the clock makes its last responses too old.
        await(() -> {
            if (first.status().leader() != null && second.status().leader() != null) {
                skippedNanos.addAndGet(SECOND);
            }
            return count("WARNING n. .* stepped down as leader in term T .* quorum .*") > 0;
        });
    }

    @Test
    void repeatsAWarningWhileThereIsNoLeader() throws IOException {
        start(config(ONE, Members.of(ONE, TWO)));
        awaitLine(".* became pre-candidate .*");
        String warning =
                "WARNING n1 \\(1\\) has had no leader for \\d+ s in term 0; check .*; voters: n1"
                        + " \\(1\\), n2 \\(2\\)";
        for (int round = 1; round <= 3; round++) {
            long expected = round;
            skippedNanos.addAndGet(RaftEventLogger.NO_LEADER_INTERVAL_NANOS);
            await(() -> count(warning) >= expected);
        }
        assertThat(count(".* became pre-candidate .*")).isOne();
    }

    @Test
    void logsSnapshotsAndMembershipChangesOnceButNotAgainAfterARestart() throws IOException {
        SnapshotPolicy often = new SnapshotPolicy(1 << 20, 5, 3600 * SECOND, 0, 0, 1 << 26, SECOND);
        Config config = config(ONE, Members.of(ONE)).withSnapshots(often);
        Node<Long> first = start(config);
        for (int i = 0; i < 5; i++) {
            propose(first);
        }
        awaitLine("INFO n1 \\(1\\) saved a snapshot at index 5 in term T");
        awaitLine("INFO n1 \\(1\\) compacted its Raft log up to index 5 in term T");

        first.changeMembers(first.members(), first.members().withLearner(TWO)).join();
        Node<Long> second = start(config(TWO, Members.NONE));
        awaitLine("INFO n2 \\(2\\) is fetching the snapshot at index 5 offered by n1 .*");
        awaitLine("INFO n2 \\(2\\) installed a snapshot at index 5 in term T");
        first.changeMembers(first.members(), first.members().without(TWO)).join();
        propose(first);
        awaitLine("INFO n1 \\(1\\) compacted its Raft log up to index 10 in term T");
        second.close();
        first.close();
        String change = "INFO n1 (1) saw a membership change in term T: ";
        assertThat(lines)
                .filteredOn(line -> line.startsWith(change))
                .containsExactly(
                        change + "added learner n2 (2); voters: n1 (1); learners: n2 (2)",
                        change + "removed n2 (2); voters: n1 (1)");

        lines.clear();
        Node<Long> again = start(config);
        propose(again);
        again.close();
        assertThat(lines)
                .contains(
                        "INFO n1 (1) recovered term T, snapshot index 10 and last log index 10;"
                                + " voters: n1 (1)")
                .noneMatch(line -> line.contains("membership") || line.contains("installed"));
    }

    @Test
    void blockedLoggerDoesNotBlockRaft() throws IOException {
        loggerFree = new CompletableFuture<>();
        propose(start(config(ONE, Members.of(ONE))));
        assertThat(lines).isEmpty();
        loggerFree.complete("");
        awaitLine(".* became leader in term T");
    }

    @Test
    void fullQueueDropsLinesAndCountsThem() {
        AsyncLogger queue = new AsyncLogger((_, text) -> lines.add(text.get()), () -> {});
        for (int i = 0; i < AsyncLogger.LINES_MAX + 3; i++) {
            queue.add(Level.INFO, () -> "event");
        }
        queue.flush();
        assertThat(lines).hasSize(AsyncLogger.LINES_MAX + 1);
        assertThat(lines.getLast()).startsWith("dropped 3 log lines");
    }

    @Test
    void describesPromotionsAndKeepsNamesOnOneLine() {
        MemberNames names = new MemberNames(id -> id.equals(ONE) ? "a\nb" : "");
        Members before = Members.of(ONE).withLearner(TWO);
        assertThat(names.change(before, before.promote(TWO)))
                .isEqualTo("promoted member 2; voters: a?b (1), member 2");
        assertThat(names.change(before, before.withAddresses(Bytes.utf8("elsewhere"))))
                .startsWith("updated peer addresses; ");
    }

    private static Config config(ServerId self, Members members) {
        return Config.of(self, members, Settings.of(10, 100)).withRequestTimeout(60 * SECOND);
    }

    private Node<Long> start(Config config) throws IOException {
        ServerId self = config.self();
        Disk disk = FileDisk.open(directory.resolve(self.toString()));
        Identity identity = Identity.expected(1, self, 5, "test");
        Node<Long> node =
                TestNodes.start(
                        config,
                        (RecoveryResult.Recovered)
                                Recovery.open(disk, identity, false, Limits.DEFAULT),
                        new Counter(),
                        network.transport(self),
                        () -> System.nanoTime() + skippedNanos.get(),
                        (reason, _) -> lines.add("fatal " + reason),
                        id -> "n" + id);
        nodes.add(node);
        return node;
    }

    private static void propose(Node<Long> node) {
        assertThat(node.propose(Bytes.utf8("1")).orTimeout(60, TimeUnit.SECONDS).join())
                .isInstanceOf(Outcome.Applied.class);
    }

    private long count(String regex) {
        return lines.stream().filter(line -> line.matches(regex)).count();
    }

    private void awaitLine(String regex) {
        await(() -> count(regex) > 0);
    }

    private void await(BooleanSupplier condition) {
        Await.until(() -> condition.getAsBoolean());
    }
}

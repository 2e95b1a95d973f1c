package io.jangada.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Config;
import io.jangada.node.Frame;
import io.jangada.node.LocalNetwork;
import io.jangada.node.Node;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.node.Transport;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Checks {@link Reason#mayHaveBeenApplied} against two members on real threads and files. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UnknownOutcomeTest {
    private static final Members BOTH = Members.of(new ServerId(1), new ServerId(2));

    @TempDir private Path directory;
    private final LocalNetwork network = new LocalNetwork();
    private final List<Node<Long>> nodes = new ArrayList<>();
    private volatile boolean dropEntries;

    @AfterEach
    void closeNodes() {
        nodes.forEach(Node::close);
    }

    @Test
    void onlyTimeoutAndStopLeaveTheOutcomeUnknown() {
        assertThat(Stream.of(Reason.values()).filter(Reason::mayHaveBeenApplied))
                .containsExactly(Reason.TIMED_OUT, Reason.STOPPED);
    }

    @Test
    void timedOutProposalIsAppliedLaterAndItsRetryAppliesItAgain() throws IOException {
        Node<Long> first = start(1);
        start(2);
        awaitSum(first);

        dropEntries = true;
        assertThat(add(first, 5)).isEqualTo(new Outcome.Refused<>(Reason.TIMED_OUT));
        dropEntries = false;
        assertThat(awaitSum(first)).isEqualTo(5);

        var _ = add(first, 5);
        assertThat(awaitSum(first)).isEqualTo(10);
    }

    @Test
    void proposalThatFailedWithoutLeaderIsNeverApplied() throws IOException {
        Node<Long> first = start(1);
        assertThat(add(first, 5)).isEqualTo(new Outcome.Refused<>(Reason.NO_LEADER));

        start(2);
        assertThat(awaitSum(first)).isZero();
    }

    private static Outcome<Long> add(Node<Long> node, long amount) {
        return node.propose(Bytes.utf8(Long.toString(amount))).join();
    }

    /** Adds 0 until that is applied, and returns the sum. */
    private static long awaitSum(Node<Long> node) {
        while (true) {
            if (add(node, 0) instanceof Outcome.Applied<Long>(_, Long sum)) {
                return sum;
            }
        }
    }

    private Node<Long> start(long id) throws IOException {
        ServerId self = new ServerId(id);
        AtomicLong sum = new AtomicLong();
        Node<Long> node =
                Node.open(
                        directory.resolve(self.toString()),
                        Config.of(self, BOTH, Settings.of(50, 1000))
                                .withRequestTimeout(TimeUnit.SECONDS.toNanos(2)),
                        (_, command) -> sum.addAndGet(Long.parseLong(command.text())),
                        _ -> new EntryDroppingTransport(network.transport(self)),
                        (_, _) -> {});
        nodes.add(node);
        return node;
    }

    /** Lets heartbeats and forwards through, so that the leader stays but cannot commit. */
    private final class EntryDroppingTransport implements Transport {
        private final Transport delegate;

        EntryDroppingTransport(Transport delegate) {
            this.delegate = delegate;
        }

        @Override
        public void start(Receiver receiver) {
            delegate.start(receiver);
        }

        @Override
        public boolean send(ServerId to, Frame frame) {
            return (dropEntries && frame.message() instanceof Message.AppendEntries)
                    || delegate.send(to, frame);
        }

        @Override
        public void close() {
            delegate.close();
        }
    }
}

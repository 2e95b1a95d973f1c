package io.jangada.examples;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.Config;
import io.jangada.node.Node;
import io.jangada.node.Reason;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.transport.Addresses;
import io.jangada.transport.GrpcTransport;
import io.jangada.transport.IncarnationFile;
import io.jangada.transport.Incarnations;
import io.jangada.transport.TransportSettings;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Changes the membership of a running cluster: three members run over gRPC, a fourth joins, and the
 * first leaves.
 */
final class JoiningMember {
    private static final long TIMEOUT_NANOS = 30_000_000_000L;

    private JoiningMember() {}

    /**
     * Starts a member that counts its commands. One that joins passes {@link Members#NONE} and
     * learns the configuration from the log.
     */
    static Node<Long> start(
            Path directory, ServerId self, Members members, Addresses addresses, AtomicLong count)
            throws IOException {
        Incarnations incarnations = IncarnationFile.open(directory.resolve("peers-" + self));
        return Node.open(
                directory.resolve("member-" + self),
                Config.of(self, members, Settings.of(100, 1000)),
                (index, command) -> count.incrementAndGet(),
                identity ->
                        new GrpcTransport(
                                TransportSettings.of(identity, addresses, "example"), incarnations),
                (reason, ignored) -> System.err.println("member " + self + " stopped: " + reason));
    }

    /**
     * Applies a change to the current configuration, and retries until it succeeds or times out.
     * Each attempt reads the configuration again, so a retry is safe even if the last attempt
     * {@linkplain Reason#mayHaveBeenApplied may have been applied}.
     */
    static ChangeOutcome change(Node<Long> node, UnaryOperator<Members> change) {
        for (long end = System.nanoTime() + TIMEOUT_NANOS; ; LockSupport.parkNanos(20_000_000)) {
            var _ = node.read().join(); // Catches up with earlier changes.
            Members expected = node.members();
            ChangeOutcome outcome = node.changeMembers(expected, change.apply(expected)).join();
            boolean retry =
                    switch (outcome) {
                        case ChangeOutcome.Changed() -> false;
                        case ChangeOutcome.Unknown(Reason why) -> why != Reason.STOPPED;
                        case ChangeOutcome.Refused(Refusal why) -> why != Refusal.BAD_CONFIGURATION;
                    };
            if (!retry || System.nanoTime() > end) {
                return outcome;
            }
        }
    }

    static void run(Path directory, Addresses addresses, Consumer<String> out) throws IOException {
        ServerId one = new ServerId(1);
        ServerId four = new ServerId(4);
        Members three =
                Members.of(one, new ServerId(2), new ServerId(3)).withAddresses(addresses.encode());
        List<Node<Long>> nodes = new ArrayList<>();
        try {
            for (ServerId id : three.voters()) {
                nodes.add(start(directory, id, three, addresses, new AtomicLong()));
            }
            out.accept("" + nodes.getFirst().propose(Bytes.utf8("hello")).join());
            AtomicLong count = new AtomicLong();
            nodes.add(start(directory, four, Members.NONE, addresses, count));
            Node<Long> fourth = nodes.getLast();
            out.accept("learns: " + change(nodes.getFirst(), current -> current.withLearner(four)));
            out.accept("votes: " + change(nodes.getFirst(), current -> current.promote(four)));
            out.accept("goes: " + change(fourth, current -> current.without(one)));
            nodes.removeFirst().close();
            out.accept(fourth.read().join() + ": the fourth member has counted " + count.get());
        } finally {
            nodes.forEach(Node::close);
        }
    }
}

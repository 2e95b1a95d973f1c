package io.jangada.examples;

import io.jangada.node.LocalNetwork;
import io.jangada.node.Node;
import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * Runs several members in one JVM, and shows how to retry a proposal that failed.
 *
 * @param <R> the result type of the state machine
 */
record LocalCluster<R>(List<Node<R>> members) implements AutoCloseable {

    /**
     * Starts one member for each state machine. The members keep their data in {@code directory}.
     */
    static <R> LocalCluster<R> open(Path directory, List<? extends StateMachine<R>> machines) {
        TreeSet<ServerId> ids = new TreeSet<>();
        machines.forEach(ignored -> ids.add(new ServerId(ids.size() + 1)));
        Members all = Members.of(ids.toArray(ServerId[]::new));
        LocalNetwork network = new LocalNetwork();
        LocalCluster<R> cluster = new LocalCluster<>(new ArrayList<>());
        try {
            for (ServerId id : ids) {
                StateMachine<R> machine = machines.get(cluster.members.size());
                Path memberDirectory = directory.resolve("member-" + id);
                cluster.members.add(Node.open(memberDirectory, id, all, machine, network));
            }
        } catch (IOException failure) {
            cluster.members.forEach(Node::close);
            throw new UncheckedIOException(failure);
        }
        return cluster;
    }

    /**
     * Proposes a command to one member after another until it is applied. The command must be
     * idempotent, because an attempt that {@linkplain Reason#mayHaveBeenApplied may have been
     * applied} is retried too. For any other command, stop at the first such failure.
     */
    Outcome<R> proposeIdempotent(String command) {
        Reason failure = Reason.NO_LEADER;
        for (Node<R> member : members) {
            Outcome<R> outcome = member.propose(Bytes.utf8(command)).join();
            if (!(outcome instanceof Outcome.Refused<R>(Reason why))) {
                return outcome;
            }
            // Once an attempt may have been applied, a later failure must not hide that.
            if (!failure.mayHaveBeenApplied()) {
                failure = why;
            }
            if (why == Reason.TOO_LARGE) {
                break; // Every member would reject it.
            }
        }
        return new Outcome.Refused<>(failure);
    }

    /**
     * Closes all members. To stop a single one, use {@link Node#stop}, which transfers leadership
     * first.
     */
    @Override
    public void close() {
        members.forEach(Node::close);
    }
}

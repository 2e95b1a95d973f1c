package io.jangada.sim.internal.cluster;

import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.sim.internal.world.Fault;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Computes the configuration that a simulated operator requests in a {@link Fault.Change}. */
final class MembershipChangePlanner {
    private MembershipChangePlanner() {}

    /**
     * Returns the new configuration, or null if the change is impossible: no server is eligible, no
     * voter would remain, or the configuration is joint.
     */
    static @Nullable Members change(Members current, Fault.Change change, int machines) {
        List<ServerId> eligible = eligible(current, change.what(), machines);
        if (eligible.isEmpty()) {
            return null;
        }
        ServerId server = eligible.get(change.member() % eligible.size());
        ServerId other = new ServerId(change.other());
        TreeSet<ServerId> voters = new TreeSet<>(current.voters());
        TreeSet<ServerId> learners = new TreeSet<>(current.learners());
        TreeSet<ServerId> joining = new TreeSet<>(current.joining());
        switch (change.what()) {
            case LEARN -> learners.add(server);
            case JOIN -> {
                learners.add(server);
                joining.add(server);
            }
            case PROMOTE -> voters.add(server);
            case DEMOTE -> {
                voters.remove(server);
                learners.add(server);
            }
            case REMOVE -> {
                voters.remove(server);
                learners.remove(server);
            }
            case SWAP -> {
                voters.add(server);
                voters.remove(other);
            }
            case MOVE -> {}
        }
        if (voters.isEmpty() || current.isJoint()) {
            return null;
        }
        learners.removeAll(voters);
        joining.retainAll(learners);
        Bytes addresses =
                change.what() == Fault.What.MOVE
                        ? Bytes.utf8("at " + change.at())
                        : current.addresses();
        return new Members(voters, new TreeSet<>(), learners, joining, addresses);
    }

    /** Returns the servers to which this kind of change can apply. */
    private static List<ServerId> eligible(Members current, Fault.What what, int machines) {
        return switch (what) {
            case LEARN, JOIN, MOVE ->
                    IntStream.rangeClosed(1, machines)
                            .mapToObj(ServerId::new)
                            .filter(server ->
                                    what == Fault.What.MOVE || !current.all().contains(server))
                            .toList();
            case PROMOTE, SWAP -> List.copyOf(current.learners());
            case DEMOTE -> List.copyOf(current.voters());
            case REMOVE -> List.copyOf(current.all());
        };
    }
}

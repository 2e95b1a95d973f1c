package io.jangada.bench.faults;

import io.jangada.bench.cluster.BenchCluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/** The faults of one member. Clients can reach that member throughout. */
public enum Fault {
    NONE("No fault"),
    LEADER_FSYNC("The leader's fsync hangs"),
    FOLLOWER_FSYNC("A follower's fsync hangs"),
    FOLLOWER_FULL("A follower's disk is full"),
    LEADER_MTU("The leader's link loses large packets"),
    FOLLOWER_CUT("A follower is cut off from its peers"),
    LEADER_INBOUND("The peers' packets to the leader are lost"),
    LEADER_OUTBOUND("The leader's packets to its peers are lost");

    /** A fault in effect. */
    interface Injection {
        /** Ends the fault, and returns whether it has hit any packet or system call. */
        boolean end() throws IOException, InterruptedException;
    }

    final String description;

    Fault(String description) {
        this.description = description;
    }

    Injection inject(BenchCluster cluster, int leader, Path directory)
            throws IOException, InterruptedException {
        int follower = (leader + 1) % cluster.size();
        return switch (this) {
            case NONE -> () -> true;
            case LEADER_FSYNC -> DiskFaults.hangFsync(cluster.member(leader).pid(), directory);
            case FOLLOWER_FSYNC -> DiskFaults.hangFsync(cluster.member(follower).pid(), directory);
            case FOLLOWER_FULL -> DiskFaults.denySpace(cluster.member(follower).pid(), directory);
            case LEADER_MTU ->
                    PeerNetwork.drop(
                            leader,
                            "ip saddr $member ip length > 1400",
                            "ip daddr $member ip length > 1400");
            case FOLLOWER_CUT -> PeerNetwork.drop(follower, "ip saddr $member", "ip daddr $member");
            case LEADER_INBOUND -> PeerNetwork.drop(leader, "ip daddr $member");
            case LEADER_OUTBOUND -> PeerNetwork.drop(leader, "ip saddr $member");
        };
    }

    /** Returns the name for {@code --row}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

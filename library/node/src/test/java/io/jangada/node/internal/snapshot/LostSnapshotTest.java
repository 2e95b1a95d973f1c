package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.SnapshotPolicy;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Followers that have lost their snapshot, in an idle cluster whose members cannot ask for one. */
class LostSnapshotTest {
    private static final long MS = VirtualCluster.MILLISECOND;
    private static final int KEPT_ENTRIES = 300;

    /** So many that a snapshot of them all deletes the first segment. */
    private static final int COMMANDS = KEPT_ENTRIES + 250;

    private static final SnapshotPolicy ONLY_ON_REQUEST =
            new SnapshotPolicy(
                    1 << 30, 1 << 30, 3_600_000 * MS, 1 << 30, KEPT_ENTRIES, 8 << 20, 50 * MS);

    private final VirtualCluster cluster = new VirtualCluster(1, 5, ONLY_ON_REQUEST);
    private final VirtualMember leader = cluster.leader();

    @Test
    void leaderWithoutASnapshotTakesOne() {
        add(COMMANDS);

        assertThat(recoverTwoFollowers()).isOne();
    }

    @Test
    void leaderTakesANewSnapshotIfItsOwnEndsBeforeTheFollowersLog() {
        addWithLeaderSnapshotAfter(1);

        assertThat(recoverTwoFollowers()).isOne();
    }

    @Test
    void leaderThatHasCompactedNothingOffersItsSnapshot() {
        cluster.advertises = false;
        addWithLeaderSnapshotAfter(KEPT_ENTRIES - 10);
        assertThat(leader.member.status().firstLogIndex()).isOne();

        assertThat(recoverTwoFollowers()).isZero();
    }

    private void addWithLeaderSnapshotAfter(int commands) {
        add(commands);
        cluster.await(leader.member.saveSnapshot());
        add(COMMANDS - commands);
    }

    private void add(int commands) {
        for (int i = 0; i < commands; i++) {
            cluster.await(leader.add(1));
        }
    }

    /** Returns how many snapshots the leader takes until two followers have recovered. */
    private int recoverTwoFollowers() {
        List<VirtualMember> followers =
                cluster.all().stream().filter(member -> member != leader).limit(2).toList();
        followers.forEach(follower -> cluster.await(follower.member.saveSnapshot()));
        cluster.run(1_000 * MS);
        followers.forEach(LostSnapshotTest::corruptSnapshot);
        int snapshotsBefore = leader.counter.snapshots;

        List<VirtualMember> restarted = followers.stream().map(cluster::restart).toList();
        assertThat(restarted)
                .extracting(member -> member.member.status())
                .allMatch(status -> status.commitIndex() < status.snapshotIndex(), "is lost");
        cluster.run(10 * MS); // Delivers what the followers sent before they stopped.
        restarted.forEach(member -> leader.member.receiver().lost(member.id));
        cluster.run(5_000 * MS);

        assertThat(restarted)
                .allSatisfy(member -> assertThat(member.counter.sum).isEqualTo(COMMANDS));
        add(1); // A leader that still wanted a snapshot would now take another.
        cluster.run(2_000 * MS);
        return leader.counter.snapshots - snapshotsBefore;
    }

    private static void corruptSnapshot(VirtualMember follower) {
        List<String> files =
                follower.disk.list().stream().filter(file -> file.startsWith("snapshot-")).toList();
        follower.disk.bytes(files.getLast())[3] ^= 1;
    }
}

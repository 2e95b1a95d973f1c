package io.jangada.node.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.VersionSupport;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Message;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The early replacement of a leader whose connections have closed, with the default timeouts. */
class FastFailoverTest {
    private static final long MS = VirtualCluster.MILLISECOND;
    private static final long TIMEOUT = 1_000 * MS;

    private static VirtualCluster settled(long seed, int size) {
        VirtualCluster cluster = new VirtualCluster(seed, size, Settings.of(100, 1_000));
        cluster.await(cluster.leader().add(1));
        cluster.run(seed * 17 * MS);
        return cluster;
    }

    private static List<VirtualMember> followers(VirtualCluster cluster) {
        return cluster.all().stream().filter(member -> !member.isLeader()).toList();
    }

    private static void closeConnections(VirtualCluster cluster, VirtualMember leader) {
        followers(cluster).forEach(follower -> follower.member.receiver().lost(leader.id));
    }

    /** Cuts the leader off, and returns the time until a write that was in flight is applied. */
    private static long failOver(VirtualCluster cluster) {
        VirtualMember leader = cluster.leader();
        cluster.partitioned.add(leader.id);
        long start = cluster.now();
        CompletableFuture<Outcome<Long>> write = followers(cluster).getLast().add(1);
        cluster.run(0);
        closeConnections(cluster, leader);
        assertThat(cluster.await(write)).isInstanceOf(Outcome.Applied.class);
        return cluster.now() - start;
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 3", "3, 3", "4, 5"})
    void writesResumeWithinAThirdOfAnElectionTimeout(long seed, int size) {
        VirtualCluster cluster = settled(seed, size);
        cluster.await(cluster.leader().member.read(ReadMode.READ_INDEX));
        long term = cluster.leader().member.status().currentTerm();
        assertThat(failOver(cluster)).isLessThan(TIMEOUT / 3);
        assertThat(cluster.leader().member.status().currentTerm()).isEqualTo(term + 1);
    }

    @Test
    void longerLogWinsAlthoughItsTurnIsLater() {
        VirtualCluster cluster = settled(1, 3);
        List<VirtualMember> followers = followers(cluster);
        cluster.partitioned.add(followers.getFirst().id);
        cluster.await(cluster.leader().add(1));
        cluster.partitioned.clear();
        assertThat(failOver(cluster)).isLessThan(TIMEOUT / 3);
        assertThat(cluster.leader()).isSameAs(followers.getLast());
    }

    @Test
    void highestPriorityCampaignsFirst() {
        VirtualCluster cluster = settled(3, 3);
        VirtualMember preferred = followers(cluster).getLast();
        cluster.priorities.put(preferred.id, 1);
        failOver(cluster);
        assertThat(cluster.leader()).isSameAs(preferred);
    }

    @Test
    void oneBadLinkDoesNotDeposeTheLeader() {
        VirtualCluster cluster = settled(1, 3);
        VirtualMember leader = cluster.leader();
        long term = leader.member.status().currentTerm();
        VirtualMember cutOff = cluster.follower();
        cluster.partitioned.add(cutOff.id);
        cutOff.member.receiver().lost(leader.id);
        cluster.run(TIMEOUT / 3);
        assertThat(cutOff.member.status().leader()).isNull();
        // Its pre-votes now arrive, but still no heartbeat does, and the other follower waits.
        cluster.lost = Message.Heartbeat.class::isInstance;
        cluster.partitioned.clear();
        cluster.run(TIMEOUT / 3);
        assertThat(leader.isLeader()).isTrue();
        assertThat(cutOff.member.status().currentTerm()).isEqualTo(term);
    }

    @Test
    void closedConnectionIsIgnoredIfHeartbeatsContinue() {
        VirtualCluster cluster = settled(1, 3);
        VirtualMember leader = cluster.leader();
        closeConnections(cluster, leader);
        for (int millis = 0; millis < 800; millis += 10) {
            if (millis == 400) {
                cluster.partitioned.add(leader.id);
            }
            cluster.run(10 * MS);
            assertThat(cluster.all()).allMatch(each -> leader.id.equals(each.leader.get()));
        }
    }

    /** The silence after the reconnect is the longest gap between two heartbeats. */
    @ParameterizedTest
    @CsvSource({"100, 80, 150", "10, 40, 15"})
    void resetOfAllConnectionsDoesNotDeposeTheLeader(
            int heartbeatMillis, int reconnectMillis, int silenceMillis) {
        VirtualCluster cluster = new VirtualCluster(1, 3, Settings.of(heartbeatMillis, 1_000));
        VirtualMember leader = cluster.leader();
        cluster.await(leader.add(1));
        long term = leader.member.status().currentTerm();

        cluster.partitioned.add(leader.id);
        closeConnections(cluster, leader);
        cluster.run(reconnectMillis * MS);
        for (VirtualMember follower : followers(cluster)) {
            follower.member.receiver().advertised(leader.id, VersionSupport.DEFAULT);
        }
        cluster.run(silenceMillis * MS);
        cluster.partitioned.clear();
        cluster.run(TIMEOUT / 3);

        assertThat(leader.isLeader()).isTrue();
        assertThat(cluster.all()).allMatch(each -> each.member.status().currentTerm() == term);
    }

    @Test
    void connectionFromAnotherFollowerDoesNotEndTheSuspicion() {
        VirtualCluster cluster = settled(1, 3);
        VirtualMember leader = cluster.leader();
        VirtualMember first = followers(cluster).getFirst();
        VirtualMember second = followers(cluster).getLast();
        cluster.partitioned.add(leader.id);
        closeConnections(cluster, leader);
        first.member.receiver().advertised(second.id, VersionSupport.DEFAULT);
        second.member.receiver().advertised(first.id, VersionSupport.DEFAULT);
        cluster.run(TIMEOUT / 3);
        assertThat(first.isLeader()).isTrue();
    }

    @Test
    void followerThatGrantedAPreVotePostponesItsCampaign() {
        VirtualCluster cluster = settled(1, 3);
        VirtualMember leader = cluster.leader();
        VirtualMember first = followers(cluster).getFirst();
        VirtualMember second = followers(cluster).getLast();
        first.voting = false; // It wins the pre-vote, but cannot request votes yet.
        cluster.partitioned.add(leader.id);
        closeConnections(cluster, leader);
        cluster.run(300 * MS);
        assertThat(second.member.status().role()).isEqualTo(Standing.FOLLOWER);
        cluster.run(150 * MS);
        assertThat(second.member.status().role()).isNotEqualTo(Standing.FOLLOWER);
    }

    /** A lag of half a heartbeat interval makes the turns of the two followers coincide. */
    @ParameterizedTest
    @ValueSource(ints = {49, 50, 51})
    void crossingPreVotesDoNotSplitTheVote(int lagMillis) {
        VirtualCluster cluster = settled(1, 3);
        cluster.inOrder = true;
        VirtualMember leader = cluster.leader();
        long term = leader.member.status().currentTerm();
        cluster.partitioned.add(leader.id);
        long start = cluster.now();
        followers(cluster).getLast().member.receiver().lost(leader.id);
        cluster.run(lagMillis * MS);
        followers(cluster).getFirst().member.receiver().lost(leader.id);

        assertThat(cluster.leader().member.status().currentTerm()).isEqualTo(term + 1);
        assertThat(cluster.now() - start).isLessThan(TIMEOUT / 3);
    }

    @Test
    void followersWaitAnElectionTimeoutForALeaderThatServesLeaseReads() {
        VirtualCluster cluster = settled(1, 3);
        cluster.await(cluster.leader().member.read(ReadMode.LEASE));
        assertThat(failOver(cluster)).isGreaterThan(TIMEOUT);
    }

    @Test
    void firstLeaseReadDoesNotUseARoundThatWaivedTheLease() {
        VirtualCluster cluster = settled(1, 3);
        VirtualMember leader = cluster.leader();
        cluster.await(leader.member.read(ReadMode.READ_INDEX));
        failOver(cluster);
        assertThat(leader.isLeader()).isTrue();
        assertThat(cluster.await(leader.member.read(ReadMode.LEASE)))
                .isInstanceOf(ReadOutcome.Refused.class);
    }

    @Test
    void restartedFollowerKeepsThePromiseThatItMayHaveMade() {
        VirtualCluster cluster = settled(1, 3);
        VirtualMember leader = cluster.leader();
        VirtualMember restarted = cluster.restart(cluster.follower());
        long start = cluster.now();
        cluster.until(() -> leader.id.equals(restarted.leader.get()));
        failOver(cluster);
        assertThat(cluster.now() - start).isGreaterThan(TIMEOUT);
    }
}

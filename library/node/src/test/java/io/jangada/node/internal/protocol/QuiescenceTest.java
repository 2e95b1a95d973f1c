package io.jangada.node.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.ChangeOutcome;
import io.jangada.node.ClusterVersion;
import io.jangada.node.Outcome;
import io.jangada.node.ReadMode;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Reason;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.TransferOutcome;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.budget.HostBudget;
import io.jangada.node.internal.budget.TimerLoad;
import io.jangada.node.internal.driver.Driver;
import io.jangada.node.internal.wire.PeerCodec;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.ProgressMessage;
import io.jangada.node.session.ResultCodec;
import io.jangada.node.storage.ScrubPolicy;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Members;
import io.jangada.raft.Message;
import io.jangada.raft.ServerId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;

/** Whole members, whose drivers run only when they are woken or have asked for a turn. */
class QuiescenceTest {
    private static final long MS = VirtualCluster.MILLISECOND;
    private static final long TIMEOUT = 150 * MS;
    private static final long MINUTE = 60_000 * MS;
    private static final VersionSupport LATEST = VersionSupport.of("", ClusterVersion.LATEST);
    private static final SnapshotPolicy HOURLY =
            new SnapshotPolicy(1 << 20, 1000, 60 * MINUTE, 0, 0, 64 << 20, 50 * MS);

    private final List<PeerMessage> sent = new ArrayList<>();
    private Predicate<PeerMessage> lost = _ -> false;
    private VirtualCluster cluster = new VirtualCluster(1, 3, HOURLY);

    /** Returns the leader of a group that has been quiet for a minute. */
    private VirtualMember startQuiet() {
        cluster.quiescing = true;
        cluster.codec = ResultCodec.ofLong();
        cluster.intercept = message -> sent.add(message) && lost.test(message);
        cluster.all().forEach(each -> cluster.versions.put(each.id, LATEST));
        cluster.all().forEach(each -> sleepWhenIdle(cluster.restart(each)));
        cluster.await(cluster.leader().add(1));
        awaitQuiet();
        sent.clear();
        return cluster.leader();
    }

    private static VirtualMember sleepWhenIdle(VirtualMember member) {
        member.driver.sleepsWhenIdle = true;
        member.driver.idleNanosMax = 1000 * MINUTE;
        return member;
    }

    private static boolean isQuiet(VirtualMember member) {
        return ((Driver<?>) member.member.driver()).protocol().isQuiet();
    }

    private List<VirtualMember> connected() {
        return cluster.all().stream()
                .filter(each -> !cluster.disconnected.contains(each.id))
                .toList();
    }

    /** Also checks that the connected members then take no turn for a minute. */
    private void awaitQuiet() {
        cluster.run(0);
        cluster.until(() -> connected().stream().allMatch(QuiescenceTest::isQuiet));
        cluster.run(TIMEOUT);
        int turns = turns();
        int messages = sent.size();
        skip(MINUTE);
        assertThat(turns()).isEqualTo(turns);
        assertThat(sent).hasSize(messages);
    }

    private int turns() {
        return connected().stream()
                .mapToInt(each -> each.driver.timedTurns + each.driver.wakes)
                .sum();
    }

    private void skip(long nanos) {
        cluster.freeze(nanos);
        cluster.run(TIMEOUT);
    }

    /** Only the others notice, as when the member's host is suspended. */
    private void disconnect(VirtualMember member) {
        cluster.disconnected.add(member.id);
        cluster.partitioned.add(member.id);
        connected().forEach(each -> each.member.receiver().lost(member.id));
    }

    private static void deliver(VirtualMember from, VirtualMember to, PeerMessage message) {
        to.member.receiver().receive(from.id, List.of(PeerCodec.encode(1, message)));
    }

    private void assertNoCampaign() {
        assertThat(sent)
                .noneMatch(each ->
                        each instanceof PeerMessage.Core core
                                && core.message() instanceof Message.PreVote);
    }

    @AfterEach
    void noMemberHasFailed() {
        assertThat(cluster.all()).allSatisfy(each -> assertThat(each.fatal).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void requestOnAnyMemberWakesTheGroupWithoutAnElection(int size) {
        cluster = new VirtualCluster(size, size, HOURLY);
        VirtualMember leader = startQuiet();

        for (VirtualMember each : cluster.all()) {
            assertThat(cluster.await(each.add(1))).isInstanceOf(Outcome.Applied.class);
            awaitQuiet();
            assertThat(cluster.await(each.member.read(ReadMode.LEASE)))
                    .isInstanceOf(ReadOutcome.Ready.class);
            awaitQuiet();
            assertThat(each.member.readiness().isReady()).isTrue();
        }

        assertNoCampaign();
        assertThat(cluster.forwards).isEqualTo(size - 1);
        assertThat(leader.member.followers())
                .hasSize(size - 1)
                .allMatch(each -> each.isResponsive() && each.appliedLag().orElseThrow() == 0);
    }

    @Test
    void lostRequestToGoQuietCausesNoElection() {
        VirtualMember leader = startQuiet();
        lost = PeerMessage.Quiesce.class::isInstance;
        cluster.await(leader.add(1));
        cluster.run(10 * TIMEOUT);

        assertThat(sent).anyMatch(lost);
        assertNoCampaign();
    }

    @Test
    void deadLeaderIsReplacedEarlyAndServesNoLeaseRead() {
        VirtualMember leader = startQuiet();
        cluster.await(leader.member.read(ReadMode.LEASE));
        awaitQuiet();
        VirtualMember follower = cluster.follower();

        disconnect(leader);
        var write = follower.add(1);
        cluster.run(TIMEOUT * 2 / 3);

        assertThat(write).isCompletedWithValueMatching(Outcome.Applied.class::isInstance);
        assertThat(cluster.await(leader.member.read(ReadMode.LEASE)))
                .isInstanceOf(ReadOutcome.Refused.class);
        awaitQuiet();
    }

    @Test
    void followerThatCannotReachItsLeaderStaysAwake() {
        VirtualMember leader = startQuiet();
        VirtualMember follower = cluster.follower();
        var status = leader.member.status();
        cluster.disconnected.add(follower.id);

        deliver(leader, follower, new PeerMessage.Wake(status.currentTerm()));
        deliver(
                leader,
                follower,
                new PeerMessage.Quiesce(status.currentTerm(), status.lastLogIndex()));
        cluster.run(0);

        assertThat(isQuiet(follower)).isFalse();
    }

    @Test
    void goesQuietWithoutAMinorityAndWakesWhenItReturns() {
        VirtualMember leader = startQuiet();
        VirtualMember absent = cluster.follower();
        disconnect(absent);
        cluster.await(leader.add(1));
        awaitQuiet();
        assertThat(leader.member.followers())
                .allMatch(each -> each.isResponsive() != each.id().equals(absent.id));

        cluster.disconnected.clear();
        cluster.partitioned.clear();
        absent.member.receiver().advertised(leader.id, LATEST);
        awaitQuiet();

        assertThat(absent.counter.sum).isEqualTo(2);
        assertNoCampaign();
    }

    @Test
    void leaderWithoutAQuorumStepsDown() {
        VirtualMember leader = startQuiet();
        disconnect(cluster.follower());
        disconnect(cluster.follower());
        cluster.run(2 * TIMEOUT);

        assertThat(leader.isLeader()).isFalse();
    }

    @Test
    void staysAwakeUntilAConnectedFollowerHasApplied() {
        VirtualMember leader = startQuiet();
        cluster.follower().applying = false;
        cluster.await(leader.add(1));
        cluster.run(4 * TIMEOUT);

        assertThat(sent).noneMatch(PeerMessage.Quiesce.class::isInstance);
    }

    @Test
    void followerThatWakesInANewTermIsNotBehind() {
        VirtualMember leader = startQuiet();
        VirtualMember follower = cluster.follower();
        follower.voting = false;
        var heartbeat = new Message.Heartbeat(leader.member.status().currentTerm() + 1, 0, 0, 0);

        deliver(leader, follower, new PeerMessage.Heartbeat(heartbeat, true));
        cluster.run(0);

        assertThat(follower.add(1)).isNotDone();
    }

    @Test
    void promotesTransfersAndRemoves() {
        VirtualMember leader = startQuiet();
        ServerId id = new ServerId(4);
        cluster.disconnected.add(id);
        VirtualMember learner = sleepWhenIdle(cluster.join(4));
        change(cluster.follower(), leader.member.members().withLearner(id));
        awaitQuiet();
        cluster.disconnected.clear();
        cluster.until(() -> learner.counter.sum == 1);
        awaitQuiet();
        change(leader, leader.member.members().promote(id));
        awaitQuiet();

        assertThat(cluster.await(leader.member.transferLeadership(id)))
                .isEqualTo(new TransferOutcome.Transferred(id));
        awaitQuiet();
        change(learner, learner.member.members().without(leader.id));
        disconnect(leader);
        awaitQuiet();
    }

    private void change(VirtualMember at, Members next) {
        assertThat(cluster.await(at.member.changeMembers(at.member.members(), next)))
                .isEqualTo(new ChangeOutcome.Changed());
    }

    @Test
    void wakesToHandOverToAHigherPriority() {
        VirtualMember preferred = startQuiet();
        cluster.priorities.put(preferred.id, 1);
        cluster.await(preferred.member.transferLeadership(null));
        cluster.run(5 * TIMEOUT);
        assertThat(cluster.all()).allMatch(QuiescenceTest::isQuiet);

        skip(10_000 * MS);

        assertThat(preferred.isLeader()).isTrue();
    }

    @Test
    void sessionExpiresOnTime() {
        VirtualMember leader = startQuiet();
        cluster.await(leader.member.openSession(Duration.ofMinutes(2)));
        long index = leader.member.status().lastLogIndex();
        awaitQuiet();

        skip(MINUTE);

        assertThat(leader.member.status().commitIndex()).isEqualTo(index + 1);
    }

    @Test
    void timedSnapshotAndLocalDeadlinesLeaveTheGroupQuiet() {
        VirtualMember leader = startQuiet();
        var wait = leader.member.awaitApplied(100, Duration.ofMillis(100));
        cluster.run(TIMEOUT);
        assertThat(wait).isCompletedWithValue(new ReadOutcome.Refused(Reason.TIMED_OUT));

        skip(59 * MINUTE);

        assertThat(cluster.all()).allMatch(each -> each.member.status().snapshotIndex() > 0);
        awaitQuiet();
        assertThat(sent).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void scrubWakesTheGroupOnlyForDamageThatIsNotCompacted(boolean compacted) {
        VirtualMember leader = startQuiet();
        cluster.await(leader.add(7_001_001));
        awaitQuiet();
        if (compacted) {
            skip(60 * MINUTE);
            awaitQuiet();
        }
        assertThat(leader.member.status().firstLogIndex() > 1).isEqualTo(compacted);
        sent.clear();

        for (VirtualMember each : List.of(leader, cluster.follower())) {
            damageEntry(each, "7001001");
            each.member.setScrubPolicy(new ScrubPolicy(Duration.ofSeconds(1), 8 << 20));
            cluster.until(() -> each.member.metrics().scrubPasses() >= 2);
            assertThat(each.member.metrics().entriesRepaired()).isEqualTo(compacted ? 0 : 1);
        }

        assertThat(sent.isEmpty()).isEqualTo(compacted);
    }

    private static void damageEntry(VirtualMember member, String command) {
        for (String file : member.disk.list()) {
            byte[] bytes = member.disk.bytes(file);
            int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(command);
            if (file.startsWith("segment-") && at >= 0) {
                bytes[at] ^= 1;
                return;
            }
        }
        throw new AssertionError(member.id + " has no entry with " + command);
    }

    @Test
    void repairsADamagedState() {
        cluster = VirtualCluster.durable(1, 3, HOURLY);
        startQuiet();
        VirtualMember follower = cluster.follower();

        follower.storage.damaged = true;
        cluster.until(() -> !follower.storage.damaged);

        cluster.run(10 * TIMEOUT);
        skip(MINUTE); // The export is released.
        awaitQuiet();
        assertThat(follower.counter.sum).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void convergesAfterLossAndRestarts(int seed) {
        startQuiet();
        Random random = new Random(seed);
        lost = _ -> random.nextInt(4) == 0;
        for (int i = 0; i < 15; i++) {
            VirtualMember one = cluster.get(1 + random.nextInt(3));
            if (random.nextInt(4) == 0) {
                sleepWhenIdle(cluster.restart(one));
            } else {
                var _ = one.add(1);
            }
            cluster.run(random.nextLong(4 * TIMEOUT));
        }
        lost = _ -> false;
        awaitQuiet();

        long lastIndex = cluster.leader().member.status().lastLogIndex();
        assertThat(cluster.all()).allMatch(each -> each.member.status().lastApplied() == lastIndex);
    }

    private VirtualMember startQuietOnHosts() {
        cluster.all()
                .forEach(each ->
                        cluster.budgets.put(each.id, new HostBudget(64 << 20, 64 << 20, 1 << 20)));
        return startQuiet();
    }

    private void slowDown(VirtualMember member) {
        Objects.requireNonNull(cluster.budgets.get(member.id))
                .timers
                .addAwake(50 * TimerLoad.MEMBERS_AT_FULL_PACE);
    }

    private void write(VirtualMember member, int timeouts) {
        for (int i = 0; i < 2 * timeouts; i++) {
            assertThat(cluster.await(member.add(1))).isInstanceOf(Outcome.Applied.class);
            cluster.run(TIMEOUT / 2);
        }
    }

    @Test
    void busyHostsToleratePausesWithoutAnElection() {
        VirtualMember leader = startQuietOnHosts();
        cluster.all().forEach(this::slowDown);
        write(leader, 1);
        lost = _ -> true;
        var _ = leader.add(1);
        cluster.run(10 * TIMEOUT);
        assertThat(leader.isLeader()).isTrue();
        assertThat(sent.stream().filter(PeerMessage.Wake.class::isInstance))
                .as("one call of each follower")
                .hasSizeLessThanOrEqualTo(2);
        assertNoCampaign();
    }

    @Test
    void slowedFollowerWaitsLongerForTheCandidateThatItSupports() {
        VirtualMember leader = startQuietOnHosts();
        cluster.all().forEach(this::slowDown);
        lost =
                each ->
                        each instanceof PeerMessage.Core core
                                && core.message() instanceof Message.PreVoteReply;
        disconnect(leader);
        cluster.run(TIMEOUT);
        assertThat(sent).filteredOn(lost).as("responses to pre-votes").hasSize(1);
    }

    @Test
    void slowedLeaderRepeatsItsHeartbeatOnceTheFollowerIsReachable() {
        VirtualMember leader = startQuietOnHosts();
        VirtualMember follower = cluster.follower();
        disconnect(follower);
        awaitQuiet();
        cluster.all().forEach(this::slowDown);
        leader.member.receiver().advertised(follower.id, LATEST);
        cluster.run(TIMEOUT / 2);
        sent.clear();

        reconnect(leader, follower);

        assertThat(sent).anyMatch(PeerMessage.Heartbeat.class::isInstance);
    }

    @Test
    void memberWithoutALeaderCallsAPeerOnceItIsReachable() {
        VirtualMember leader = startQuietOnHosts();
        disconnect(cluster.follower());
        VirtualMember restarted =
                cluster.restart(cluster.get((int) cluster.disconnected.first().value()));
        cluster.run(TIMEOUT / 5); // Its next timed call is after half a timeout.
        sent.clear();

        reconnect(restarted, leader);

        assertThat(sent).anyMatch(PeerMessage.Wake.class::isInstance);
    }

    /** The connection of {@code peer} gives {@code member} a turn. */
    private void reconnect(VirtualMember member, VirtualMember peer) {
        cluster.disconnected.clear();
        cluster.partitioned.clear();
        member.member.receiver().advertised(peer.id, LATEST);
        cluster.run(TIMEOUT / 10);
    }

    @Test
    void slowedLeaderAnswersOnlyTheFirstCallOfAConnectionWhileAHeartbeatIsUnanswered() {
        VirtualMember leader = startQuietOnHosts();
        VirtualMember follower = cluster.follower();
        cluster.all().forEach(this::slowDown);
        lost = _ -> true;
        reconnect(leader, follower);
        PeerMessage call = new PeerMessage.Wake(leader.member.status().currentTerm());

        for (boolean isFirst : List.of(true, false)) {
            sent.clear();
            deliver(follower, leader, call);
            cluster.run(0);
            assertThat(sent.stream().anyMatch(PeerMessage.Heartbeat.class::isInstance))
                    .isEqualTo(isFirst);
        }
    }

    @Test
    void slowedLeaderKeepsFollowersThatRunAtFullPace() {
        VirtualMember leader = startQuietOnHosts();
        slowDown(leader);
        lost = PeerMessage.Progress.class::isInstance; // The group stays awake.
        write(leader, 1);
        cluster.run(20 * TIMEOUT);
        assertNoCampaign();
    }

    @Test
    void slowedLeaderIsReplacedEarlyAndServesNoLeaseRead() {
        VirtualMember leader = startQuietOnHosts();
        cluster.await(leader.member.read(ReadMode.LEASE));
        cluster.all().forEach(this::slowDown);
        lost = PeerMessage.Progress.class::isInstance;
        cluster.await(leader.add(1));
        cluster.await(leader.member.read(ReadMode.LEASE));
        VirtualMember follower = cluster.follower();
        disconnect(leader);
        var write = follower.add(1);
        cluster.run(2 * TIMEOUT);
        assertThat(write).isCompletedWithValueMatching(Outcome.Applied.class::isInstance);
        assertThat(cluster.await(leader.member.read(ReadMode.LEASE)))
                .isInstanceOf(ReadOutcome.Refused.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowedLeaderAsksRarelyForProgress(boolean answered) {
        VirtualMember leader = startQuietOnHosts();
        cluster.all().forEach(this::slowDown);
        lost = each -> !answered && each instanceof PeerMessage.Progress;
        for (int i = 0; i < 40; i++) {
            cluster.await(leader.member.read(ReadMode.READ_INDEX));
            cluster.run(TIMEOUT / 2);
        }
        assertThat(sent)
                .filteredOn(each ->
                        each instanceof PeerMessage.Progress progress
                                && progress.message() instanceof ProgressMessage.Request)
                .as("requests to two followers in 20 election timeouts")
                .hasSizeBetween(2, answered ? 2 : 10);
    }
}

package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.node.VirtualCluster.VirtualMember;
import io.jangada.node.boot.BootClaim;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.LogPosition;
import io.jangada.node.boot.Readmission;
import io.jangada.node.boot.Ruling;
import io.jangada.raft.Message;

import org.junit.jupiter.api.Test;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;

/** What a member does while its data directory is refused, and while it catches up after that. */
final class ReadmissionGateTest {
    private static final long SECOND = 1000 * VirtualCluster.MILLISECOND;

    private final VirtualCluster world = new VirtualCluster(1, 3);

    private static VirtualMember restartGuarded(VirtualCluster world, VirtualMember member) {
        world.guarded = true;
        return world.restart(member);
    }

    private static BootGuard guard(VirtualMember member) {
        return Objects.requireNonNull(member.guard);
    }

    private static void readmit(VirtualMember member, LogPosition catchUp) {
        BootClaim claim = guard(member).claim();
        Readmission readmission =
                new Readmission(1, claim.incarnation(), claim.history().latest(), false);
        assertThat(guard(member).onRuling(new Ruling.Readmitted(readmission, catchUp))).isTrue();
    }

    @Test
    void memberThatLackedAcknowledgedEntriesStaysOutAfterARestart() {
        VirtualMember leader = world.leader();
        VirtualMember follower = restartGuarded(world, world.follower());
        Message heartbeat = new Message.Heartbeat(leader.member.status().currentTerm(), 90, 0, 1);
        follower.member.receiver().receive(leader.id, List.of(new Frame(1, heartbeat, List.of())));
        world.until(() -> !follower.fatal.isEmpty());

        VirtualMember again = world.restart(follower);
        world.partitioned.add(leader.id);
        world.run(5 * SECOND);

        assertThat(world.all()).noneMatch(VirtualMember::isLeader);
        assertThat(again.add(1)).isCompletedWithValue(new Outcome.Refused<>(Reason.BEHIND));
    }

    @Test
    void memberThatIsRefusedWhileItRunsStopsServing() {
        VirtualMember follower = restartGuarded(world, world.follower());
        world.run(SECOND);
        var _ = follower.member.read(ReadMode.READ_INDEX);
        world.until(follower.member::hasCaughtUp);

        assertThat(guard(follower).markRefused()).isTrue();

        assertThat(follower.member.hasCaughtUp()).isFalse();
    }

    @Test
    void readmittedMemberIgnoresALeaderFromBeforeItsReadmission() {
        long term = world.leader().member.status().currentTerm();
        VirtualMember follower = restartGuarded(world, world.follower());
        readmit(follower, new LogPosition(100, term + 1));

        world.run(SECOND);

        assertThat(follower.member.status().leader()).isNull();
    }

    @Test
    void soleVoterOfAnOldConfigurationDoesNotElectItself() {
        VirtualCluster alone = new VirtualCluster(1, 1);
        VirtualMember member = restartGuarded(alone, alone.leader());
        long term = member.member.status().currentTerm();
        assertThat(guard(member).markRefused()).isTrue();

        alone.run(SECOND);

        assertThat(member.member.status().currentTerm()).isEqualTo(term);
    }

    @Test
    void failedWriteOfTheBootsStopsTheMember() {
        VirtualMember follower = restartGuarded(world, world.follower());
        follower.disk.bootsFailing = true;

        assertThatThrownBy(guard(follower)::markRefused).isInstanceOf(UncheckedIOException.class);
        world.run(SECOND);

        assertThat(follower.fatal).containsExactly("boots cannot be written: input/output error");
    }
}

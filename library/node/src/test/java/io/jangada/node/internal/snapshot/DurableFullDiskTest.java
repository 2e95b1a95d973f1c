package io.jangada.node.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Outcome;
import io.jangada.node.Reason;
import io.jangada.node.support.DurableClusterTestBase;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.api.Test;

/** Members whose log has room, but whose durable state machine reports a full disk. */
final class DurableFullDiskTest extends DurableClusterTestBase {
    @Test
    void rejectsProposalsAndServesReadsUntilThereIsRoom() {
        add(3);
        world.all().forEach(one -> one.storage.diskFull = true);
        world.run(5_000 * MS);
        for (VirtualMember one : world.all()) {
            assertThat(one.member.isDiskFull()).isTrue();
            assertThat(one.add(1)).isCompletedWithValue(new Outcome.Refused<>(Reason.NO_SPACE));
            awaitSum(one, 3);
        }

        world.all().forEach(one -> one.storage.diskFull = false);
        world.run(5_000 * MS);
        add(1);
        world.all().forEach(one -> awaitSum(one, 4));
    }

    @Test
    void leadershipMovesToTheOnlyMemberWithRoom() {
        for (VirtualMember only : world.all()) {
            add(1);
            world.all().forEach(one -> one.storage.diskFull = !one.equals(only));
            world.run(30_000 * MS);
            assertThat(world.leader()).isSameAs(only);
        }
    }
}

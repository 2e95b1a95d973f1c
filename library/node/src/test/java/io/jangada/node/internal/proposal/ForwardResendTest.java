package io.jangada.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.VirtualCluster;
import io.jangada.raft.Bytes;
import io.jangada.raft.Settings;

import org.junit.jupiter.api.Test;

final class ForwardResendTest {
    private static final Settings USUAL = Settings.of(30, 150);
    private static final Settings ONE_ENTRY_PER_BATCH =
            new Settings(
                    USUAL.electionTimeoutMin(),
                    USUAL.heartbeat(),
                    USUAL.appendBytesMax(),
                    1,
                    USUAL.windowMessagesMax(),
                    USUAL.windowBytesMax(),
                    USUAL.uncommittedBytesMax(),
                    USUAL.readsMax(),
                    USUAL.heldMessagesMax());

    @Test
    void resendsOneBatchOfAFullWindowToASilentLeader() {
        VirtualCluster world = new VirtualCluster(1, 3, ONE_ENTRY_PER_BATCH);
        VirtualCluster.VirtualMember follower = world.follower();
        world.await(follower.add(1));
        world.lostForwards = Integer.MAX_VALUE;
        for (int i = 0; i < 40; i++) {
            var _ = follower.member.propose(Bytes.utf8("0".repeat(60_000)));
        }
        world.run(USUAL.electionTimeoutMin() / 2);
        int window = world.forwards;

        world.run(USUAL.electionTimeoutMin());

        assertThat(world.forwards).isEqualTo(window + 1);
        world.run(USUAL.electionTimeoutMin());
        assertThat(world.forwards).as("once for each election timeout").isEqualTo(window + 2);
        assertThat(window).isLessThan(40);
    }
}

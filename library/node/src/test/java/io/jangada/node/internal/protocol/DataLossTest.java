package io.jangada.node.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.Frame;
import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;
import io.jangada.raft.Message;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;

class DataLossTest {
    private final VirtualCluster world = new VirtualCluster(1, 3);

    @Test
    void memberThatLacksAcknowledgedEntriesStopsWithCauseAndNextStep() {
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        Message heartbeat = new Message.Heartbeat(leader.member.status().currentTerm(), 90, 0, 1);
        follower.member.receiver().receive(leader.id, List.of(new Frame(1, heartbeat, List.of())));
        world.run(10 * VirtualCluster.MILLISECOND);

        assertThat(follower.fatal)
                .singleElement()
                .asString()
                .startsWith("member " + follower.id + " has lost its data")
                .contains("up to index 90", "member remove " + follower.id)
                .doesNotContain("invariant", "Exception");
    }

    @Test
    void memberWhoseIncarnationIsRefusedStopsWithCauseAndNextStep() {
        VirtualMember leader = world.leader();
        VirtualMember follower = world.follower();
        follower.member.receiver().incarnationRefused(leader.id);
        world.run(10 * VirtualCluster.MILLISECOND);

        assertThat(follower.fatal)
                .singleElement()
                .asString()
                .contains("another data directory", "member remove " + follower.id);
        assertThat(follower.removed).isEmpty();
    }

    @Test
    void memberStopsWhenItsTransportCannotWrite() {
        VirtualMember follower = world.follower();
        IOException cause = new IOException("Input/output error");
        follower.member.receiver().storageFailed("peers cannot be written", cause);
        world.run(10 * VirtualCluster.MILLISECOND);

        assertThat(follower.fatal).singleElement().asString().contains("peers cannot be written");
    }
}

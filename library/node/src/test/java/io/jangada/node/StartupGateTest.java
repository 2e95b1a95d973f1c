package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.support.VirtualCluster;
import io.jangada.node.support.VirtualCluster.VirtualMember;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;

class StartupGateTest {
    private final VirtualCluster world = new VirtualCluster(1, 3);

    private ReadOutcome read(VirtualMember at) {
        CompletableFuture<ReadOutcome> read = at.member.read(ReadMode.READ_INDEX);
        world.until(read::isDone);
        return read.join();
    }

    @Test
    void opensWithTheFirstSuccessfulReadAndStaysOpen() {
        CompletableFuture<?> written = world.leader().add(1);
        world.until(written::isDone);
        VirtualMember restarted = world.restart(world.follower());
        world.partitioned.add(restarted.id);
        assertThat(read(restarted)).isInstanceOf(ReadOutcome.Refused.class);
        assertThat(restarted.member.hasCaughtUp()).isFalse();

        world.partitioned.clear();
        assertThat(read(restarted)).isInstanceOf(ReadOutcome.Ready.class);
        assertThat(restarted.member.hasCaughtUp()).isTrue();

        world.partitioned.add(restarted.id);
        assertThat(read(restarted)).isInstanceOf(ReadOutcome.Refused.class);
        assertThat(restarted.member.hasCaughtUp()).isTrue();
    }
}

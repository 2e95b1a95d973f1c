package io.jangada.transport.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

final class ShadedAcceptPacerTest {
    private final EmbeddedChannel raft = new EmbeddedChannel();
    private final EmbeddedChannel listener =
            new EmbeddedChannel(new ShadedAcceptPacer(raft.eventLoop()));

    @Test
    void acceptsAgainOnlyAfterTheRaftThreadHasHadATurn() {
        listener.writeInbound("connection");
        listener.runPendingTasks();
        assertThat(listener.inboundMessages()).containsExactly("connection");
        assertThat(listener.config().isAutoRead()).isFalse();

        raft.runScheduledPendingTasks();
        listener.runPendingTasks();
        assertThat(listener.config().isAutoRead()).isTrue();
    }

    @Test
    void doesNotResumeAClosedListener() {
        listener.writeInbound("connection");
        listener.finishAndReleaseAll();

        raft.runScheduledPendingTasks();
        listener.runPendingTasks();
        assertThat(listener.config().isAutoRead()).isFalse();
    }
}

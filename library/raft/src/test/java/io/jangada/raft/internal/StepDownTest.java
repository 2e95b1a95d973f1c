package io.jangada.raft.internal;

import static io.jangada.raft.internal.SteppedServer.SELF;
import static io.jangada.raft.internal.SteppedServer.THREE;
import static io.jangada.raft.internal.SteppedServer.TWO;
import static io.jangada.raft.internal.SteppedServer.sentTo;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Message;
import io.jangada.raft.Standing;

import org.junit.jupiter.api.Test;

/** Tests a leader that steps down because no quorum responds. */
final class StepDownTest {
    private static final long MILLISECOND = 1_000_000;

    @Test
    void mayVoteAtOnceEvenIfElectedByTransfer() {
        SteppedServer server = new SteppedServer();
        server.receive(TWO, new Message.Heartbeat(1, 0, 0, 0));
        server.receive(TWO, new Message.TimeoutNow(1));
        server.persisted(2, SELF);
        server.receive(TWO, new Message.RequestVoteReply(2, true));
        assertThat(server.raft.status().role()).isEqualTo(Standing.LEADER);
        server.step(new Input.QuorumSilent());
        assertThat(server.raft.status().currentTerm()).as("the term is unchanged").isEqualTo(2);
        assertThat(sentTo(THREE, server.receive(THREE, new Message.PreVote(3, 9, 2))))
                .containsExactly(new Message.PreVoteReply(3, true));
    }

    @Test
    void waitsAFullElectionTimeoutBeforeCampaigning() {
        SteppedServer server = new SteppedServer();
        server.step(new Input.Tick(0));
        server.lead();
        server.step(new Input.Tick(999 * MILLISECOND));
        assertThat(server.raft.status().role()).isEqualTo(Standing.LEADER);
        server.step(new Input.Tick(5_000 * MILLISECOND));
        assertThat(server.raft.status().role()).isEqualTo(Standing.FOLLOWER);
        server.step(new Input.Tick(5_999 * MILLISECOND));
        assertThat(server.raft.status().role()).isEqualTo(Standing.FOLLOWER);
        server.step(new Input.Tick(6_000 * MILLISECOND));
        assertThat(server.raft.status().role()).isEqualTo(Standing.PRE_CANDIDATE);
    }
}

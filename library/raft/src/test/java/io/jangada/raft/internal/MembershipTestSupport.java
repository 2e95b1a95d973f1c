package io.jangada.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Members;
import io.jangada.raft.Message.HeartbeatReply;
import io.jangada.raft.Refusal;
import io.jangada.raft.ServerId;

import java.util.List;

/** Helpers for the tests of membership changes on one server. */
public final class MembershipTestSupport {
    private static final long MILLISECOND = 1_000_000;

    private MembershipTestSupport() {}

    /** Returns a leader of term 1 that has committed entry 1 and whose learners have caught up. */
    public static TestServer leader(String members) {
        TestServer leader =
                TestServer.of(TestServer.S1, MembersNotation.parse(members)).leadAndCommit();
        for (ServerId learner : MembersNotation.parse(members).learners()) {
            leader.acknowledge(learner, 1).acknowledge(learner, 1);
        }
        return leader.clearOutputs();
    }

    public static TestServer change(TestServer leader, String next) {
        return leader.change(MembersNotation.parse(next));
    }

    public static Refusal refusal(TestServer server) {
        assertThat(server.outputs(Output.Append.class)).as("nothing is appended").isEmpty();
        return server.outputs(Output.Refuse.class).getFirst().why();
    }

    /** The configurations appended since the outputs were last cleared. */
    public static List<Members> appendedConfigurations(TestServer server) {
        return server.outputs(Output.Append.class).stream()
                .flatMap(append -> append.entries().configurations().values().stream())
                .toList();
    }

    public static TestServer acknowledgeAll(TestServer leader, long index, ServerId... peers) {
        for (ServerId peer : peers) {
            leader.acknowledge(peer, index);
        }
        return leader;
    }

    public static TestServer tickTo(TestServer server, long milliseconds) {
        return server.step(new Input.Tick(milliseconds * MILLISECOND));
    }

    public static void confirmRound(TestServer leader, long round, ServerId... peers) {
        for (ServerId peer : peers) {
            leader.receive(peer, new HeartbeatReply(leader.term(), round, 1));
        }
    }

    public static long commitIndex(TestServer server) {
        return server.status().commitIndex();
    }
}

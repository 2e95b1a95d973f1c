package io.jangada.raft.internal;

import io.jangada.raft.Message;
import io.jangada.raft.internal.TestCluster.Envelope;
import io.jangada.sim.internal.trace.RaftTraceFormatter;

/**
 * Classifies and formats the lines of a scenario transcript, on top of {@link RaftTraceFormatter}.
 */
final class TranscriptFormat {
    private TranscriptFormat() {}

    static boolean isWrite(Output output) {
        return output instanceof Output.SaveHardState || output instanceof Output.Append;
    }

    static boolean isVoteMessage(Message message) {
        return message instanceof Message.PreVote
                || message instanceof Message.PreVoteReply
                || message instanceof Message.RequestVote
                || message instanceof Message.RequestVoteReply;
    }

    static String format(Envelope envelope) {
        return envelope.from()
                + " -> "
                + envelope.to()
                + " "
                + RaftTraceFormatter.format(envelope.message());
    }

    static String format(TestServer server) {
        return RaftTraceFormatter.format(server.status(), server.log());
    }
}

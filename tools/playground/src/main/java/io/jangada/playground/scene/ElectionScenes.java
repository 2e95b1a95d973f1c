package io.jangada.playground.scene;

import static io.jangada.playground.scene.Director.EARLY;
import static io.jangada.playground.scene.Director.LATE;

import io.jangada.playground.cluster.Action;
import io.jangada.playground.cluster.SimulatedCluster;
import io.jangada.raft.Message;
import io.jangada.raft.Standing;

import java.util.List;

/** The scenes about electing a leader, and what it does first. */
final class ElectionScenes {
    private ElectionScenes() {}

    static GuidedScene splitVote() {
        Director d =
                new Director(
                        new SimulatedCluster.Preset(
                                64, List.of(LATE, EARLY, LATE, LATE, EARLY), List.of()));
        d.act(Action.Type.STOP, 1);
        d.pass(110);
        d.narrate(
                "Two timers run out together",
                "S1 is down, so a leader needs three of the four remaining votes. The ring around"
                    + " each server is its election timer. S2 and S5 happen to have drawn the same"
                    + " timeout.");
        d.awaitRole(5, Standing.PRE_CANDIDATE);
        d.pass(5);
        d.narrate(
                "Both ask for pre-votes",
                "Unlike in the paper, a server first asks whether it could win, and keeps its term"
                        + " meanwhile. A pre-vote promises nothing, so the others will say yes to"
                        + " both.");
        d.fixTimeout(5, LATE);
        d.awaitRole(2, Standing.CANDIDATE);
        d.awaitRole(5, Standing.CANDIDATE);
        d.pass(13);
        d.narrate(
                "Two candidates in term 1",
                "Each has voted for itself and synced that vote to its disk. Now their requests"
                        + " race: S3 is closer to S2, and S4 is closer to S5.");
        d.await(() -> d.server(2).votes().size() == 2 && d.server(5).votes().size() == 2);
        d.pass(10);
        d.narrate(
                "Two votes each",
                "S3 voted for S2, and S4 for S5. A server votes only once in a term, so neither"
                        + " candidate can get a third vote, and term 1 will never have a leader.");
        d.awaitRole(2, Standing.PRE_CANDIDATE);
        d.pass(5);
        d.narrate(
                "Random timeouts break the tie",
                "Both candidates drew a new timeout when they started to campaign. That of S2 was"
                        + " shorter, so it tries again while S5 is still waiting.");
        d.awaitRole(2, Standing.LEADER);
        d.narrate(
                "S2 wins term 2",
                "This time S2 had no rival. The split vote cost one election timeout, and there"
                        + " were never two leaders.");
        return d.finish("split-vote", "A split vote");
    }

    static GuidedScene noOp() {
        Director d = Director.withLeader();
        d.fixTimeout(2, EARLY);
        d.dropMatching(m -> m.from().value() == 1 && leaderCommit(m.message()) >= 2);
        d.act(Action.Type.WRITE, 1);
        d.awaitCommit(2, 1);
        d.narrate(
                "Only the leader knows",
                "S1 has committed x=1 and told the client. Every server has that entry, but the"
                        + " followers do not know yet that it is committed.");
        d.pass(7);
        d.act(Action.Type.STOP, 1);
        d.awaitRole(2, Standing.LEADER);
        d.narrate(
                "The new leader cannot tell",
                "S1 stopped, and its last messages were lost. S2 leads term 2 and has entry 2, but"
                        + " its commit index is 1. It may not commit an entry of an earlier term by"
                        + " counting copies (figure 8 shows why), so it appends a no-op in its own"
                        + " term.");
        d.act(Action.Type.READ, 2);
        d.pass(5);
        d.narrate(
                "A read has to wait",
                "A client asks S2 for x. Its state machine still says 0, although the write of 1"
                    + " was acknowledged. S2 holds the read back. Without the no-op, it would have"
                    + " to wait until some client writes again.");
        d.awaitCommit(3, 2);
        d.narrate(
                "The no-op commits what precedes it",
                "A majority has entry 3, which is of the current term. Committing it also commits"
                        + " entry 2, and x becomes 1 on S2.");
        d.await(() -> d.server(2).driver() != null && d.server(2).driver().pendingReads() == 0);
        d.narrate(
                "The read sees the write",
                "One round of heartbeats has confirmed that S2 still leads, and it responds with"
                        + " x=1.");
        return d.finish("no-op", "Why a new leader appends a no-op");
    }

    private static long leaderCommit(Message message) {
        return switch (message) {
            case Message.AppendEntries append -> append.leaderCommit();
            case Message.Heartbeat heartbeat -> heartbeat.leaderCommit();
            default -> 0;
        };
    }

    static GuidedScene preVote() {
        Director d = Director.withLeader();
        d.act(Action.Type.PARTITION, 0b01000);
        d.narrate(
                "S4 is cut off",
                "S1 leads term 1. The network now loses every message to and from S4.");
        d.awaitRole(4, Standing.PRE_CANDIDATE);
        d.pass(3);
        d.narrate(
                "It asks, but keeps its term",
                "S4 has timed out. As a candidate it would raise its term at every timeout, and"
                        + " depose the leader when it returns. It asks for pre-votes instead, gets"
                        + " none, and stays in term 1.");
        d.act(Action.Type.RECONNECT, 0b01000);
        d.awaitRole(4, Standing.FOLLOWER);
        d.narrate(
                "It returns without an election",
                "The first heartbeat makes S4 a follower again. S1 still leads term 1.");
        return d.finish("pre-vote", "Pre-vote and a partition");
    }
}

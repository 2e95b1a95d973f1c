package io.jangada.playground.scene;

import static io.jangada.playground.scene.Director.EARLY;
import static io.jangada.playground.scene.Director.LATE;

import io.jangada.playground.cluster.Action;
import io.jangada.playground.cluster.Envelope;
import io.jangada.playground.cluster.SimulatedCluster;
import io.jangada.raft.Message;
import io.jangada.raft.Standing;

import java.util.List;

/** The scenes for figures 7 and 8 of the Raft paper. */
final class PaperScenes {
    private static final List<List<Integer>> FIGURE_7 =
            List.of(
                    List.of(1, 1, 1, 4, 4, 5, 5, 6, 6, 6),
                    List.of(1, 1, 1, 4, 4, 5, 5, 6, 6),
                    List.of(1, 1, 1, 4),
                    List.of(1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6),
                    List.of(1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7),
                    List.of(1, 1, 1, 4, 4, 4, 4),
                    List.of(1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3));

    private PaperScenes() {}

    static GuidedScene figure7() {
        Director d =
                new Director(new SimulatedCluster.Preset(64, Director.firstIsEarly(7), FIGURE_7));
        d.pass(130);
        d.narrate(
                "Seven logs after many crashes",
                "S2 to S7 are the followers (a) to (f) of the figure. Compared with S1, the logs of"
                    + " S2 and S3 are too short, those of S4 and S5 too long, and S6 and S7 have"
                    + " entries that S1 never saw. Each box shows an entry's term.");
        d.awaitRole(1, Standing.LEADER);
        d.narrate(
                "S1 wins term 8",
                "S4 and S5 refuse to vote for a log that is behind theirs, but the others are a"
                        + " majority. S1 sets every next index to 11. Unlike in the figure, it also"
                        + " appends a no-op there at once.");
        d.await(() ->
                d.server(4).log().entries().getLast().term() == 8
                        && d.server(5).log().last() == 11);
        d.narrate(
                "Extra entries are overwritten",
                "S4 and S5 match the leader at index 10, so they accept the no-op and drop what"
                    + " they had after that index. None of it was committed. The other four reject"
                    + " the message.");
        d.await(() -> d.server(1).peers().stream().filter(peer -> peer.next() < 11).count() == 4);
        d.narrate(
                "The leader backs up",
                "Each rejection has a hint at where the logs may match, so S1 does not go back one"
                    + " entry at a time. The next index is now 10 for S2, 5 for S3, 6 for S6 and 4"
                    + " for S7.");
        d.awaitCommit(11, 1, 2, 3, 4, 5, 6, 7);
        d.narrate(
                "All logs are equal",
                "Every follower has the leader's log, and the no-op has committed all 11 entries."
                        + " The leader never changed an entry of its own.");
        return d.finish("figure-7", "Figure 7: repairing logs");
    }

    static GuidedScene figure8() {
        Director d = upToOldEntryOnMajority();
        d.fixTimeout(5, EARLY);
        d.dropMatching(m -> isAppend(m) && (m.to().value() >= 4 || carries(m, 3)));
        d.act(Action.Type.RESTART, 5);
        d.await(() -> d.server(5).term() == 4);
        d.act(Action.Type.STOP, 1);
        d.awaitRole(5, Standing.LEADER);
        d.dropMatching(_ -> false);
        d.narrate(
                "(d) S5 can still win",
                "S1 stops and S5 is back. Its last entry is of term 3, which beats the term 2 of S2"
                        + " and S3, so it becomes the leader of term 5.");
        d.awaitCommit(3, 2, 3, 4, 5);
        d.narrate(
                "(d) The entry is overwritten",
                "S5 has replaced entry 2 everywhere but on the stopped S1, although a majority had"
                    + " it. That is safe only because S1 did not commit it. The next scene shows"
                    + " the other ending.");
        return d.finish("figure-8", "Figure 8: a majority is not enough");
    }

    static GuidedScene figure8Committed() {
        Director d = upToOldEntryOnMajority();
        d.dropMatching(m -> isAppend(m) && m.to().value() >= 4);
        d.awaitCommit(3, 1);
        d.narrate(
                "(e) An entry of the leader's own term",
                "This time S1 lives on until S2 and S3 also have entry 3, which is of term 4. It"
                        + " commits that entry, and entry 2 with it.");
        d.fixTimeout(5, EARLY);
        d.fixTimeout(2, 270);
        d.act(Action.Type.RESTART, 5);
        d.await(() -> d.server(5).term() == 4);
        d.act(Action.Type.STOP, 1);
        d.awaitRole(5, Standing.PRE_CANDIDATE);
        d.pass(32);
        d.dropMatching(_ -> false);
        d.narrate(
                "(e) S5 cannot win",
                "S1 stops and S5 tries again. S2 and S3 end with term 4 and refuse, so S5 has only"
                        + " its own pre-vote and that of S4.");
        d.awaitCommit(4, 2, 3, 4, 5);
        d.narrate(
                "(e) The entry survives",
                "Only a server with the committed entries can be elected. S2 leads term 5, and it"
                        + " is S5 whose entry 2 was overwritten.");
        return d.finish("figure-8-committed", "Figure 8: the safe ending");
    }

    /** One entry per message lets an old entry reach a follower without the no-op after it. */
    private static Director upToOldEntryOnMajority() {
        Director d =
                new Director(
                        new SimulatedCluster.Preset(
                                1, List.of(LATE, EARLY, LATE, LATE, LATE), List.of()));
        d.awaitCommit(1, 1, 2, 3, 4, 5);
        d.fixTimeout(2, LATE);
        d.fixTimeout(5, EARLY);
        d.dropMatching(m -> carries(m, 2) && m.to().value() != 2);
        d.act(Action.Type.TRANSFER, 1);
        d.await(() -> d.server(2).log().synced() == 2);
        d.narrate(
                "(a) Entry 2 reaches one follower",
                "S1 leads term 2, and only S2 has received its entry 2. The entries in this scene"
                    + " are the no-ops that each new leader appends, where the paper has commands."
                    + " A message carries at most one of them.");
        d.act(Action.Type.STOP, 1);
        d.awaitRole(5, Standing.LEADER);
        d.dropMatching(m -> isAppend(m) && m.from().value() == 5);
        d.pass(15);
        d.narrate(
                "(b) S5 writes another entry 2",
                "S1 stops. S5 wins term 3 with the votes of S3 and S4, and appends its own entry 2,"
                        + " which reaches no other server.");
        d.act(Action.Type.RESTART, 1);
        d.fixTimeout(1, EARLY);
        d.await(() -> d.server(1).term() == 3);
        d.act(Action.Type.STOP, 5);
        d.awaitRole(1, Standing.LEADER);
        d.dropMatching(m -> isAppend(m) && (m.to().value() == 4 || carries(m, 3)));
        d.await(() -> d.server(1).peers().stream().filter(peer -> peer.match() == 2).count() == 2);
        d.narrate(
                "(c) On a majority, but not committed",
                "S5 stops, and S1 returns to lead term 4. It knows that S1, S2 and S3 now have"
                    + " entry 2. It does not commit the entry, because a leader counts copies only"
                    + " for entries of its own term.");
        return d;
    }

    private static boolean isAppend(Envelope envelope) {
        return envelope.message() instanceof Message.AppendEntries;
    }

    private static boolean carries(Envelope envelope, long index) {
        return envelope.message() instanceof Message.AppendEntries append
                && !append.entries().isEmpty()
                && append.entries().first() == index;
    }
}

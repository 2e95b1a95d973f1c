package io.jangada.playground.scene;

import io.jangada.playground.cluster.Action;

/** The scenes about running a cluster: membership changes and disks. */
final class OperationScenes {
    private OperationScenes() {}

    static GuidedScene addServer() {
        Director d = Director.withLeader();
        d.act(Action.Type.WRITE, 1);
        d.act(Action.Type.WRITE, 1);
        d.awaitCommit(3, 1, 2, 3, 4, 5);
        d.narrate(
                "Five voters",
                "S1 leads, and three entries are committed. A majority is three servers.");
        d.act(Action.Type.ADD_LEARNER, 0);
        d.pass(5);
        d.narrate(
                "S6 joins as a learner",
                "The new configuration is entry 4, and S1 uses it as soon as it has appended it. A"
                    + " learner receives the log but does not vote, so the empty S6 cannot delay a"
                    + " commit.");
        d.awaitCommit(4, 6);
        d.pass(70);
        d.narrate(
                "It catches up",
                "S6 has the whole log and keeps pace. Only now does the leader agree to promote"
                        + " it.");
        d.act(Action.Type.PROMOTE, 6);
        d.awaitCommit(5, 1, 6);
        d.narrate(
                "Six voters",
                "Entry 5 makes S6 a voter, and a majority is now four. One entry is enough, because"
                    + " any three of the old voters and any four of the new ones have a server in"
                    + " common.");
        d.act(Action.Type.SET_VOTERS, 0b100011);
        d.pass(5);
        d.narrate(
                "A larger change is joint",
                "Now only S1, S2 and S6 are to stay voters. The old and the new voters could each"
                        + " form a majority without the other, so entry 6 is a joint configuration:"
                        + " every decision needs a majority of both.");
        d.awaitCommit(7, 1, 2, 3, 4, 5, 6);
        d.narrate(
                "The change is complete",
                "Once the joint configuration was committed, S1 appended the final one as entry 7."
                        + " S3, S4 and S5 are learners and can be removed.");
        return d.finish("add-server", "Adding a server");
    }

    static GuidedScene powerLoss() {
        Director d = Director.withLeader();
        d.act(Action.Type.TOGGLE_SLOW_DISK, 4);
        d.act(Action.Type.TOGGLE_SLOW_DISK, 5);
        d.act(Action.Type.WRITE, 1);
        d.awaitCommit(2, 1);
        d.narrate(
                "Written is not synced",
                "S4 and S5 have slow disks, so entry 2 is only in their page caches and they have"
                    + " not acknowledged it. The other three have synced it, which commits it.");
        d.act(Action.Type.STOP, 4);
        d.act(Action.Type.POWER_OFF, 5);
        d.narrate(
                "A stop and a power loss",
                "The process of S4 stops, and its operating system keeps the entry. S5 loses power,"
                    + " and the entry with it. No promise is broken, because S5 had made none.");
        d.pass(20);
        d.act(Action.Type.TOGGLE_SLOW_DISK, 4);
        d.act(Action.Type.TOGGLE_SLOW_DISK, 5);
        d.act(Action.Type.RESTART, 4);
        d.act(Action.Type.RESTART, 5);
        d.awaitCommit(2, 4, 5);
        d.narrate(
                "The leader repairs the log",
                "Both have restarted. S4 found the entry on its disk, and S5 received it again.");
        return d.finish("power-loss", "Power loss and unsynced entries");
    }

    static GuidedScene snapshot() {
        Director d = Director.withLeader();
        d.act(Action.Type.STOP, 5);
        for (int i = 0; i < 4; i++) {
            d.act(Action.Type.WRITE, 1);
        }
        d.awaitCommit(5, 1, 2, 3, 4);
        d.act(Action.Type.SNAPSHOT, 1);
        d.await(() -> d.server(1).log().compacted() == 5);
        d.narrate(
                "The leader compacts its log",
                "S5 was down during four writes. S1 has taken a snapshot of its state machine and"
                        + " dropped entries 1 to 5. S5 still needs entries 2 to 5.");
        d.act(Action.Type.RESTART, 5);
        d.await(() ->
                d.server(5).driver() != null && d.server(5).driver().download().startsWith("1"));
        d.narrate(
                "S5 downloads the snapshot",
                "S1 cannot send the entries, so it has offered its snapshot. S5 fetches it in"
                        + " chunks.");
        d.awaitCommit(5, 5);
        d.narrate(
                "The snapshot replaces the log",
                "S5 has x=4 without having seen any of the writes, and continues with entry 6.");
        return d.finish("snapshot", "Catching up from a snapshot");
    }
}

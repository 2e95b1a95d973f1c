package io.jangada.simtools.storage;

import io.jangada.node.ClusterVersion;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.simtools.storage.RepairScenarios.Ending;
import io.jangada.simtools.storage.RepairScenarios.Scenario;

import java.util.List;

/** Corrupt snapshots of members that have compacted their logs. */
final class SnapshotDamageScenarios {
    private SnapshotDamageScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("two stopped members", 250, choice -> stopped(choice, 2)),
                new Scenario("one stopped member", 250, choice -> stopped(choice, 1)),
                new Scenario(
                        "two members, and the intact one lags",
                        250,
                        SnapshotDamageScenarios::intactMemberLags),
                new Scenario("running members", 250, SnapshotDamageScenarios::running));
    }

    private static ThreeMemberCluster compactedCluster(Choice choice) {
        ThreeMemberCluster cluster =
                ThreeMemberCluster.start(
                        choice, ThreeMemberCluster.SMALL_SEGMENTS, ClusterVersion.LATEST);
        cluster.write(6 + choice.below(6));
        cluster.hosts().forEach(cluster::snapshot);
        return cluster;
    }

    private static void corruptSnapshot(ScriptedHost host, Choice choice) {
        String file =
                host.disk.files().stream()
                        .filter(name -> name.startsWith("snapshot-"))
                        .findFirst()
                        .orElseThrow();
        byte[] bytes = host.disk.contents(file);
        int offset = choice.below(bytes.length);
        while (bytes[offset] == 0) { // Padding is never read.
            offset = choice.below(bytes.length);
        }
        host.disk.flip(file, offset, choice.below(8));
        if (!host.inspect().isLost()) {
            throw new ViolationError(
                    "R16",
                    host.id + " would not miss its corrupt snapshot of " + bytes.length + " bytes");
        }
    }

    private static Ending stopped(Choice choice, int members) {
        ThreeMemberCluster cluster = compactedCluster(choice);
        cluster.write(choice.below(4));
        cluster.stopAll();
        ScriptedHost intact = cluster.anyHost(choice);
        for (int i = 1; i <= members; i++) {
            corruptSnapshot(cluster.after(intact, i), choice);
        }
        cluster.startAll();
        return cluster.requireRecovered();
    }

    /** The member with the only state cannot be elected, so one without a state must lead. */
    private static Ending intactMemberLags(Choice choice) {
        ThreeMemberCluster cluster = compactedCluster(choice);
        ScriptedHost intact = cluster.anyHost(choice);
        intact.stop();
        cluster.write(1 + choice.below(4));
        cluster.stopAll();
        for (int i = 1; i <= 2; i++) {
            corruptSnapshot(cluster.after(intact, i), choice);
            cluster.after(intact, i).start();
        }
        cluster.runFor(choice.below(1_000));
        intact.start();
        return cluster.requireRecovered();
    }

    /** A running member verifies one chunk a second, and writes a new snapshot from its state. */
    private static Ending running(Choice choice) {
        ThreeMemberCluster cluster = compactedCluster(choice);
        cluster.write(1);
        ScriptedHost intact = cluster.anyHost(choice);
        List<ScriptedHost> victims = List.of(cluster.after(intact, 1), cluster.after(intact, 2));
        victims.forEach(victim -> corruptSnapshot(victim, choice));
        cluster.require(
                "the snapshots are replaced",
                () ->
                        victims.stream()
                                .allMatch(victim ->
                                        victim.member().metrics().snapshotsWritten() > 1));
        cluster.stopAll();
        cluster.startAll();
        return cluster.requireRecovered();
    }
}

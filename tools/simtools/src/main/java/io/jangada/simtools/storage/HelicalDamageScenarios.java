package io.jangada.simtools.storage;

import io.jangada.kv.Result;
import io.jangada.node.ChangeOutcome;
import io.jangada.node.internal.member.Member;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.simtools.storage.RepairScenarios.Ending;
import io.jangada.simtools.storage.RepairScenarios.Scenario;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** All members are damaged, and each entry has exactly one intact copy. */
final class HelicalDamageScenarios {
    private HelicalDamageScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario("configuration entries", 100, HelicalDamageScenarios::configurations),
                new Scenario("stopped", 300, HelicalDamageScenarios::stopped),
                new Scenario("running", 300, HelicalDamageScenarios::running),
                new Scenario("interrupted repair", 300, HelicalDamageScenarios::interrupted));
    }

    /** Returns a stopped cluster whose log has two terms. */
    private static ThreeMemberCluster damagedCluster(Choice choice) {
        ThreeMemberCluster cluster = ThreeMemberCluster.start(choice);
        cluster.write(4);
        cluster.stopAll();
        cluster.startAll();
        cluster.write(4);
        cluster.stopAll();
        damageAll(cluster, choice);
        return cluster;
    }

    private static void damageAll(ThreeMemberCluster cluster, Choice choice) {
        int stripe = 1 + choice.below(2);
        int shift = choice.below(ThreeMemberCluster.SIZE);
        for (ScriptedHost host : cluster.hosts()) {
            host.damageRecords(record ->
                    record.isEntry()
                            && (record.index() / stripe + shift + host.id.value())
                                            % ThreeMemberCluster.SIZE
                                    != 0);
        }
    }

    private static Ending stopped(Choice choice) {
        ThreeMemberCluster cluster = damagedCluster(choice);
        cluster.startAll();
        return cluster.requireRecovered();
    }

    private static Ending running(Choice choice) {
        ThreeMemberCluster cluster = ThreeMemberCluster.start(choice);
        cluster.write(8);
        damageAll(cluster, choice);
        cluster.write(1);
        cluster.awaitScrub();
        return cluster.requireRecovered();
    }

    private static Ending interrupted(Choice choice) {
        ThreeMemberCluster cluster = damagedCluster(choice);
        for (int round = 0; round < 3; round++) {
            cluster.hosts().forEach(host -> host.power.cutAfter(choice.below(40)));
            cluster.startAll();
            cluster.runFor(choice.below(30));
            cluster.hosts().stream()
                    .filter(host -> choice.happens(0.5))
                    .forEach(ScriptedHost::crash);
        }
        cluster.startAll();
        cluster.runFor(300);
        cluster.hosts().forEach(host -> host.power.cutAfter(-1));
        return cluster.requireRecovered();
    }

    /** The configurations add learners that never run. */
    private static Ending configurations(Choice choice) {
        ThreeMemberCluster cluster = ThreeMemberCluster.start(choice);
        for (long learner = 4; learner <= 5; learner++) {
            cluster.write(1);
            Member<Result> leader = cluster.leader().member();
            CompletableFuture<ChangeOutcome> change =
                    leader.changeMembers(
                            leader.members(), leader.members().withLearner(new ServerId(learner)));
            cluster.require(
                    "a learner is added",
                    () -> change.isDone() && change.join() instanceof ChangeOutcome.Changed);
        }
        cluster.write(choice.below(2));
        cluster.stopAll();
        damageAll(cluster, choice);
        cluster.startAll();
        return cluster.requireRecovered();
    }
}

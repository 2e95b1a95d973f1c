package io.jangada.simtools.storage;

import io.jangada.node.ClusterVersion;
import io.jangada.node.boot.LogPosition;
import io.jangada.raft.Entries;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.internal.disk.StoredRecord;
import io.jangada.simtools.storage.RepairScenarios.Ending;
import io.jangada.simtools.storage.RepairScenarios.Scenario;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Damage to logs that differ in length and in terms. */
final class DivergentLogScenarios {
    private DivergentLogScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "a leader discards an uncommitted entry",
                        50,
                        DivergentLogScenarios::discard),
                new Scenario(
                        "a leader keeps an entry that may be committed",
                        50,
                        DivergentLogScenarios::keep),
                new Scenario(
                        "the peers have an entry of another term",
                        50,
                        DivergentLogScenarios::otherTerm),
                new Scenario(
                        "the peers have compacted the entry", 50, DivergentLogScenarios::compacted),
                new Scenario("cluster version 1", 50, DivergentLogScenarios::initialVersion),
                new Scenario("random states", 5_000, DivergentLogScenarios::randomState));
    }

    /** Only the former leader can win while the third member is down. */
    private static Ending discard(Choice choice) {
        ThreeMemberCluster cluster = ThreeMemberCluster.start(choice);
        cluster.write(2);
        ScriptedHost leader = cluster.stopLeaderWithUncommittedEntry();
        cluster.stopAll();
        leader.damageEntry(cluster.committed() + 1);
        leader.start();
        cluster.after(leader, 1).start();
        cluster.require("the damaged member leads", leader::isLeader);
        cluster.startAll();
        cluster.requireRecovered();
        if (cluster.discards() != 1) {
            throw new ViolationError("R6", "the leader discarded " + cluster.discards() + " times");
        }
        return Ending.RECOVERED;
    }

    /** One peer lacks the entry. The other has it, and is down at first or damaged too. */
    private static Ending keep(Choice choice) {
        ThreeMemberCluster cluster = ThreeMemberCluster.start(choice);
        cluster.write(1);
        ScriptedHost leader = cluster.leader();
        ScriptedHost lagging = cluster.after(leader, 1);
        lagging.stop();
        cluster.write(1);
        // After a crash its last batch is unproven, so it cannot help a leader to commit damage.
        ScriptedHost other = cluster.after(leader, 2);
        other.crash();
        cluster.stopAll();
        long index = cluster.committed();
        leader.damageEntry(index);
        if (choice.happens(0.5)) {
            StoredRecord last = StoredRecord.readAll(other.disk).getLast();
            other.disk.flip(last.file(), last.offset() + last.bytes() - 1, 0);
            cluster.startAll();
            cluster.requireStopsNaming(Set.of(cluster.committedEntry(index)));
            return Ending.UNAVAILABLE;
        }
        leader.start();
        lagging.start();
        cluster.runFor(4_000);
        cluster.startAll();
        return cluster.requireRecovered();
    }

    private static Ending otherTerm(Choice choice) {
        ThreeMemberCluster cluster = ThreeMemberCluster.start(choice);
        cluster.write(1);
        ScriptedHost former = cluster.stopLeaderWithUncommittedEntry();
        former.damageEntry(cluster.committed() + 1);
        cluster.write(2);
        former.start();
        return cluster.requireRecovered();
    }

    private static Ending compacted(Choice choice) {
        ThreeMemberCluster cluster = ThreeMemberCluster.start(choice);
        cluster.write(8);
        ScriptedHost victim = cluster.anyHost(choice);
        cluster.snapshot(cluster.after(victim, 1));
        cluster.snapshot(cluster.after(victim, 2));
        victim.stop();
        victim.damageEntry(choice.between(1, cluster.committed()));
        victim.start();
        return cluster.requireRecovered();
    }

    /** The members repair the log of an old cluster before they have raised its version. */
    private static Ending initialVersion(Choice choice) {
        ThreeMemberCluster cluster =
                ThreeMemberCluster.start(
                        choice, ThreeMemberCluster.SMALL_SEGMENTS, ClusterVersion.INITIAL);
        cluster.write(8);
        cluster.stopAll();
        cluster.upgrade();
        cluster.anyHost(choice).damageRecords(record -> record.isEntry() && choice.happens(0.3));
        cluster.startAll();
        return cluster.requireRecovered();
    }

    private static Ending randomState(Choice choice) {
        ThreeMemberCluster cluster = ThreeMemberCluster.start(choice);
        diverge(cluster, choice);
        double share = choice.logUniform(0.05, 0.5);
        Set<LogPosition> lost = new LinkedHashSet<>();
        Set<LogPosition> intact = new LinkedHashSet<>();
        for (ScriptedHost host : cluster.hosts()) {
            Entries log = host.inspect().log();
            Set<Long> chosen = new TreeSet<>();
            for (long index = log.first(); index <= log.last(); index++) {
                boolean damaged = choice.happens(share) && chosen.add(index);
                (damaged ? lost : intact).add(new LogPosition(index, log.term(index)));
            }
            host.damageRecords(record -> record.isEntry() && chosen.contains(record.index()));
        }
        lost.removeAll(intact);
        lost.removeIf(entry -> !entry.equals(cluster.committedEntry(entry.index())));
        if (choice.happens(0.3)) {
            ScriptedHost late = cluster.anyHost(choice);
            cluster.after(late, 1).start();
            cluster.after(late, 2).start();
            cluster.runFor(1_000);
        }
        cluster.startAll();
        if (!lost.isEmpty()) {
            cluster.requireStopsNaming(lost);
            return Ending.UNAVAILABLE;
        }
        return cluster.requireRecovered();
    }

    /** Writes in several terms, each time without one member, and stops all members. */
    private static void diverge(ThreeMemberCluster cluster, Choice choice) {
        for (int rounds = 1 + choice.below(3); rounds > 0; rounds--) {
            cluster.startAll();
            cluster.write(1);
            if (choice.happens(0.4)) {
                cluster.stopLeaderWithUncommittedEntry();
            } else {
                cluster.anyHost(choice).stop();
            }
            cluster.write(1 + choice.below(2));
        }
        cluster.stopAll();
    }
}

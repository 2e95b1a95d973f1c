package io.jangada.simtools.load.consistency;

import io.jangada.database.consistency.StoreTrust;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.sim.internal.world.HealingGoal;
import io.jangada.simtools.load.ConsistencyCase;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * K4: once the faults and the clients have stopped, all members get the majority's store and lose
 * their alarms. Without a majority, each member that a voter contradicts has the alarm.
 */
final class ConsistencyGoal implements HealingGoal {
    private final ConsistencyLoad load;
    private boolean hasMajority;

    ConsistencyGoal(ConsistencyLoad load) {
        this.load = load;
    }

    @Override
    public String invariant() {
        return "K4";
    }

    @Override
    public @Nullable String missing(List<ServerId> participants) {
        long lastCommand = load.injector.lastCommandIndex();
        Members configuration = null;
        StoreCensus census = new StoreCensus();
        Map<ServerId, StoreCensus.Group> groups = new TreeMap<>();
        for (ServerId id : participants) {
            DivergingReplica replica = load.running.get(id);
            if (replica == null || replica.appliedIndex() < lastCommand) {
                return id + " has applied every command";
            }
            if (replica.host().pinsCheckBefore(lastCommand)) {
                return id + " has closed the snapshots of its checks";
            }
            if (replica.host().isLeader()) {
                configuration = replica.host().members();
            }
            StoreCensus.Group group = census.add(id, StoreContents.of(replica.database));
            if (!replica.host().isExcusedFromRebuild()) {
                groups.put(id, group);
            }
        }
        if (configuration == null) {
            return "a member leads";
        }
        hasMajority = census.majority(configuration) != null;
        for (Map.Entry<ServerId, StoreCensus.Group> entry : groups.entrySet()) {
            ConsistencyHost host = Objects.requireNonNull(load.running.get(entry.getKey())).host();
            if (hasMajority && !entry.getValue().isMajority(configuration)) {
                return "%s has the majority's store; it is %s, and the groups with equal stores are %s"
                        .formatted(host.id(), host.checker().trust(), census);
            }
            if (hasMajority && !isClear(host, groups.keySet())) {
                return "%s knows of no alarm; it is %s, with the alarms %s"
                        .formatted(host.id(), host.checker().trust(), host.checker().alarms());
            }
            if (!hasMajority
                    && census.isContradicted(host.id(), entry.getValue(), configuration)
                    && !hasAlarm(host)) {
                return "%s has the alarm; the groups with equal stores are %s"
                        .formatted(host.id(), census);
            }
        }
        return null;
    }

    private static boolean isClear(ConsistencyHost host, Set<ServerId> judged) {
        return host.checker().trust() == StoreTrust.TRUSTED
                && !host.hasSavedAlarm()
                && Collections.disjoint(host.checker().alarms(), judged);
    }

    private static boolean hasAlarm(ConsistencyHost host) {
        return host.checker().trust() == StoreTrust.DISPUTED
                && host.hasSavedAlarm()
                && host.checker().alarms().contains(host.id());
    }

    @Override
    public void onReached() {
        load.reporter.count(
                hasMajority
                        ? ConsistencyCase.ENDED_IN_AGREEMENT
                        : ConsistencyCase.ENDED_WITHOUT_MAJORITY);
        load.end();
    }
}

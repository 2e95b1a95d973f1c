package io.jangada.sim.internal.cluster;

import io.jangada.node.storage.ScrubPolicy;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.HostCase;

import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * The last phase of hosted groups. It has no clients, because a request would hide a lost wake-up.
 * The groups must fall silent (HS1), leave the shared logs empty (HS3), replace the leaders of a
 * host that fails, and take that host back (HS2).
 */
final class IdlePhase {
    private static final int SILENT_ELECTION_TIMEOUTS = 10;
    private static final int LOG_POLLS_MAX = 10;
    private static final long LOG_POLL_NANOS = 3_000_000_000L;

    private final List<SimWorld<?>> groups;
    private final List<SharedMachine> machines;
    private final SimWorld<?> first;

    IdlePhase(List<SimWorld<?>> groups, List<SharedMachine> machines) {
        this.groups = groups;
        this.machines = machines;
        this.first = groups.getFirst();
    }

    void run() {
        if (!groups.stream().allMatch(IdlePhase::awaitConvergence)) {
            return;
        }
        groups.forEach(this::deleteRemovedReplicas);
        if (awaitSilence()
                && failHost()
                && groups.stream().allMatch(IdlePhase::awaitConvergence)
                && awaitSilence()) {
            first.count(HostCase.ALL_GROUPS_SILENT.label());
            awaitEmptyLogs();
        }
    }

    static boolean awaitConvergence(SimWorld<?> group) {
        return await(
                group,
                "HS2",
                "the members converge under one leader without a request",
                group.healing::haveConverged);
    }

    private void deleteRemovedReplicas(SimWorld<?> group) {
        List<ServerId> members = group.healing.members();
        for (SimHost<?> host : group.hosts()) {
            if (host.isUp() && !members.contains(host.id)) {
                machines.get(host.number).delete(host);
            }
        }
    }

    private boolean awaitSilence() {
        return groups.stream().allMatch(IdlePhase::awaitSilence);
    }

    private void awaitEmptyLogs() {
        for (int poll = 0; poll < LOG_POLLS_MAX; poll++) {
            if (!first.runUntil(first.now() + LOG_POLL_NANOS)
                    || machines.stream().allMatch(SharedMachine::isLogEmpty)) {
                return;
            }
        }
        first.report("HS3", "a shared log has grown or keeps writes, although its groups are idle");
    }

    private static boolean awaitSilence(SimWorld<?> group) {
        // Each pass reports the damage in compacted entries again, and that wakes the group.
        group.hosts().stream()
                .map(SimHost::member)
                .filter(Objects::nonNull)
                .forEach(member -> member.setScrubPolicy(ScrubPolicy.OFF));
        HostLinks links = group.find(HostLinks.class).orElseThrow();
        return await(
                group,
                "HS1",
                "the idle group is silent",
                () -> links.silentNanos() >= SILENT_ELECTION_TIMEOUTS * group.electionTimeout());
    }

    /** Cuts the power or the links of a leader's host until its groups have other leaders. */
    private boolean failHost() {
        Choice choice = first.choice("idle failure");
        SimWorld<?> led = groups.get(choice.below(groups.size()));
        if (!awaitConvergence(led)) {
            return false;
        }
        SimHost<?> victim = led.leadingHosts().getFirst();
        SharedMachine machine = machines.get(victim.number);
        List<SimWorld<?>> surviving =
                groups.stream().filter(group -> canSpare(group, victim.id)).toList();
        first.trace("! the idle host of", victim.id, "fails");
        if (choice.happens(0.5)) {
            machine.powerCut();
        } else {
            groups.forEach(group -> isolate(group, victim));
        }
        for (SimWorld<?> group : surviving) {
            if (!await(
                    group,
                    "HS2",
                    "another member than " + victim.id + " leads without a request",
                    () -> group.peers(victim).stream().anyMatch(SimHost::isLeader))) {
                return false;
            }
        }
        if (surviving.contains(led)) {
            first.count(HostCase.FAILOVER_WITHOUT_REQUEST.label());
        }
        groups.forEach(group -> group.network().heal());
        machine.startReplicas();
        return true;
    }

    private static void isolate(SimWorld<?> group, SimHost<?> victim) {
        for (SimHost<?> peer : group.peers(victim)) {
            group.network().cut(victim.number, peer.number, Long.MAX_VALUE);
            group.network().cut(peer.number, victim.number, Long.MAX_VALUE);
        }
    }

    private static boolean canSpare(SimWorld<?> group, ServerId victim) {
        return group.leadingHosts().stream()
                .map(leader -> group.oracle().members(leader.id).voters())
                .allMatch(voters ->
                        voters.stream()
                                        .filter(id -> !id.equals(victim) && group.host(id).isUp())
                                        .count()
                                > voters.size() / 2);
    }

    private static boolean await(
            SimWorld<?> group, String rule, String what, BooleanSupplier holds) {
        return group.healing.awaitNothingMissing(rule, () -> holds.getAsBoolean() ? null : what);
    }
}

package io.jangada.sim.world;

import io.jangada.node.Member;
import io.jangada.node.VersionHandshake;
import io.jangada.node.VersionSupport;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * An operator who upgrades the hosts one by one during the fault phase, and the handshake in which
 * they advertise their versions. {@link ClusterVersionCheck} judges the outcome.
 *
 * <p>All hosts start with the old release. Some get the new one with a hold first, and some go back
 * to the old one. In half of the runs, an upgraded host stops in order to go back just before the
 * last host is upgraded, so that the leader has a stale advertisement. Finally one host is started
 * with the old release although the version has risen, and must stop.
 */
final class RollingUpgrade {
    /** The share of the fault phase within which the operator's steps are spread. */
    private static final double UPGRADE_SHARE = 0.6;

    private static final double TOO_LATE_SHARE = 0.85;

    /** Stops {@code host}, and starts it with {@code release} after {@code downNanos}. */
    private record Step(SimHost<?> host, Release release, long downNanos, boolean overlapsNext) {}

    private final World<?> world;
    private final Choice choice;
    private final ClusterVersionCheck check;
    private final Release[] installed;
    private final Release[] running;

    /** Whether the current process of one host has had its hello accepted by that of another. */
    private final boolean[][] connected;

    RollingUpgrade(World<?> world, Choice choice, ClusterVersionCheck check) {
        this.world = world;
        this.choice = choice;
        this.check = check;
        int hosts = world.hosts().size();
        this.installed = new Release[hosts];
        Arrays.fill(installed, Release.OLD);
        this.running = installed.clone();
        this.connected = new boolean[hosts][hosts];
    }

    ClusterVersionCheck check() {
        return check;
    }

    /** Schedules the operator's steps. */
    void begin() {
        List<Step> steps = plan();
        long length = world.setup().troubled();
        long interval = (long) (UPGRADE_SHARE * length) / (steps.size() + 1);
        long at = interval;
        for (Step step : steps) {
            world.eventQueue().at(at, () -> execute(step));
            at += step.overlapsNext() ? choice.between(1, 6 * electionTimeout()) : interval;
        }
        SimHost<?> late = world.hosts().get(choice.below(installed.length));
        world.eventQueue().at((long) (TOO_LATE_SHARE * length), () -> goBackTooLate(late));
    }

    private List<Step> plan() {
        List<SimHost<?>> waiting = new ArrayList<>(world.hosts());
        ArrayDeque<SimHost<?>> upgraded = new ArrayDeque<>();
        List<Step> steps = new ArrayList<>();
        while (!waiting.isEmpty()) {
            SimHost<?> host = waiting.remove(choice.below(waiting.size()));
            boolean last = waiting.isEmpty();
            if (choice.happens(0.4)) {
                steps.add(restart(host, last || choice.happens(0.5) ? Release.HELD : Release.NEW));
                if (choice.happens(0.6)) {
                    steps.add(restart(host, Release.OLD));
                }
            }
            if (last && !upgraded.isEmpty() && choice.happens(0.5)) {
                steps.add(new Step(upgraded.getFirst(), Release.OLD, 10 * electionTimeout(), true));
                steps.add(restart(host, Release.NEW));
                steps.add(restart(upgraded.getFirst(), Release.NEW));
            } else {
                steps.add(restart(host, Release.NEW));
            }
            upgraded.add(host);
        }
        return steps;
    }

    private Step restart(SimHost<?> host, Release release) {
        return new Step(host, release, choice.between(1, electionTimeout()), false);
    }

    private long electionTimeout() {
        return world.setup().core().electionTimeoutMin();
    }

    private void execute(Step step) {
        if (step.release() != Release.NEW && check.isRaiseProposed()) {
            return;
        }
        if (step.release() == Release.OLD) {
            world.coverage().count("member went back to the old release");
        }
        install(step);
    }

    private void goBackTooLate(SimHost<?> host) {
        if (check.isRaiseProposed()) {
            install(restart(host, Release.OLD));
        }
    }

    private void install(Step step) {
        world.trace("!", step.host().id, "gets release", step.release());
        installed[step.host().number] = step.release();
        step.host().crash();
        world.eventQueue().after(step.downNanos(), step.host()::start);
    }

    /** Returns the versions of a host's new process. */
    VersionSupport onStart(SimHost<?> host) {
        running[host.number] = installed[host.number];
        for (int other = 0; other < connected.length; other++) {
            connected[host.number][other] = false;
            connected[other][host.number] = false;
        }
        check.onStart(host, running[host.number]);
        return running[host.number].support();
    }

    /**
     * Returns whether a member had the right to stop itself for this reason: it is too old for a
     * version that a leader has proposed. The operator then gives it the new release.
     */
    boolean acceptStop(SimHost<?> host, String reason) {
        boolean tooOld =
                running[host.number] == Release.OLD
                        && check.isRaiseProposed()
                        && reason.contains("too old");
        if (tooOld) {
            world.coverage().count("old release stopped at the raised version");
            installed[host.number] = Release.NEW;
        }
        return tooOld;
    }

    /** Sends the hello of {@code from} if that is due, and returns whether a frame may follow. */
    boolean connect(SimHost<?> from, ServerId to) {
        SimHost<?> host = world.hosts().get((int) to.value() - 1);
        Member<?> caller = from.member();
        Member<?> callee = host.member();
        if (connected[from.number][host.number]) {
            return true;
        }
        if (caller == null || callee == null || !world.network().isOpen(from.number, host.number)) {
            return false;
        }
        VersionSupport support = caller.receiver().versionSupport();
        int applied = caller.clusterVersion();
        if (VersionHandshake.check(to, callee.receiver(), from.id, support, applied) != null) {
            world.coverage().count("hello refused for its version");
            return false;
        }
        check.onHelloAccepted(from, host);
        callee.receiver().advertised(from.id, support);
        connected[from.number][host.number] = true;
        return true;
    }
}

package io.jangada.sim.internal.cluster;

import io.jangada.node.Frame;
import io.jangada.node.internal.member.Member;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.world.HostCase;

/**
 * One group's connections between hosts, with the promise on which quiescence rests: a connection
 * that loses a frame, or is silent for an election timeout, fails, and both members learn of it.
 */
final class HostLinks implements Extension {
    private final SimWorld<?> world;
    private final Choice choice;

    /** By the numbers of two hosts, in either order. */
    private final boolean[][] connected;

    private final long[][] heardAt;
    private long lastFrameAt;

    HostLinks(SimWorld<?> world) {
        this.world = world;
        this.choice = world.choice("host links");
        int hosts = world.hosts().size();
        this.connected = new boolean[hosts][hosts];
        this.heardAt = new long[hosts][hosts];
    }

    @Override
    public void begin() {
        ping();
    }

    private void ping() {
        for (SimHost<?> from : world.hosts()) {
            for (SimHost<?> to : world.hosts()) {
                if (!connected[from.number][to.number]
                        || (!from.isPaused() && world.network().isOpen(from.number, to.number))) {
                    heardAt[from.number][to.number] = world.now();
                } else if (world.now() - heardAt[from.number][to.number]
                        >= world.electionTimeout()) {
                    world.count(HostCase.SILENT_LINK_FAILED.label());
                    fail(from, to);
                }
            }
        }
        world.after(world.heartbeat(), this::ping);
    }

    @Override
    public void onConnected(SimHost<?> from, SimHost<?> to) {
        setConnected(from, to, true);
        Member<?> caller = from.member();
        Member<?> callee = to.member();
        if (caller != null && callee != null) {
            callee.receiver().advertised(from.id, caller.receiver().versionSupport());
        }
    }

    private void setConnected(SimHost<?> one, SimHost<?> other, boolean value) {
        connected[one.number][other.number] = value;
        connected[other.number][one.number] = value;
    }

    @Override
    public void onDropped(SimHost<?> from, SimHost<?> to) {
        fail(from, to);
    }

    @Override
    public void onCrash(SimHost<?> host) {
        if (isSilent()) {
            world.count(HostCase.CRASH_IN_QUIET_GROUP.label());
        }
        world.peers(host).forEach(peer -> fail(host, peer));
    }

    private void fail(SimHost<?> one, SimHost<?> other) {
        if (connected[one.number][other.number]) {
            setConnected(one, other, false);
            world.handshakes().disconnect(one, other);
            world.network().dropInFlight(one, other);
            reportLost(one, other);
            reportLost(other, one);
        }
    }

    /** A host sees the connection close, or notices its silence. */
    private void reportLost(SimHost<?> observer, SimHost<?> peer) {
        long delayMax =
                choice.happens(0.5) ? world.setup().pace().netMax() : world.electionTimeout();
        observer.after(
                choice.between(1, delayMax),
                () -> {
                    world.trace(observer.id, "loses", peer.id);
                    observer.connectionLost(peer.id);
                });
    }

    @Override
    public boolean onSend(SimHost<?> from, SimHost<?> to, Frame frame) {
        lastFrameAt = world.now();
        return true;
    }

    /** Whether the group has sent nothing for longer than any election timer runs. */
    boolean isSilent() {
        return silentNanos() > 2 * world.electionTimeout();
    }

    long silentNanos() {
        return world.now() - lastFrameAt;
    }

    /** A host that stayed down for one group would do so for all. */
    @Override
    public boolean needsAllHosts() {
        return true;
    }
}

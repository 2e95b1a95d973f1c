package io.jangada.sim.internal.cluster;

import io.jangada.node.Member;
import io.jangada.raft.ServerId;
import io.jangada.sim.world.HostProcess;

import java.util.List;
import java.util.Objects;

/** One start of a member on a host. */
record SimProcess<R>(SimWorld<R> world, SimHost<R> host, Member<R> member)
        implements HostProcess<R> {
    @Override
    public ServerId id() {
        return host.id;
    }

    @Override
    public long clockNanos() {
        return host.clock.read(world.eventQueue().now());
    }

    @Override
    public void after(long nanos, Runnable work) {
        if (member.equals(host.member())) {
            host.after(nanos, () -> runUnlessPaused(work));
        }
    }

    private void runUnlessPaused(Runnable work) {
        if (host.isPaused()) {
            after(host.pausedUntil() - world.eventQueue().now() + 1, work);
            return;
        }
        try {
            work.run();
        } catch (RuntimeException thrown) {
            world.oracle().report("I23", host.id + " threw " + thrown);
        }
    }

    @Override
    public List<String> files() {
        return host.disk.files();
    }

    @Override
    public void restartWithoutState() {
        Objects.requireNonNull(host.durable).loseState();
    }

    @Override
    public void trace(Object event) {
        world.trace(host.id, event);
    }
}

package io.jangada.sim.internal.cluster;

import io.jangada.node.internal.member.Member;
import io.jangada.raft.ServerId;

import java.util.List;
import java.util.Objects;

/**
 * One process of a host, for product code that runs on a thread of its own beside the member.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public record HostProcess<R>(SimWorld<R> world, SimHost<R> host, Member<R> member) {
    public ServerId id() {
        return host.id;
    }

    /** Reads the host's own clock, which may drift and jump. */
    public long clockNanos() {
        return host.clock.read(world.now());
    }

    /** Runs {@code work} later, but not during a pause, and not after the process has ended. */
    public void after(long nanos, Runnable work) {
        if (member.equals(host.member())) {
            host.after(nanos, () -> runUnlessPaused(work));
        }
    }

    private void runUnlessPaused(Runnable work) {
        if (host.isPaused()) {
            after(host.pausedUntil() - world.now() + 1, work);
            return;
        }
        try {
            work.run();
        } catch (RuntimeException thrown) {
            world.report("I23", host.id + " threw " + thrown);
        }
    }

    /** The names of the files in the member's directory. */
    public List<String> files() {
        return host.disk.files();
    }

    /** Ends this process and discards the machine's state. The next one keeps the log and vote. */
    public void restartWithoutState() {
        Objects.requireNonNull(host.durable).loseState();
    }

    /** Writes a line to the run's trace. */
    public void trace(Object event) {
        world.trace(host.id, event);
    }
}

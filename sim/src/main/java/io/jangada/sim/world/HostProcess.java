package io.jangada.sim.world;

import io.jangada.node.Member;
import io.jangada.raft.ServerId;

import java.util.List;

/**
 * One process of a host, for product code that runs on a thread of its own beside the member.
 *
 * <p>Internal to Jangada: not part of the simulator's API for embedders.
 */
public final class HostProcess<R> {
    private final World<R> world;
    private final SimHost<R> host;
    private final DurableHost<R> durable;
    private final Member<R> member;

    HostProcess(World<R> world, SimHost<R> host, DurableHost<R> durable, Member<R> member) {
        this.world = world;
        this.host = host;
        this.durable = durable;
        this.member = member;
    }

    public ServerId id() {
        return host.id;
    }

    public Member<R> member() {
        return member;
    }

    /** Reads the host's own clock, which may drift and jump. */
    public long clockNanos() {
        return host.clock.read(world.eventQueue().now());
    }

    /** Runs {@code work} later, but not during a pause, and not after the process has ended. */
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

    /** The names of the files in the member's directory. */
    public List<String> files() {
        return host.disk.files();
    }

    /** Ends this process and discards the machine's state. The next one keeps the log and vote. */
    public void restartWithoutState() {
        durable.loseState();
    }

    /** Writes a line to the run's trace. */
    public void trace(Object event) {
        world.trace(host.id, event);
    }
}

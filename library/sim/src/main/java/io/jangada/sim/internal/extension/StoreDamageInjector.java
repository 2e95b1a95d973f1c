package io.jangada.sim.internal.extension;

import io.jangada.node.Frame;
import io.jangada.node.internal.member.Member;
import io.jangada.node.internal.wire.PeerCodec;
import io.jangada.node.internal.wire.PeerMessage;
import io.jangada.node.internal.wire.RepairMessage;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Input;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.CoreStep;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.cluster.StoreDamage;
import io.jangada.sim.internal.world.HealingGoal;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Damages the stores of any members, and checks that they keep serving (J1), take turns (J2) and
 * are repaired (J3). On a minority the damage stays until a restore, and commands may need it. On
 * the others it ends with the faults, as if a compaction had discarded it. In some runs patches can
 * repair it, and then it stays on all members.
 */
public final class StoreDamageInjector implements Extension, HealingGoal {
    private static final long INTERVAL_MAX_NANOS = 10_000_000_000L;

    /** A turn that a member has granted, at a time on its own clock. */
    private record Grant(ServerId to, long atNanos) {}

    private final SimWorld<?> world;
    private final Choice choice;
    private final TreeMap<ServerId, Grant> lastGrants = new TreeMap<>();

    /** The processes that were offered a snapshot, or whose damage a command may have needed. */
    private final TreeSet<ServerId> mayStopServing = new TreeSet<>();

    public StoreDamageInjector(SimWorld<?> world) {
        this.world = world;
        this.choice = world.choice("store damage");
    }

    private static StoreDamage of(SimHost<?> host) {
        return Objects.requireNonNull(host.durable).damage();
    }

    @Override
    public void begin() {
        world.addHealingGoal(this);
        world.repeatDuringFaults(choice, INTERVAL_MAX_NANOS, this::damageSomeHosts);
        if (world.choice("store patches").happens(0.3)
                && !world.setup().changes()
                && world.hosts().size() > 1) {
            world.hosts().forEach(host -> of(host).allowPatches());
            return;
        }
        world.at(
                world.setup().troubled(),
                () ->
                        world.hosts().stream()
                                .filter(host -> !isExpendable(host))
                                .forEach(host -> of(host).clear()));
    }

    /** Whether the cluster can do without this host's store, whatever the other faults do. */
    private boolean isExpendable(SimHost<?> host) {
        return !world.setup().changes() && host.number < (world.hosts().size() - 1) / 2;
    }

    private void damageSomeHosts() {
        world.hosts().stream().filter(host -> choice.happens(0.5)).forEach(this::damage);
    }

    private void damage(SimHost<?> host) {
        if (of(host).isPresent()
                || Objects.requireNonNull(host.durable).check().durablePosition().index() == 0) {
            return;
        }
        boolean needed = isExpendable(host) && choice.happens(0.5);
        world.trace(
                "!",
                host.id,
                needed ? "has damage that a command needs" : "has damage in its store");
        of(host).inflict(
                        needed
                                ? world.oracle().committed() + choice.between(1, 20)
                                : Long.MAX_VALUE);
    }

    @Override
    public boolean onArrival(SimHost<?> from, SimHost<?> to, Frame frame) {
        if (PeerCodec.decode(frame) instanceof PeerMessage.Repair repair
                && repair.message() instanceof RepairMessage.SnapshotResponse response
                && response.offer() != null) {
            mayStopServing.add(to.id);
        }
        return true;
    }

    @Override
    public void onStep(SimHost<?> host, CoreStep step) {
        if (step.input() instanceof Input.SnapshotReceived || of(host).isNeeded()) {
            mayStopServing.add(host.id);
        }
    }

    @Override
    public void onAgentRun(SimHost<?> host) {
        Member<?> member = host.member();
        if (member != null
                && of(host).isPresent()
                && !mayStopServing.contains(host.id)
                && member.readiness().reason().contains("replacing its damaged store")) {
            world.report("J1", host.id + " stopped serving, but no peer has offered it a snapshot");
        }
    }

    @Override
    public boolean onSend(SimHost<?> from, SimHost<?> to, Frame frame) {
        if (PeerCodec.decode(frame) instanceof PeerMessage.Repair repair
                && repair.message() instanceof RepairMessage.TurnResponse response
                && response.granted()) {
            long now = from.clock.read(world.now());
            Grant last = lastGrants.put(from.id, new Grant(to.id, now));
            if (last != null
                    && !last.to.equals(to.id)
                    && now - last.atNanos < world.electionTimeout()) {
                world.report(
                        "J2",
                        "%s gave %s a turn during that of %s".formatted(from.id, to.id, last.to));
            }
        }
        return true;
    }

    @Override
    public void onCrash(SimHost<?> host) {
        mayStopServing.remove(host.id);
        lastGrants.remove(host.id);
    }

    /** The host that would stay down may have the only intact store that is current. */
    @Override
    public boolean needsAllHosts() {
        return true;
    }

    @Override
    public String invariant() {
        return "J3";
    }

    @Override
    public @Nullable String missing(List<ServerId> participants) {
        return world.hosts().stream()
                .filter(host -> participants.contains(host.id) && of(host).isPresent())
                .map(host -> host.id + " has replaced its damaged store")
                .findFirst()
                .orElse(null);
    }
}

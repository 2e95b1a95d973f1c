package io.jangada.sim.internal.cluster;

import io.jangada.node.Frame;
import io.jangada.node.Member;
import io.jangada.node.boot.BootClaim;
import io.jangada.node.boot.BootGuard;
import io.jangada.node.boot.FoundingGuard;
import io.jangada.node.boot.ReadmissionPlan;
import io.jangada.node.boot.Readmissions;
import io.jangada.node.boot.Ruling;
import io.jangada.node.storage.Disk;
import io.jangada.node.storage.Identity;
import io.jangada.raft.Members;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.disk.SimDisk;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * The connections between the hosts, as the product's {@link BootGuard} allows them. Frames pass
 * only after an accepted hello. Connections stay half-open after a crash. A process of the old
 * release has no guard, so its hellos pass in both directions. Checks B2.
 */
public final class BootHandshakes implements Extension {
    private static final double ANSWERS_LOST = 0.1;
    private static final double WRITES_INTERRUPTED = 0.05;
    private static final int WRITE_OPERATIONS = 5;
    private static final int FOUNDER_WAIT_ELECTION_TIMEOUTS = 3;

    /** The state of the connection from one host to another. */
    private static final class Link {
        /** The callee's side, which can outlive the caller's process. */
        BootGuard.@Nullable Connection inbound;

        /** Whether the caller's current process knows that it was accepted. */
        boolean open;

        /** The last claim that the callee accepted, in any of its processes. */
        @Nullable BootClaim accepted;
    }

    private record Boot(BootGuard guard, Identity identity) {}

    private final SimWorld<?> world;
    private final Choice choice;
    private final Link[][] links;
    private final TreeMap<Integer, Boot> boots = new TreeMap<>();

    private IntPredicate mayBeRefused = number -> false;
    private boolean faulty;

    public BootHandshakes(SimWorld<?> world) {
        this.world = world;
        this.choice = world.choice("rollbacks");
        int hosts = world.hosts().size();
        this.links = new Link[hosts][hosts];
        for (Link[] row : links) {
            Arrays.setAll(row, to -> new Link());
        }
    }

    /** Exempts the hosts whose numbers match from B2, because they run on replaced disks. */
    public void allowRefusalOf(IntPredicate replaced) {
        mayBeRefused = mayBeRefused.or(replaced);
    }

    /**
     * Loses answers, repeats hellos on open connections, and cuts the power while a guard writes.
     * Returns the stream that these faults are drawn from.
     */
    public Choice injectFaults() {
        faulty = true;
        return choice;
    }

    private boolean happens(double fault) {
        return faulty && choice.happens(fault);
    }

    @Override
    public void begin() {
        round();
    }

    /** Boots a disk without faults that no host runs on. */
    public BootGuard bootSpare(SimDisk disk, Identity identity) {
        try {
            return open(disk, identity);
        } catch (IOException failure) {
            throw new UncheckedIOException("a disk without faults failed", failure);
        }
    }

    /** Boots a spare disk as another incarnation of the member on {@code host}. */
    public BootGuard bootInPlaceOf(SimHost<?> host, SimDisk disk, long incarnation) {
        Identity own = identity(host);
        return bootSpare(
                disk,
                Identity.expected(own.clusterId(), host.id, incarnation, own.initialCluster()));
    }

    private BootGuard open(Disk disk, Identity identity) throws IOException {
        return BootGuard.open(disk, identity, choice::bits, world::now);
    }

    @Override
    public void onBoot(SimHost<?> host, Identity identity) throws IOException {
        host.bootGuard = host.release == Release.OLD ? null : open(host.memberDisk(), identity);
        if (host.bootGuard != null) {
            boots.put(host.number, new Boot(host.bootGuard, identity));
        }
    }

    @Override
    public void onStarted(SimHost<?> host, Member<?> member) {
        if (host.bootGuard != null && world.shipped) {
            host.bootGuard.founding().begin(member.members().all(), founderWaitNanos());
        }
    }

    /** How long a founder keeps trying another founder that it cannot reach. */
    public long founderWaitNanos() {
        return FOUNDER_WAIT_ELECTION_TIMEOUTS * world.electionTimeout();
    }

    /** Passes an event to the host's founding guard, which may write. */
    private void tellFounding(SimHost<?> host, Consumer<FoundingGuard> event) {
        BootGuard guard = host.bootGuard;
        if (guard != null && host.isUp() && world.shipped) {
            survivesWrite(host, () -> event.accept(guard.founding()));
        }
    }

    /** The guard of the host's latest process. */
    public BootGuard guard(SimHost<?> host) {
        return latestBoot(host).guard();
    }

    /** Proposes the re-admission of {@code host} at {@code peer}; false if that cannot plan one. */
    public boolean requestReadmission(SimHost<?> host, SimHost<?> peer) {
        Member<?> member = peer.member();
        if (member == null
                || !(guard(peer).planReadmission(host.id)
                        instanceof ReadmissionPlan.Ready(var readmission))) {
            return false;
        }
        Members current = member.members();
        Members next = Readmissions.with(current, host.id, readmission);
        if (!next.equals(current)) {
            var unused = member.changeMembers(current, next);
        }
        return true;
    }

    public Identity identity(SimHost<?> host) {
        return latestBoot(host).identity();
    }

    private Boot latestBoot(SimHost<?> host) {
        return Objects.requireNonNull(boots.get(host.number), "the host has never started");
    }

    /** The last claim of {@code from} that {@code by} has accepted. */
    public @Nullable BootClaim accepted(SimHost<?> from, SimHost<?> by) {
        return links[from.number][by.number].accepted;
    }

    /** Whether the current process of {@code from} is connected to that of {@code to}. */
    public boolean isOpen(SimHost<?> from, SimHost<?> to) {
        return links[from.number][to.number].open;
    }

    @Override
    public boolean onSend(SimHost<?> from, SimHost<?> to, Frame frame) {
        return isOpen(from, to);
    }

    @Override
    public boolean onArrival(SimHost<?> from, SimHost<?> to, Frame frame) {
        Link link = links[from.number][to.number];
        BootGuard.Connection inbound = link.inbound;
        if (inbound != null && inbound.isFenced()) {
            close(link);
            return false;
        }
        if (inbound != null
                && world.shipped
                && inbound.isFirstSharedEntry(frame.message())
                && !survivesWrite(to, inbound::recordPartner)) {
            return false;
        }
        return inbound == null ? link.open : inbound.isMutual();
    }

    /** Closes the connections in both directions. */
    void disconnect(SimHost<?> one, SimHost<?> other) {
        close(links[one.number][other.number]);
        close(links[other.number][one.number]);
    }

    private static void close(Link link) {
        if (link.inbound != null) {
            link.inbound.close();
        }
        link.inbound = null;
        link.open = false;
    }

    @Override
    public void onCrash(SimHost<?> host) {
        for (SimHost<?> peer : world.hosts()) {
            close(links[peer.number][host.number]);
            Link outbound = links[host.number][peer.number];
            outbound.open = false;
            closeAfterKeepAlive(outbound);
        }
    }

    private void closeAfterKeepAlive(Link link) {
        BootGuard.Connection halfOpen = link.inbound;
        world.after(
                choice.spread(1, world.electionTimeout()),
                () -> {
                    if (halfOpen != null && halfOpen.equals(link.inbound)) {
                        close(link);
                    }
                });
    }

    /** Lets each member send a hello to each peer, and schedules the next round. */
    private void round() {
        for (SimHost<?> from : world.hosts()) {
            for (SimHost<?> to : world.hosts()) {
                boolean due = faulty || !isOpen(from, to);
                if (due && from.isUp() && !from.isPaused() && isReachable(from, to)) {
                    hello(from, to);
                } else if (from.bootGuard != null
                        && from.isUp()
                        && !from.isPaused()
                        && !isReachable(from, to)) {
                    from.bootGuard.founding().onUnreachable(to.id, 0);
                }
            }
        }
        world.after(world.heartbeat(), this::round);
    }

    /** Whether a hello from the machine of {@code from} would be answered. */
    public boolean isReachable(SimHost<?> from, SimHost<?> to) {
        return from.number != to.number
                && to.isUp()
                && !to.isPaused()
                && world.network().isOpen(from.number, to.number);
    }

    private void hello(SimHost<?> from, SimHost<?> to) {
        BootGuard caller = from.bootGuard;
        if (caller == null || to.bootGuard == null) {
            connect(from, to, null);
            return;
        }
        if (guard(to).hasOtherHistory(from.id, caller.partners())) {
            world.report(
                    "B2", "%s took the log of %s for another history".formatted(to.id, from.id));
        }
        BootClaim claim = caller.claim();
        Ruling ruling = write(to, () -> guard(to).judge(from.id, claim, 0, true));
        if (ruling == null) {
            return;
        }
        Link link = links[from.number][to.number];
        if (ruling instanceof Ruling.Accepted) {
            link.accepted = claim;
            if (!link.open && !happens(ANSWERS_LOST)) {
                connect(from, to, claim);
            }
            return;
        }
        if (ruling instanceof Ruling.Refused(var cause, var readmission, var byLeader)) {
            world.count("hello refused: " + cause);
            if (!mayBeRefused.test(from.number) && !from.corrupted) {
                world.report(
                        "B2",
                        "%s refused %s as %s, but it runs on its own disk"
                                .formatted(to.id, from.id, cause));
            }
        }
        if (!happens(ANSWERS_LOST)) {
            answer(from, to, ruling);
        }
    }

    private void connect(SimHost<?> from, SimHost<?> to, @Nullable BootClaim claim) {
        Link link = links[from.number][to.number];
        close(link);
        link.inbound = claim == null ? null : guard(to).connect(from.id, claim);
        link.open = true;
        if (from.bootGuard != null) {
            from.bootGuard.onAcceptedBy(to.id);
        }
        world.onConnected(from, to);
        tellFounding(from, founding -> founding.onAccepted(to.id));
    }

    private void answer(SimHost<?> from, SimHost<?> to, Ruling ruling) {
        BootGuard caller = guard(from);
        if (Boolean.TRUE.equals(write(from, () -> caller.onRuling(ruling)))) {
            world.trace(from.id, "takes from", to.id, ruling);
        }
        if (ruling instanceof Ruling.Refused refused
                && refused.cause() == Ruling.Cause.OTHER_INCARNATION) {
            tellFounding(from, founding -> founding.onKnownWithOtherDirectory(to.id));
        }
        Member<?> member = from.member();
        if (member != null
                && ruling instanceof Ruling.Refused refused
                && caller.mustStop(refused)) {
            member.receiver().incarnationRefused(to.id);
        }
    }

    private boolean survivesWrite(SimHost<?> host, Runnable call) {
        Supplier<Boolean> completes =
                () -> {
                    call.run();
                    return true;
                };
        return write(host, completes) != null;
    }

    /** Calls a guard that may write. Returns null if the write failed or the host went down. */
    private <T> @Nullable T write(SimHost<?> host, Supplier<T> call) {
        boolean interrupted = happens(WRITES_INTERRUPTED);
        host.diskFaults.beginRecovery(interrupted ? choice.below(WRITE_OPERATIONS) : -1);
        host.crashPoints.beginAgentRun();
        try {
            return call.get();
        } catch (UncheckedIOException ignored) {
            return null; // The member has to stop itself.
        } catch (DiskFaultModel.SimulatedCrash ignored) {
            world.count("write of the boots cut off");
            host.diskFaults.clearFaulted();
            host.crashAndRestart(choice.happens(0.5), world.heartbeat());
            return null;
        } finally {
            host.diskFaults.endRecovery();
        }
    }
}

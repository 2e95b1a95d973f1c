package io.jangada.sim.internal.extension;

import io.jangada.node.internal.member.Member;
import io.jangada.raft.Members;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.DurabilityCheck;
import io.jangada.sim.internal.cluster.DurableHost;
import io.jangada.sim.internal.cluster.Extension;
import io.jangada.sim.internal.cluster.SimHost;
import io.jangada.sim.internal.cluster.SimWorld;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * What happens to durable state machines besides the scene's faults: backups, requests for a
 * snapshot, and the loss of a machine's whole state.
 */
public final class StoreOperator<R> implements Extension {
    private static final long SECOND = 1_000_000_000L;
    private static final int VOTERS_TO_SURVIVE_LOSS = 3;

    private final SimWorld<R> world;
    private final Choice choice;
    private final List<DurableHost<R>> hosts = new ArrayList<>();

    /** A change to too few voters may reach a log at any time after its request. */
    private boolean shrinkRequested;

    public StoreOperator(SimWorld<R> world) {
        this.world = world;
        this.choice = world.choice("durable machines");
        world.hosts().forEach(host -> hosts.add(Objects.requireNonNull(host.durable)));
    }

    private DurableHost<R> of(SimHost<R> host) {
        return hosts.get(host.number);
    }

    @Override
    public void begin() {
        world.repeatDuringFaults(choice, 4 * SECOND, this::requestSnapshot);
        if (choice.happens(0.6) && hosts.stream().noneMatch(DurableHost::discardsOwnState)) {
            world.repeatDuringFaults(choice, 30 * SECOND, this::loseState);
        }
    }

    /** Prefers a member that has just started, because its machine may be ahead of it. */
    private void requestSnapshot() {
        SimHost<R> host =
                world.hosts().stream()
                        .filter(StoreOperator::isStarting)
                        .filter(each -> choice.happens(0.5))
                        .findFirst()
                        .orElse(world.hosts().get(choice.below(hosts.size())));
        Member<R> member = host.member();
        if (member == null) {
            return;
        }
        if (choice.happens(0.2)) {
            var _ = member.saveSnapshot();
        } else {
            DurabilityCheck check = of(host).check();
            check.onBackupRequested();
            var _ =
                    member.snapshot()
                            .thenAccept(check::onBackup)
                            .exceptionally(thrown -> {
                                world.report("I23", "reading a backup threw " + thrown);
                                return null;
                            });
        }
    }

    private static boolean isStarting(SimHost<?> host) {
        Member<?> member = host.member();
        return member != null && !member.hasCaughtUp();
    }

    private void loseState() {
        SimHost<R> host = world.hosts().get(choice.below(hosts.size()));
        if (!world.setup().changes()) {
            // The minority whose disks other faults may corrupt, so that a majority stays intact.
            int minority = (hosts.size() - 1) / 2;
            if (minority > 0) {
                hosts.get(host.number % minority).loseState();
            }
        } else if (!shrinkRequested
                && world.hosts().stream().allMatch(this::toleratesLoss)
                && world.hosts().stream().noneMatch(this::isDamaged)) {
            of(host).loseState();
        }
    }

    /** Any member's configuration may be the one that the next election uses. */
    private boolean toleratesLoss(SimHost<R> host) {
        Members members = world.oracle().members(host.id);
        return members.voters().isEmpty() || toleratesLoss(members);
    }

    private static boolean toleratesLoss(Members members) {
        return members.voters().size() >= VOTERS_TO_SURVIVE_LOSS
                && (!members.isJoint() || members.outgoing().size() >= VOTERS_TO_SURVIVE_LOSS);
    }

    /** A member that has lost its state does not vote, so the others must remain a majority. */
    @Override
    public boolean admitChange(Members next) {
        if (toleratesLoss(next)) {
            return true;
        }
        boolean admitted = hosts.stream().noneMatch(each -> each.check().isRebuilding());
        shrinkRequested |= admitted;
        return admitted;
    }

    private boolean isDamaged(SimHost<R> host) {
        return host.corrupted || of(host).check().isRebuilding();
    }
}

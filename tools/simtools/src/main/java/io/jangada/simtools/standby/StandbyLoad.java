package io.jangada.simtools.standby;

import io.jangada.database.Commands;
import io.jangada.kv.Key;
import io.jangada.kv.Put;
import io.jangada.kv.Refusal;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.auth.Caller;
import io.jangada.node.Outcome;
import io.jangada.raft.Bytes;
import io.jangada.sim.internal.cluster.HostProcess;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.Cluster;
import io.jangada.sim.world.World;
import io.jangada.standby.follow.PromotionMode;
import io.jangada.standby.source.SourceConnection;

import java.time.Instant;
import java.util.List;

/** A standby of the imitated etcd, with its clients and its operator. One object serves one run. */
public final class StandbyLoad extends SimCluster {
    private static final long FAULT_PHASE_NANOS = 40 * SECOND_NANOS;

    /** Each accident happens to one of this many consecutive seeds. */
    private static final int SEEDS_PER_ACCIDENT = 13;

    final SimSource source;
    final StandbyOracle oracle;
    boolean hasWritten;

    private StandbyLoad(long seed, Scene scene) {
        super(seed, scene.setup(), scene.troubles(), 3, "standby:2379");
        source = new SimSource(world);
        oracle = new StandbyOracle(this);
    }

    /** Returns the run of a standby and its source for this seed, not yet started. */
    public static World<Result> world(long seed) {
        var load = new StandbyLoad(seed, SceneGenerator.scene(Family.MIX, seed, FAULT_PHASE_NANOS));
        return load.simulation
                .withDurableMachines(load::storage)
                .withHealingGoal(new StandbyGoal(load));
    }

    @Override
    public SourceConnection connect(String endpoints, List<String> discovered) {
        return new EtcdModelConnection(this, source);
    }

    @Override
    public String configured() {
        return "source:2379";
    }

    @Override
    Result apply(StandbyMember member, long index, Bytes command) {
        return oracle.apply(member, index, command);
    }

    /** The hosts' clocks differ by days. */
    @Override
    Instant wallClock(HostProcess<?> process) {
        return Instant.ofEpochSecond(1_000_000, process.clockNanos());
    }

    @Override
    void count(String what) {
        world.count(what);
    }

    @Override
    public void start(Cluster<Result> cluster) {
        runClient();
        int place = Math.floorMod(world.seed(), SEEDS_PER_ACCIDENT);
        List<SimSource.Accident> accidents = List.of(SimSource.Accident.values());
        if (place < accidents.size()) {
            world.after(
                    choice.between(0, FAULT_PHASE_NANOS * 3 / 4),
                    () -> replaceSource(accidents.get(place)));
        }
        for (int left = choice.below(3); left > 0; left--) {
            world.after(
                    choice.between(FAULT_PHASE_NANOS / 2, FAULT_PHASE_NANOS), this::tryPromotion);
        }
    }

    private void replaceSource(SimSource.Accident accident) {
        if (isStopped() || oracle.isPromoted) {
            return;
        }
        if (oracle.hasCopy) {
            source.suffer(accident);
        } else {
            world.after(SECOND_NANOS, () -> replaceSource(accident));
        }
    }

    /** The source's writers never stop. */
    private void tryPromotion() {
        if (!isStopped()) {
            promote(choice.happens(0.15));
            if (choice.happens(0.5)) {
                world.after(choice.spread(50_000_000, 2 * SECOND_NANOS), this::cancelPromotion);
            }
        }
    }

    private void cancelPromotion() {
        leaders().stream()
                .filter(leader -> leader.machine.state().attempt().isActive())
                .forEach(this::cancel);
    }

    void promote(boolean force) {
        for (StandbyMember leader : leaders()) {
            oracle.onRequested(
                    promote(leader, force ? PromotionMode.FORCED : PromotionMode.PLANNED));
        }
    }

    private void runClient() {
        if (isStopped()) {
            return;
        }
        if (oracle.isClaimed) {
            write();
        }
        StandbyMember member = drawMember();
        if (member != null && member.machine.isStandby() && member.machine.state().hasCopy()) {
            read(member);
        }
        world.after(choice.between(0, SECOND_NANOS), this::runClient);
    }

    /** Passes the server's gate by. Until the promotion, the members must refuse this put. */
    void write() {
        Put put = Put.of(Key.of("own"), Value.of("value"));
        StandbyMember member = drawMember();
        if (member != null) {
            var _ =
                    member.propose(Commands.encode(Caller.MEMBER, put, Long.MAX_VALUE))
                            .thenAccept(this::onWritten);
        }
    }

    private void onWritten(Outcome<Result> outcome) {
        if (outcome instanceof Outcome.Applied<Result>(_, Result result)) {
            countAcknowledged();
            hasWritten |= !(result instanceof Refusal);
            require(!hasWritten || oracle.isPromoted, "SB1", "a standby has taken a client's put");
        }
    }

    private void read(StandbyMember member) {
        long acknowledged = source.original.store().revision();
        member.barrier()
                .await(failure -> {
                    count("read " + (failure == null ? "passed" : "failed at") + " the barrier");
                    long revision = member.machine.store().revision();
                    require(
                            failure != null || source.isReplaced() || revision >= acknowledged,
                            "SB3",
                            "a linearizable read sees revision %d, but the source had %d",
                            revision,
                            acknowledged);
                });
    }

    @Override
    public void stop() {
        super.stop();
        source.heal();
    }
}

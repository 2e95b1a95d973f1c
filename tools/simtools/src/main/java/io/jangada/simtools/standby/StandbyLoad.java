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
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.cluster.MachineStorage;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.ClientLoad;
import io.jangada.simtools.load.EngineStorage;
import io.jangada.standby.follow.PromotionMode;
import io.jangada.standby.source.Source;
import io.jangada.standby.source.SourceConnection;
import io.jangada.standby.source.StandbyException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The clients and the operator of a standby. One object serves one run. */
public final class StandbyLoad extends ClientLoad implements Source {
    private static final long FAULT_PHASE_NANOS = Duration.ofSeconds(40).toNanos();
    private static final int COMMAND_BYTES_MAX = 32 << 10;
    private static final long SECOND_NANOS = 1_000_000_000;

    /** Each accident happens to one of this many consecutive seeds. */
    private static final int SEEDS_PER_ACCIDENT = 13;

    /** The running processes. */
    final Map<ServerId, StandbyProcess> processes = new TreeMap<>();

    final Choice choice;
    final int pieceBytes;
    private final long faultPhaseNanos;
    private final SimSource.@Nullable Accident accident;
    private final Set<Long> countedIndexes = new HashSet<>();
    private @Nullable Cluster<Result> cluster;
    private @Nullable SimSource source;
    private @Nullable StandbyOracle oracle;

    boolean hasWritten;

    StandbyLoad(long seed, long faultPhaseNanos) {
        this.faultPhaseNanos = faultPhaseNanos;
        choice = KeyedRandom.of(seed, "standby", 0);
        pieceBytes = (int) choice.spread(64, 8 << 10);
        SimSource.Accident[] accidents = SimSource.Accident.values();
        int place = Math.floorMod(seed, SEEDS_PER_ACCIDENT);
        accident = place < accidents.length ? accidents[place] : null;
    }

    /** Returns the run of a standby and its source for this seed, not yet started. */
    public static World<Result> world(long seed) {
        StandbyLoad load = new StandbyLoad(seed, FAULT_PHASE_NANOS);
        return SceneGenerator.world(Family.MIX, seed, FAULT_PHASE_NANOS, load)
                .withCommandBytesMax(COMMAND_BYTES_MAX)
                .withDurableMachines(load::storage)
                .withHealingGoal(new StandbyGoal(load));
    }

    Cluster<Result> cluster() {
        return Objects.requireNonNull(cluster);
    }

    SimSource source() {
        return Objects.requireNonNull(source);
    }

    StandbyOracle oracle() {
        return Objects.requireNonNull(oracle);
    }

    boolean isStarted() {
        return oracle != null;
    }

    @Override
    public SourceConnection connect(String endpoints, List<String> members) {
        return new SimConnection(source());
    }

    @Override
    public String configured() {
        return "source:2379";
    }

    @Override
    public String normalize(String endpoints) {
        return endpoints;
    }

    MachineStorage<Result> storage(MachineStorage.Host host) {
        return EngineStorage.ofStandby(host, database -> new StandbyProcess(this, database));
    }

    @Override
    public void start(Cluster<Result> started) {
        cluster = started;
        source = new SimSource(started);
        oracle = new StandbyOracle(started, source);
        runClient();
        if (accident != null) {
            started.after(choice.between(0, faultPhaseNanos * 3 / 4), this::replaceSource);
        }
        for (int left = choice.below(3); left > 0; left--) {
            started.after(choice.between(faultPhaseNanos / 2, faultPhaseNanos), this::tryPromotion);
        }
    }

    private void replaceSource() {
        if (accident == null || isStopped() || oracle().isPromoted) {
            return;
        }
        if (oracle().hasCopy) {
            source().suffer(accident);
        } else {
            cluster().after(SECOND_NANOS, this::replaceSource);
        }
    }

    /** The source's writers never stop. */
    private void tryPromotion() {
        if (!isStopped()) {

            promote(choice.happens(0.15));
            if (choice.happens(0.5)) {
                cluster().after(choice.spread(50_000_000, 2 * SECOND_NANOS), this::cancelPromotion);
            }
        }
    }

    private void cancelPromotion() {
        for (StandbyProcess process : processes.values()) {
            if (process.leaderTerm() != 0 && process.machine.state().attempt().isActive()) {
                var _ =
                        process.follower()
                                .cancelPromotion()
                                .thenRun(() -> cluster().count("cancelled promotion"));
            }
        }
    }

    /** Asks each member that takes itself for the leader. */
    void promote(boolean force) {
        for (StandbyProcess process : processes.values()) {
            if (process.leaderTerm() != 0) {

                Runnable onRefused = force ? () -> {} : oracle().onPromotionPlanned();
                var _ =
                        process.follower()
                                .promote(force ? PromotionMode.FORCED : PromotionMode.PLANNED)
                                .whenComplete((done, thrown) -> {
                                    if (thrown != null
                                            && StandbyException.of(thrown).kind()
                                                    == StandbyException.Kind.REFUSED) {
                                        cluster().count("refused promotion");
                                        onRefused.run();
                                    }
                                });
            }
        }
    }

    private void runClient() {
        if (isStopped()) {
            return;
        }
        if (oracle().isClaimed) {
            write();
        }
        if (oracle().hasCopy && !processes.isEmpty()) {
            read(List.copyOf(processes.values()).get(choice.below(processes.size())));
        }
        cluster().after(choice.between(0, SECOND_NANOS), this::runClient);
    }

    /** Until the promotion, the members must refuse this put. */
    void write() {
        Bytes put =
                Commands.encode(
                        Caller.MEMBER, Put.of(Key.of("own"), Value.of("value")), Long.MAX_VALUE);
        cluster()
                .propose(
                        choice.below(cluster().members()),
                        put,
                        answer -> {
                            if (answer instanceof Answer.Got<Outcome.Applied<Result>> got) {
                                countAcknowledged();
                                hasWritten |= !(got.value().result() instanceof Refusal);
                                oracle().require(
                                                !hasWritten || oracle().isPromoted,
                                                "SB1",
                                                "a standby has taken a client's put",
                                                got.value());
                            }
                        });
    }

    private void read(StandbyProcess process) {
        if (!process.machine.isStandby() || !process.machine.state().hasCopy()) {
            return;
        }
        long acknowledgedRevision = source().original.store.revision();
        process.barrier()
                .await(failure -> {
                    cluster()
                            .count(
                                    failure == null
                                            ? "read passed the barrier"
                                            : "read failed at the barrier");
                    long revision = process.machine.store().revision();
                    oracle().require(
                                    failure != null
                                            || source().isReplaced()
                                            || revision >= acknowledgedRevision,
                                    "SB3",
                                    "a linearizable read sees an older revision than the source"
                                            + " had",
                                    revision,
                                    acknowledgedRevision);
                });
    }

    /** Counts what a command has done, however many members apply it. */
    void countOnce(long index, String what) {
        if (countedIndexes.add(index)) {
            cluster().count(what);
        }
    }

    @Override
    public long digest(Result result) {
        return result instanceof Refusal ? 1 : 0;
    }

    @Override
    public void stop() {
        super.stop();
        source().heal();
    }
}

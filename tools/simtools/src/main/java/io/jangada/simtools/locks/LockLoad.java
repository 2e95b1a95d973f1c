package io.jangada.simtools.locks;

import io.jangada.database.Commands;
import io.jangada.kv.Command;
import io.jangada.kv.Key;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.auth.Caller;
import io.jangada.kv.store.Store;
import io.jangada.node.Outcome;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.chance.KeyedRandom;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.internal.world.HealingGoal;
import io.jangada.sim.seed.Family;
import io.jangada.sim.world.Answer;
import io.jangada.sim.world.Cluster;
import io.jangada.sim.world.World;
import io.jangada.simtools.load.ClientLoad;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Clients that contend for one lock, and the checks LK1 and LK2. One object serves one run. */
public final class LockLoad extends ClientLoad implements HealingGoal {
    static final KeyRange QUEUE = KeyRange.prefix(Key.of("lock/"));

    private static final long FAULT_PHASE_NANOS = Duration.ofSeconds(20).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(3).toNanos();
    private static final long RETRY_NANOS = Duration.ofMillis(200).toNanos();
    private static final int CLIENTS = 3;

    final Choice choice;

    private final List<Contender> contenders = new ArrayList<>();
    private final List<LockProcess> processes = new ArrayList<>();
    private @Nullable Cluster<Result> cluster;
    private @Nullable Contender holder;
    private int activeClients;

    private LockLoad(long seed) {
        choice = KeyedRandom.of(seed, "locks", 0);
    }

    /** Returns the run of this seed, not yet started. */
    public static World<Result> world(long seed) {
        LockLoad load = new LockLoad(seed);
        return SceneGenerator.world(Family.MIX, seed, FAULT_PHASE_NANOS, load)
                .withHealingGoal(load);
    }

    Cluster<Result> cluster() {
        return Objects.requireNonNull(cluster);
    }

    @Override
    public StateMachine<Result> machine() {
        processes.add(new LockProcess(choice.bits()));
        return processes.getLast();
    }

    @Override
    public void start(Cluster<Result> started) {
        cluster = started;
        activeClients = CLIENTS;
        for (int i = 0; i < CLIENTS; i++) {
            contend();
        }
    }

    private void contend() {
        if (isStopped()) {
            activeClients--;
        } else {
            contenders.add(new Contender(this, contenders.size() + 1, this::contend));
            contenders.getLast().start();
        }
    }

    void afterPause(Runnable step) {
        cluster().after(choice.happens(0.04) ? choice.spread(1_000_000, PAUSE_NANOS_MAX) : 0, step);
    }

    /** Many withdrawals are late enough for the queue to move on. */
    void afterLongPause(Runnable step) {
        cluster().after(choice.happens(0.3) ? choice.between(0, PAUSE_NANOS_MAX / 4) : 0, step);
    }

    /** Passes on the command's result, or null if the proposal has failed. */
    void propose(int member, Command command, Consumer<@Nullable Result> done) {
        Bytes entry = Commands.encode(Caller.MEMBER, command, Long.MAX_VALUE);
        cluster()
                .propose(
                        member,
                        entry,
                        answer -> {
                            if (answer instanceof Answer.Got<Outcome.Applied<Result>> got) {
                                countAcknowledged();
                                done.accept(got.value().result());
                            } else {
                                done.accept(null);
                            }
                        });
    }

    /** Tries one member after the other, since a paused one may never answer. */
    void proposeUntilApplied(Command command, Runnable then) {
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        attempt(
                command,
                applied,
                result -> {
                    if (result != null && applied.complete(true)) {
                        then.run();
                    }
                });
    }

    private void attempt(
            Command command, CompletableFuture<Boolean> applied, Consumer<@Nullable Result> done) {
        if (!applied.isDone()) {
            propose(choice.below(cluster().members()), command, done);
            cluster().after(RETRY_NANOS, () -> attempt(command, applied, done));
        }
    }

    void onAcquired(Contender contender) {
        cluster().count("lock granted");
        if (holder != null) {
            cluster()
                    .report(
                            "LK1",
                            "the leases %d and %d both hold the lock"
                                    .formatted(holder.lease, contender.lease));
        }
        holder = contender;
    }

    void onReleased() {
        holder = null;
    }

    @Override
    public String invariant() {
        return "LK2";
    }

    @Override
    public long allowanceNanos() {
        return 20 * PAUSE_NANOS_MAX;
    }

    @Override
    public @Nullable String missing(List<ServerId> participants) {
        contenders.forEach(each -> each.excuseUnlessServedBy(participants));
        if (activeClients > 0) {
            return "all clients have ended";
        }
        Store newest =
                processes.stream()
                        .map(process -> process.database.store())
                        .max(Comparator.comparingLong(Store::revision))
                        .orElseThrow();
        List<KeyValue> keys = ((Result.RangeResult) newest.range(Range.of(QUEUE))).kvs();
        // A late repeat of a grant can revive the lease that an excused client has revoked.
        List<KeyValue> left =
                keys.stream()
                        .filter(kv -> !contenders.get((int) kv.lease() - 1).isExcused())
                        .toList();
        return left.isEmpty() ? null : "no key of a refused call is left: " + left;
    }

    @Override
    public boolean comparesResults() {
        return false;
    }
}

package io.jangada.server.member;

import io.jangada.database.consistency.CheckHost;
import io.jangada.database.consistency.CheckResult;
import io.jangada.database.consistency.ConsistencyChecker;
import io.jangada.database.consistency.StoreTrust;
import io.jangada.kv.engine.EngineException;
import io.jangada.node.Stop;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.server.datadir.CorruptAlarmFile;
import io.jangada.server.datadir.StoreDirectory;
import io.jangada.server.etcd.state.Replica;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Runs a member's {@link ConsistencyChecker} on a thread of its own, and acts on its verdicts. */
final class ConsistencyCheckRunner implements CheckHost, AutoCloseable {
    private static final System.Logger LOG =
            System.getLogger(ConsistencyCheckRunner.class.getName());
    private static final Duration TRANSFER_INTERVAL = Duration.ofSeconds(10);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final ConsistencyChecker checker;
    private final Semaphore work;
    private final Replica replica;
    private final StoreDirectory store;
    private final CorruptAlarmFile alarmFile;
    private final Function<ServerId, String> names;
    private final Stop stop;
    private final Thread thread =
            Thread.ofPlatform().daemon().name("jangada-consistency-check").unstarted(this::run);

    private volatile boolean closed;
    private Runnable onTrustChanged = () -> {};
    private long nextTransferNanos = System.nanoTime();

    /**
     * @param work is released when the checker has been given something to do
     * @param stop receives the corruption of a store that is to be rebuilt
     */
    ConsistencyCheckRunner(
            ConsistencyChecker checker,
            Semaphore work,
            Replica replica,
            StoreDirectory store,
            CorruptAlarmFile alarmFile,
            Function<ServerId, String> names,
            Stop stop) {
        this.checker = checker;
        this.work = work;
        this.replica = replica;
        this.store = store;
        this.alarmFile = alarmFile;
        this.names = names;
        this.stop = stop;
    }

    /** Starts the thread, which runs {@code onTrustChanged} after {@link Replica#trust} changes. */
    void start(Runnable onTrustChanged) {
        this.onTrustChanged = onTrustChanged;
        thread.start();
    }

    private void run() {
        try (checker) {
            StoreTrust reported = checker.trust();
            while (!closed) {
                long idleNanos = checker.turn(this, System.nanoTime());
                if (checker.trust() != reported) {
                    reported = checker.trust();
                    onTrustChanged.run();
                }
                transferLeadershipIfCorrupt();
                if (work.tryAcquire(idleNanos, TimeUnit.NANOSECONDS)) {
                    work.drainPermits();
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error fault) {
            if (!closed) {
                stop.fatal("the consistency check failed", fault);
            }
        }
    }

    /**
     * A leader with the alarm neither renews nor expires leases, so a trusted voter should lead.
     */
    private void transferLeadershipIfCorrupt() {
        long now = System.nanoTime();
        if (!replica.isCorrupt() || !replica.isLeader() || now - nextTransferNanos < 0) {
            return;
        }
        replica.followers().stream()
                .filter(follower ->
                        follower.isResponsive()
                                && members().voters().contains(follower.id())
                                && !checker.alarms().contains(follower.id()))
                .findFirst()
                .ifPresent(follower -> {
                    nextTransferNanos = now + TRANSFER_INTERVAL.toNanos();
                    CompletableFuture<?> _ = replica.transfer(follower.id());
                });
    }

    @Override
    public Members members() {
        return replica.memberView().members();
    }

    @Override
    public boolean isLeader() {
        return replica.isLeader();
    }

    @Override
    public boolean hasCaughtUp() {
        return replica.hasCaughtUp();
    }

    @Override
    public int clusterVersion() {
        return replica.clusterVersion();
    }

    @Override
    public long compactRevision() {
        return replica.store().compactRevision();
    }

    @Override
    public void propose(Bytes command) {
        replica.proposeEncoded(command, _ -> {});
    }

    @Override
    public void saveAlarm(long checkIndex) {
        alarmFile.write(checkIndex);
        if (checkIndex == 0) {
            LOG.log(Level.INFO, "cleared the CORRUPT alarm; this member serves clients again");
        }
    }

    @Override
    public boolean tryRebuild(CheckResult result) {
        if (!store.canBeRebuiltFromPeers()) {
            return false;
        }
        EngineException difference =
                EngineException.corruption(
                        "it differs from the stores of a majority of the voters at index "
                                + result.index(),
                        null);
        stop.fatal(store.describe(difference), difference);
        return true;
    }

    @Override
    public void checked(CheckResult result) {
        replica.counters().recordConsistencyCheck(result.verdict());
        String check = "the consistency check at index " + result.index();
        switch (result.verdict()) {
            case AGREES ->
                    LOG.log(Level.INFO, check + " passed: " + result.hashes().get(replica.self()));
            case OUTVOTED ->
                    LOG.log(
                            Level.ERROR,
                            "raised the CORRUPT alarm: in %s, a majority of the voters has a different hash (%s); this member serves no clients until its store is rebuilt"
                                    .formatted(check, describeHashes(result)));
            case DISPUTED ->
                    LOG.log(
                            Level.ERROR,
                            "raised the CORRUPT alarm: in %s, the stores differ and none has a majority of the voters (%s); this member serves no clients; start the missing members, or remove the wrong ones"
                                    .formatted(check, describeHashes(result)));
            case INCONCLUSIVE ->
                    LOG.log(
                            Level.WARNING,
                            "%s is inconclusive: too few voters have reported (%s)"
                                    .formatted(check, describeHashes(result)));
        }
    }

    private String describeHashes(CheckResult result) {
        return result.hashes().entrySet().stream()
                .map(each ->
                        "%s %s: %s"
                                .formatted(
                                        names.apply(each.getKey()), each.getKey(), each.getValue())
                                .strip())
                .collect(Collectors.joining("; "));
    }

    @Override
    public void startCheckSkipped(String reason) {
        LOG.log(Level.WARNING, "serving without the initial consistency check: " + reason);
    }

    /** Waits for the piece that is being hashed, so that the store can be closed afterwards. */
    @Override
    public void close() {
        closed = true;
        work.release();
        try {
            if (thread.isAlive()) {
                boolean _ = thread.join(CLOSE_TIMEOUT);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}

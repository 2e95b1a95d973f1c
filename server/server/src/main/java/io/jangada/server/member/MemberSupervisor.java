package io.jangada.server.member;

import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.kv.engine.EngineException;
import io.jangada.node.Stop;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ServerEnvironment;
import io.jangada.server.datadir.StoreDirectory;

import org.jspecify.annotations.Nullable;

import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Runs a member, and restarts it in the same process when its store must be opened again: after the
 * engine has stopped at corrupt data or at a disk quota, or to set aside a store that gives wrong
 * answers. Every other failure goes to the given {@link Stop}.
 */
public final class MemberSupervisor implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MemberSupervisor.class.getName());

    /** A disk that keeps corrupting data needs an operator, not another copy from a peer. */
    static final int REBUILDS_PER_HOUR_MAX = 3;

    /** An engine stops at most once for each of its four tables. */
    private static final int REOPENS_PER_HOUR_MAX = 8;

    /** How long a member whose store was set aside waits without help, in election timeouts. */
    private static final int UNAIDED_TIMEOUTS_MAX = 60;

    private static final int CAUSES_MAX = 16;

    private final ServerConfig config;
    private final MemoryBudget budget;
    private final Stop stop;

    private final HourlyLimit rebuilds = new HourlyLimit(REBUILDS_PER_HOUR_MAX);
    private final HourlyLimit reopens = new HourlyLimit(REOPENS_PER_HOUR_MAX);

    /** Guarded by this. */
    private Run run;

    /** Read without the lock, which a restart holds while the apply thread may ask for this. */
    private volatile boolean closed;

    /** One life of the member, which receives that life's failure. */
    private final class Run implements Stop {
        final StoreDirectory store;
        final CompletableFuture<MemberServer> member = new CompletableFuture<>();

        /** Both the node and the consistency check may report one corruption. */
        final AtomicBoolean reported = new AtomicBoolean();

        /** Set before the member is closed for a rebuild. */
        volatile @Nullable EngineException corruption;

        /** Set before the member is closed to continue on the same store. */
        volatile boolean reopens;

        Run(StoreDirectory store) {
            this.store = store;
        }

        @Override
        public void fatal(String reason, @Nullable Throwable cause) {
            if (store.isCausedByClose(cause)) {
                return;
            }
            EngineException found = findRecoverable(cause);
            if (found == null) {
                stop.fatal(reason, cause);
            } else if (!reported.getAndSet(true)) {
                // Closing joins the thread that reports the failure.
                Thread.ofPlatform()
                        .daemon()
                        .name("jangada-store-rebuild")
                        .start(() -> {
                            if (found.isReopenRequired()) {
                                restartOnSameStore(
                                        this, Level.WARNING, String.valueOf(found.getMessage()));
                            } else if (cause instanceof EngineException engine
                                    && !engine.isCorruption()) {
                                reopen(this, found);
                            } else {
                                onCorruption(this, found);
                            }
                        });
            }
        }

        @Override
        public void removed(String reason) {
            stop.removed(reason);
        }
    }

    /** Starts the member that has this process's heap. */
    public MemberSupervisor(ServerConfig config, MemoryBudget budget, Stop stop)
            throws StartupException {
        this.config = config;
        this.budget = budget;
        this.stop = stop;
        this.run = startRun(null);
    }

    private Run startRun(@Nullable EngineException corruption) throws StartupException {
        Run started = new Run(new StoreDirectory(config, budget, corruption));
        started.member.complete(
                MemberServer.start(
                        config, budget, ServerEnvironment.system(), started, started.store));
        return started;
    }

    /** Returns the cause of {@code thrown} that a restart can cure, or null. */
    private static @Nullable EngineException findRecoverable(@Nullable Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof EngineException engine
                    && (engine.isCorruption() || engine.isReopenRequired())) {
                return engine;
            }
            cause = cause.getCause();
        }
        return null;
    }

    /** The engine remembers the corrupt file, and compacts it no more. */
    private void reopen(Run failed, EngineException corruption) {
        String found = failed.store.describe(corruption);
        if (!reopens.tryCount(System.nanoTime())) {
            stop.fatal(
                    "%s; the storage engine has stopped %d times within an hour; check the disk and the memory, and replace the member"
                            .formatted(found, REOPENS_PER_HOUR_MAX + 1),
                    null);
            return;
        }
        restartOnSameStore(failed, Level.ERROR, found + "; the storage engine has stopped at it");
    }

    /** The log has every entry that the store has not flushed. */
    private static void restartOnSameStore(Run failed, Level level, String reason) {
        MemberServer member = failed.member.join();
        LOG.log(level, reason + "; restarting the member on the same store");
        failed.reopens = true;
        member.close();
    }

    private void onCorruption(Run failed, EngineException corruption) {
        MemberServer member = failed.member.join();
        if (!member.hasOtherVoters()) {
            stop.fatal(failed.store.describeIrreparable(corruption), null);
        } else if (!rebuilds.tryCount(System.nanoTime())) {
            stop.fatal(
                    "%s; it is corrupt again after %d rebuilds within an hour, so it was left in place; check the disk and the memory, and replace the member"
                            .formatted(failed.store.describe(corruption), REBUILDS_PER_HOUR_MAX),
                    null);
        } else {
            LOG.log(
                    Level.ERROR,
                    failed.store.describe(corruption) + "; restarting the member to replace it");
            failed.corruption = corruption;
            member.close();
        }
    }

    /** Receives the failures of the running member. */
    synchronized Stop failureHandler() {
        return run;
    }

    /** The running member, which a rebuild replaces. */
    public synchronized MemberServer member() {
        return run.member.join();
    }

    /**
     * Returns when {@link #close} has stopped the member.
     *
     * @param progress receives each "not ready" log line
     * @param onReady runs whenever the member has become ready to serve clients
     * @throws StartupException if the member cannot be started again
     */
    public void run(Consumer<String> progress, Runnable onReady)
            throws StartupException, InterruptedException {
        do {
            MemberServer member = member();
            if (member.awaitReady(progress.andThen(new StalledRebuildCheck(member)))) {
                onReady.run();
            }
            member.awaitClosed();
        } while (restartIfCorrupt());
    }

    private synchronized boolean restartIfCorrupt() throws StartupException {
        EngineException corruption = run.corruption;
        if (closed || (corruption == null && !run.reopens)) {
            return false;
        }
        run = startRun(corruption);
        return true;
    }

    /** Stops a member that needs a peer's snapshot when no peer seems able to send one. */
    private final class StalledRebuildCheck implements Consumer<String> {
        private final MemberServer member;
        private long aidedNanos = System.nanoTime();

        StalledRebuildCheck(MemberServer member) {
            this.member = member;
        }

        @Override
        public void accept(String notReady) {
            String setAside = member.describeAwaitedStore();
            long waitedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - aidedNanos);
            if (setAside == null || member.isAidedByPeer()) {
                aidedNanos = System.nanoTime();
            } else if (waitedMillis >= (long) UNAIDED_TIMEOUTS_MAX * config.electionMillis()) {
                stop.fatal(
                        "%s; for %d s no other member could send a snapshot; start this member again once a majority runs and one of them is intact, or recover the cluster from an intact member or a backup"
                                .formatted(setAside, waitedMillis / 1000),
                        null);
            }
        }
    }

    /** Stops the member for good; see {@link MemberServer#close}. Any thread may call this. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        member().close();
    }
}

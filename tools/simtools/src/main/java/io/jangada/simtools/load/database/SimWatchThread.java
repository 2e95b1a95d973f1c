package io.jangada.simtools.load.database;

import io.jangada.kv.store.Store;
import io.jangada.kv.watch.Watches;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.world.Cluster;
import io.jangada.simtools.load.DatabaseCase;
import io.jangada.simtools.load.ViolationReporter;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Simulates one member's watch thread, which drives the product's {@link Watches}. */
final class SimWatchThread {
    private static final long DELAY_MIN_NANOS = 10_000;
    private static final long DELAY_MAX_NANOS = 5_000_000;

    /** Long enough for several commands, a compaction among them, to overtake the thread. */
    private static final long STALL_MAX_NANOS = 2_000_000_000L;

    private final Watches watches;
    private final Cluster<?> cluster;
    private final ViolationReporter reporter;
    private final Choice choice;
    private final List<CheckedWatch> open = new ArrayList<>();
    private boolean scheduled;
    private boolean stopped;

    SimWatchThread(Supplier<Store> stores, Cluster<?> cluster, ViolationReporter reporter) {
        this.watches = new Watches(stores);
        this.cluster = cluster;
        this.reporter = reporter;
        this.choice = cluster.choice("watch thread", cluster.now());
    }

    void add(CheckedWatch watch) {
        open.add(watch);
        watches.add(watch.watcher());
        wake();
    }

    void remove(CheckedWatch watch) {
        open.remove(watch);
        watches.remove(watch.watcher());
        wake();
    }

    void resume(CheckedWatch watch) {
        watches.resume(watch.watcher());
        wake();
    }

    void requestProgress(CheckedWatch watch) {
        watches.progress(List.of(watch.watcher()), watch::progress);
        wake();
    }

    void storeChanged(boolean bySnapshot) {
        if (bySnapshot && !open.isEmpty()) {
            reporter.count(DatabaseCase.WATCH_OPEN_DURING_SNAPSHOT_LOAD);
        }
        wake();
    }

    /** Ends the thread with its process. */
    void stop() {
        stopped = true;
    }

    private void wake() {
        if (!scheduled) {
            scheduled = true;
            long delay =
                    choice.happens(0.02)
                            ? choice.between(0, STALL_MAX_NANOS)
                            : choice.spread(DELAY_MIN_NANOS, DELAY_MAX_NANOS);
            cluster.after(delay, this::doWork);
        }
    }

    private void doWork() {
        if (stopped) {
            return;
        }
        scheduled = false;
        try {
            if (watches.doWork()) {
                wake();
            } else {
                open.forEach(CheckedWatch::checkCaughtUp);
            }
        } catch (RuntimeException thrown) {
            reporter.violation("I23", "the watch thread throws " + thrown);
        }
    }
}

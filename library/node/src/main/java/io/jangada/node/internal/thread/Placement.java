package io.jangada.node.internal.thread;

import io.jangada.node.internal.thread.Place.Pool;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The policy of a {@link Scheduler}: where each agent runs.
 *
 * @param byName the places of the agents that may block
 * @param blocking the place of the other agents that may block
 * @param nonBlocking the place of the agents that never block, if their member has no event loop.
 *     On a loop, an agent that would have its own thread gets its own tasks, and the others share
 *     passes
 * @param wokenAfterPass the pools whose threads are woken only at the end of such a pass
 * @param timerThreadName the name of the thread that times the agents on shared threads
 */
public record Placement(
        Map<String, Pool> byName,
        Place blocking,
        Place nonBlocking,
        List<Pool> wokenAfterPass,
        String timerThreadName) {
    /** How many workers of a pool may be stuck in the application's code without slowing it. */
    public static final int STUCK_WORKERS_MAX = 256;

    /** Gives each agent its own thread, or its own tasks on the event loop. */
    public static final Placement DEDICATED =
            of(new Place.OwnThread(), new Place.OwnThread(), "jangada-timer");

    private static final int APPLY_THREADS_MAX = 8;
    private static final int DISK_THREADS = 4;
    private static final int SNAPSHOT_THREADS = 2;

    /** Places agents only by whether they may block. */
    public static Placement of(Place blocking, Place nonBlocking, String timerThreadName) {
        return new Placement(Map.of(), blocking, nonBlocking, List.of(), timerThreadName);
    }

    /**
     * Runs any number of members on a few threads. {@code append} and {@code vote} run on one
     * thread, in the order of their wake-ups. {@code apply}, {@code snapshot}, {@code watchdog} and
     * {@code log} call the application, and each have their own pool, as has {@code checkpoint},
     * which makes room for every group's writes. All others share the pool for disk work.
     *
     * @param host the end of the threads' names
     */
    public static Placement shared(String host) {
        int applyThreads = Math.min(Runtime.getRuntime().availableProcessors(), APPLY_THREADS_MAX);
        Pool wal = pool("wal", host, 1, 0);
        Pool log = pool("log", host, 1, 0);
        Pool apply = pool("apply", host, applyThreads, STUCK_WORKERS_MAX);
        return new Placement(
                Map.of(
                        "append", wal,
                        "vote", wal,
                        "checkpoint", pool("checkpoint", host, 1, 0),
                        "apply", apply,
                        "snapshot", pool("snapshot", host, SNAPSHOT_THREADS, STUCK_WORKERS_MAX),
                        "watchdog", pool("watchdog", host, 1, STUCK_WORKERS_MAX),
                        "log", log),
                pool("disk", host, DISK_THREADS, 0),
                pool("raft", host, 1, 0),
                List.of(wal, apply, log),
                Threads.name("timer", host));
    }

    private static Pool pool(String role, String host, int threads, int replacementsMax) {
        return Pool.fixed(Threads.name(role, host), threads, replacementsMax);
    }

    Place placeOf(PlacedAgent.Spec agent) {
        Place named = byName.get(agent.name());
        return agent.nonBlocking() ? nonBlocking : named == null ? blocking : named;
    }

    List<Pool> pools() {
        return Stream.concat(byName.values().stream(), Stream.of(blocking, nonBlocking))
                .filter(Pool.class::isInstance)
                .map(Pool.class::cast)
                .distinct()
                .toList();
    }
}

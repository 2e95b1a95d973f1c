package io.jangada.node.internal.thread;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/**
 * The policy of a {@link Scheduler}: where each agent runs.
 *
 * @param byName the pools of the agents that may block
 * @param blocking the pool of the other agents that may block, or null for a thread each
 * @param nonBlocking the pool of the agents that never block, or null for a thread each. If their
 *     member has an event loop, they run there: in shared passes, or with null in their own tasks
 * @param wokenAfterPass the pools whose threads are woken only at the end of such a pass
 * @param timerThreadName the name of the thread that times the agents on shared threads
 */
public record Placement(
        Map<String, Pool> byName,
        @Nullable Pool blocking,
        @Nullable Pool nonBlocking,
        List<Pool> wokenAfterPass,
        String timerThreadName) {
    /** How many workers of a pool may be stuck in the application's code without slowing it. */
    public static final int STUCK_WORKERS_MAX = 256;

    /** Gives each agent its own thread, or its own tasks on the event loop. */
    public static final Placement DEDICATED = of(null, "jangada-timer");

    private static final int APPLY_THREADS_MAX = 8;
    private static final int DISK_THREADS = 4;
    private static final int SNAPSHOT_THREADS = 2;

    /** Like {@link #DEDICATED}, but the agents that may block share a pool. */
    public static Placement of(@Nullable Pool blocking, String timerThreadName) {
        return new Placement(Map.of(), blocking, null, List.of(), timerThreadName);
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

    @Nullable Pool poolOf(PlacedAgent.Spec agent) {
        return agent.nonBlocking() ? nonBlocking : byName.getOrDefault(agent.name(), blocking);
    }
}

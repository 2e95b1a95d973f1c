package io.jangada.e2e.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.DiskTempDirFactory;
import io.jangada.e2e.support.MemoryCgroup;
import io.jangada.frontend.memory.MemoryBudget;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs all loads of {@link EveryRouteIT} at the same time, under a memory limit equal to the
 * budget. The system property {@code it.minutes} sets the duration (default 1).
 */
@Tag("slow")
final class EveryRouteSoakIT {
    private static final Duration DURATION =
            Duration.ofMinutes(Integer.getInteger("it.minutes", 1));

    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @Test
    void staysWithinItsBudgetUnderAllLoadsTogether() throws Exception {
        Map<String, Long> counts = new TreeMap<>();
        try (MemoryCgroup cgroup = MemoryCgroup.create(MemoryBudget.BYTES_MIN);
                SmallestMember member = new SmallestMember(folder, cgroup.commandPrefix(), "")) {
            counts.putAll(EveryRouteScenario.run(member, EveryRouteSoakIT::applyAllLoads));
            counts.put("MiB of the cgroup", cgroup.isEnforced() ? MemoryBudget.BYTES_MIN >> 20 : 0);
        }
        counts.put("MiB of the budget", MemoryBudget.BYTES_MIN >> 20);
        counts.put("minutes", DURATION.toMinutes());
        System.out.println(counts);
        assertThat(counts.get("MiB resident")).isLessThanOrEqualTo(MemoryBudget.BYTES_MIN >> 20);
    }

    /** Each load finishes the round of all routes that it is in when the time is up. */
    private static void applyAllLoads(EveryRouteScenario scenario) {
        long endNanos = System.nanoTime() + DURATION.toNanos();
        List<CompletableFuture<Void>> loads = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (RouteLoad load : RouteLoad.values()) {
                Runnable rounds =
                        () -> {
                            do {
                                scenario.apply(load);
                            } while (System.nanoTime() - endNanos < 0);
                        };
                loads.add(CompletableFuture.runAsync(rounds, threads));
            }
        }
        loads.forEach(CompletableFuture::join);
    }
}

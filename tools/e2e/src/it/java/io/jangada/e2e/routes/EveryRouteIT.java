package io.jangada.e2e.routes;

import io.jangada.e2e.support.DiskTempDirFactory;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/**
 * No load on any route stops a member with the smallest budget, starves a client or leaks memory.
 */
@Tag("long")
@Tag("exclusive")
final class EveryRouteIT {
    @TempDir(factory = DiskTempDirFactory.class)
    private Path folder;

    @Test
    void servesAWellBehavedClientUnderEachLoadAndReleasesAllMemory() throws Exception {
        try (SmallestMember member =
                new SmallestMember(folder, List.of(), "-XX:TieredStopAtLevel=1")) {
            System.out.println(EveryRouteScenario.run(member, EveryRouteIT::applyEachLoad));
        }
    }

    private static void applyEachLoad(EveryRouteScenario scenario) {
        // The member has to end these calls itself. The other loads fill the time until then.
        try (RouteCalls stalled = scenario.stallShortRequests()) {
            for (RouteLoad load : RouteLoad.values()) {
                scenario.apply(load);
            }
            stalled.awaitOutcomes();
        }
        scenario.assertLargestTransactionIsServed();
    }
}

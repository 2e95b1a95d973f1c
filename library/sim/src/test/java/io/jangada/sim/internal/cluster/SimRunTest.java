package io.jangada.sim.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.check.ViolationError;
import io.jangada.sim.world.World;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

final class SimRunTest {
    private final SimRun run = new SimRun(1);

    @Test
    void eventBlocksWhileOthersRun() {
        List<Long> times = new ArrayList<>();
        run.after(
                1,
                () -> {
                    run.runUntil(() -> !times.isEmpty(), 100);
                    times.add(-run.now());
                });
        run.after(5, () -> times.add(run.now()));
        run.runFor(10);
        assertThat(times).containsExactly(5L, -5L);
        assertThat(run.now()).isEqualTo(10);
    }

    @Test
    void reportedViolationEndsTheScriptAndOutlastsLaterOnes() {
        run.after(3, () -> run.report("GL1", "first"));
        World.Run result =
                run.play(() -> {
                    // A future swallows the error, as one in the code under test may.
                    var _ = CompletableFuture.runAsync(() -> run.runFor(10), Runnable::run);
                    ViolationError.require(false, "GL2", "second");
                });
        assertThat(result.violation()).isEqualTo(new Violation("GL1", "first"));
        assertThat(result.nanos()).isEqualTo(3);
    }

    @Test
    void exceptionOfAScriptIsAViolation() {
        World.Run result =
                run.play(() -> {
                    throw new IOException("broken");
                });
        assertThat(result.violation())
                .isEqualTo(new Violation("I23", "threw java.io.IOException: broken"));
    }
}

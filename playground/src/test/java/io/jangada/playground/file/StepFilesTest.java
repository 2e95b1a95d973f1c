package io.jangada.playground.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;

import io.jangada.playground.timeline.Frame;
import io.jangada.sim.check.Violation;
import io.jangada.sim.script.FailureTrace;
import io.jangada.sim.script.FailureTraceRecorder;
import io.jangada.sim.seed.Draw;
import io.jangada.sim.seed.Family;
import io.jangada.sim.seed.Scene;

import org.junit.jupiter.api.Test;

/** The browser tests open a minimised failure and a real member's flight recording. */
final class StepFilesTest {
    @Test
    void showsTheLastStepsOfASimulatedRun() throws UnusableFileException {
        Scene scene = Draw.scene(Family.of("crash"), 1, 10_000_000_000L);
        Violation violation = new Violation("L1", "the cluster did not heal");
        FailureTrace trace =
                FailureTraceRecorder.ofWorld(
                        "Seed 1", scene.world(), scene.setup().core(), violation);
        assertThat(trace.steps()).hasSize(FailureTrace.STEPS_MAX);

        StepFile file = StepFiles.open(new Gson().toJson(trace).getBytes(UTF_8));
        assertThat(file.window(0).messages()).isNotEmpty();
        assertThat(file.window(0).frames())
                .hasSize(200)
                .allMatch(frame -> frame.violation() == null);
        Frame last = file.window(file.summary().end()).frames().getFirst();
        assertThat(last.violation()).isEqualTo(violation);
        assertThat(last.servers()).hasSize(scene.setup().members());
    }

    @Test
    void explainsWhyAFileIsUnusable() {
        assertUnusable(new byte[0], "neither a simulator failure nor a flight recording");
        assertUnusable("text".repeat(9_000).getBytes(UTF_8), "neither");
        assertUnusable("{}".getBytes(UTF_8), "not a simulator failure");
        assertUnusable("{\"format\":".getBytes(UTF_8), "damaged");
        assertUnusable(("{\"format\":\"" + FailureTrace.FORMAT + "\"}").getBytes(UTF_8), "damaged");
        assertUnusable(new byte[StepFiles.BYTES_MAX + 1], "larger than 32 MiB");
    }

    private static void assertUnusable(byte[] content, String reason) {
        assertThatThrownBy(() -> StepFiles.open(content))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContaining(reason);
    }
}

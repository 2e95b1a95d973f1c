package io.jangada.playground.file;

import static io.jangada.playground.file.StepFile.STEP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;

import io.jangada.playground.timeline.MessageView;
import io.jangada.playground.timeline.TimelineFrame;
import io.jangada.raft.Bytes;
import io.jangada.raft.Malformed;
import io.jangada.raft.ServerId;
import io.jangada.raft.internal.Codec;
import io.jangada.raft.internal.Input;
import io.jangada.sim.check.Violation;
import io.jangada.sim.internal.run.ConfiguredWorld;
import io.jangada.sim.internal.script.FailureTrace;
import io.jangada.sim.internal.script.FailureTrace.Sent;
import io.jangada.sim.internal.script.FailureTrace.Step;
import io.jangada.sim.internal.script.FailureTraceRecorder;
import io.jangada.sim.internal.seed.Scene;
import io.jangada.sim.internal.seed.SceneGenerator;
import io.jangada.sim.seed.Family;

import org.junit.jupiter.api.Test;

import java.util.Base64;
import java.util.Collections;
import java.util.List;

/** The browser tests open a minimised failure and a real member's flight recording. */
final class StepFilesTest {
    private static final Scene SCENE = SceneGenerator.scene(Family.of("crash"), 1, 10_000_000_000L);
    private static final Violation VIOLATION = new Violation("L1", "the cluster did not heal");
    private static final FailureTrace TRACE =
            FailureTraceRecorder.ofWorld(
                    "Seed 1",
                    new ConfiguredWorld<>(
                            SCENE.seed(), SCENE.setup(), SCENE.troubles(), new NoClients()),
                    SCENE.setup().core(),
                    VIOLATION);

    /** Any encoded message. */
    private static final String MESSAGE =
            TRACE.steps().stream()
                    .flatMap(step -> step.sent().stream())
                    .findFirst()
                    .orElseThrow()
                    .message();

    @Test
    void showsTheLastStepsOfASimulatedRun() throws UnusableFileException {
        assertThat(TRACE.steps()).hasSize(FailureTrace.STEPS_MAX);

        StepFile file = StepFiles.open(new Gson().toJson(TRACE).getBytes(UTF_8));
        assertThat(file.window(0).messages()).isNotEmpty();
        assertThat(file.window(0).frames())
                .hasSize(200)
                .allMatch(frame -> frame.violation() == null);
        TimelineFrame last = file.window(file.summary().end()).frames().getFirst();
        assertThat(last.violation()).isEqualTo(VIOLATION);
        assertThat(last.servers()).hasSize(SCENE.setup().members());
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

    @Test
    void pairsIdenticalMessagesInOrderAndKeepsRecentOnesInFlight() throws Exception {
        Step send = step(List.of(new Sent(2, MESSAGE)), List.of(), List.of());
        StepFile file =
                StepFiles.open(fileOf(List.of(send, send, send, receive(), receive(), send)));

        assertThat(file.window(0).messages())
                .extracting(MessageView::sentAt, MessageView::arrivesAt, MessageView::lostAt)
                .containsExactlyInAnyOrder(
                        tuple(0L, 2 * STEP, STEP / 2),
                        tuple(STEP, 3 * STEP, null),
                        tuple(2 * STEP, 4 * STEP, null),
                        tuple(5 * STEP, 7 * STEP, null));
    }

    @Test
    void rejectsFailureWithTooManyOutputs() {
        int max = FailureFile.STEP_OUTPUTS_MAX;
        Step full = step(List.of(), Collections.nCopies(max, ""), List.of());
        for (List<Step> steps :
                List.of(
                        List.of(
                                step(
                                        Collections.nCopies(max + 1, new Sent(2, MESSAGE)),
                                        List.of(),
                                        List.of())),
                        List.of(step(List.of(), Collections.nCopies(max + 1, ""), List.of())),
                        List.of(step(List.of(), List.of(), Collections.nCopies(6, 0L))),
                        Collections.nCopies(FailureFile.TOTAL_OUTPUTS_MAX / max + 1, full))) {
            assertUnusable(fileOf(steps), "but the limit is");
        }
    }

    private static Step step(List<Sent> sent, List<String> outputs, List<Long> comparisons) {
        return new Step(FailureTrace.Kind.START, 1, 0, "", "", -1, sent, outputs, comparisons);
    }

    /** Returns a step in which server 2 receives {@link #MESSAGE} from server 1. */
    private static Step receive() throws Malformed {
        Bytes message = Bytes.owned(Base64.getDecoder().decode(MESSAGE));
        Input input = new Input.Receive(new ServerId(1), Codec.decodeMessage(message, 1 << 16));
        String encoded = Base64.getEncoder().encodeToString(Codec.encode(input).toArray());
        return new Step(
                FailureTrace.Kind.INPUT, 2, 0, encoded, "", -1, List.of(), List.of(), List.of());
    }

    private static byte[] fileOf(List<Step> steps) {
        FailureTrace trace =
                new FailureTrace(
                        FailureTrace.FORMAT,
                        "",
                        false,
                        TRACE.settings(),
                        VIOLATION,
                        0,
                        List.of(),
                        steps);
        return new Gson().toJson(trace).getBytes(UTF_8);
    }

    private static void assertUnusable(byte[] content, String reason) {
        assertThatThrownBy(() -> StepFiles.open(content))
                .isInstanceOf(UnusableFileException.class)
                .hasMessageContaining(reason);
    }
}

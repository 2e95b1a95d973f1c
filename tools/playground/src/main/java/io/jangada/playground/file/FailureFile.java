package io.jangada.playground.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;

import io.jangada.playground.timeline.PlaybackTimeline;
import io.jangada.playground.timeline.TimelineBuilder;
import io.jangada.sim.internal.script.FailureTrace;

import java.util.List;
import java.util.Objects;

/** A failure that {@code jangada sim} has saved. */
record FailureFile(FailureTrace trace, Summary summary) implements StepFile {
    /** The most messages and other outputs of one step, and of all steps together. */
    static final int STEP_OUTPUTS_MAX = 2_000;

    static final int TOTAL_OUTPUTS_MAX = 50_000;

    /** A step has one count of comparisons for each safety property. */
    private static final int COMPARISONS_MAX = 5;

    static FailureFile parse(byte[] content) throws UnusableFileException {
        FailureTrace trace = new Gson().fromJson(new String(content, UTF_8), FailureTrace.class);
        if (!FailureTrace.FORMAT.equals(trace.format())) {
            throw new UnusableFileException(
                    "it is not a simulator failure in the format "
                            + FailureTrace.FORMAT
                            + "; save it again with this version's jangada sim");
        }
        int steps = trace.steps().size();
        if (steps == 0
                || steps > FailureTrace.STEPS_MAX
                || trace.initial().size() > FailureTrace.STEPS_MAX) {
            throw new UnusableFileException(
                    "it has %d steps, but a failure has 1 to %d"
                            .formatted(steps, FailureTrace.STEPS_MAX));
        }
        checkOutputs(trace.steps());
        String note =
                trace.minimal()
                        ? "These are the fewest steps that the simulator found to give the same"
                                + " violation."
                        : "The cores alone do not reproduce this failure, so these are the last steps of the shrunk run, after %,d earlier ones."
                                .formatted(trace.omittedSteps());
        String violated =
                "Violates "
                        + trace.violation().invariant().strip()
                        + ": "
                        + trace.violation().sentence().strip()
                        + ".";
        FailureFile file =
                new FailureFile(
                        trace,
                        new Summary(
                                "failure",
                                Objects.requireNonNull(trace.title()),
                                List.of(violated, note),
                                (steps - 1) * STEP,
                                StepFiles.electionTimeoutMaxMicros(trace.settings())));
        new FailureReplay(trace, new TimelineBuilder(0, Long.MAX_VALUE)).run();
        return file;
    }

    private static void checkOutputs(List<FailureTrace.Step> steps) throws UnusableFileException {
        int total = 0;
        for (FailureTrace.Step step : steps) {
            int outputs = step.sent().size() + step.outputs().size();
            requireAtMost(STEP_OUTPUTS_MAX, outputs, "messages and other outputs in one step");
            requireAtMost(
                    COMPARISONS_MAX, step.comparisons().size(), "counts of checks in one step");
            total += outputs;
        }
        requireAtMost(TOTAL_OUTPUTS_MAX, total, "messages and other outputs");
    }

    private static void requireAtMost(int max, int count, String what)
            throws UnusableFileException {
        if (count > max) {
            throw new UnusableFileException(
                    "it has %d %s, but the limit is %d".formatted(count, what, max));
        }
    }

    @Override
    public PlaybackTimeline window(long from) {
        TimelineBuilder timeline = new TimelineBuilder(from, from + WINDOW);
        new FailureReplay(trace, timeline).run();
        return timeline.build();
    }
}

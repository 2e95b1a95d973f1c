package io.jangada.playground.timeline;

import io.jangada.sim.check.Violation;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The state of the cluster from one position until the next frame.
 *
 * @param clockMicros the time that {@link ServerView#electionAtMicros} refers to
 * @param cutLinks the pairs of servers between which the network loses every message
 * @param comparisons the oracle's counts for the five safety properties; empty without an oracle
 * @param step the step of a file that led to this state; null in a run
 */
public record TimelineFrame(
        long at,
        long clockMicros,
        List<ServerView> servers,
        List<List<String>> cutLinks,
        List<Long> comparisons,
        @Nullable Violation violation,
        @Nullable Step step) {

    /** One input of a core and its outputs, in words. */
    public record Step(String server, String input, List<String> outputs) {}

    TimelineFrame withServers(List<ServerView> others) {
        return new TimelineFrame(at, clockMicros, others, cutLinks, comparisons, violation, step);
    }
}

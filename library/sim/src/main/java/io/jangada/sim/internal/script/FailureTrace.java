package io.jangada.sim.internal.script;

import io.jangada.raft.Settings;
import io.jangada.sim.check.Violation;

import java.util.List;

/**
 * The steps that led to a violation. {@code jangada sim} saves them as JSON, and the playground
 * shows them. Each step has the core's state afterwards, so a reader needs no copy of the faulty
 * code.
 *
 * @param format {@link #FORMAT} if this version wrote the trace
 * @param minimal whether the steps are a minimised scenario, which has no clock, rather than the
 *     end of a simulated run
 * @param omittedSteps how many earlier steps were left out
 * @param initial the last omitted step of each server
 */
public record FailureTrace(
        String format,
        String title,
        boolean minimal,
        Settings settings,
        Violation violation,
        long omittedSteps,
        List<Step> initial,
        List<Step> steps) {

    /** Names the format. Its number changes with these records and with the core's encoding. */
    public static final String FORMAT = "jangada-simulator-failure-1";

    /** The most steps in a trace. */
    public static final int STEPS_MAX = 2_000;

    /** What happened to a server. */
    public enum Kind {
        START,
        INPUT,
        CRASH
    }

    /**
     * One event at one server.
     *
     * @param nanos the virtual time
     * @param input the encoded input in Base64; empty unless the kind is {@link Kind#INPUT}
     * @param state the encoded core in Base64; empty if the core threw or has never run
     * @param untilElectionNanos the time left on the election timer, or -1 if it is not running
     * @param outputs the outputs other than messages, formatted
     * @param comparisons the oracle's counts for I1 to I5 after this step
     */
    public record Step(
            Kind kind,
            long server,
            long nanos,
            String input,
            String state,
            long untilElectionNanos,
            List<Sent> sent,
            List<String> outputs,
            List<Long> comparisons) {}

    /** A message that a step sent, encoded and in Base64. */
    public record Sent(long to, String message) {}
}

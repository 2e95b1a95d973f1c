package io.jangada.sim.internal.script;

import io.jangada.sim.check.Violation;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The result of executing a script.
 *
 * @param sentMessages all messages sent, in order
 * @param violation the violation that ended the run, or null
 * @param finalStates the final state of each server, formatted
 */
public record ScriptRun(
        StepScript script,
        List<ExecutedStep> executedSteps,
        List<SentMessage> sentMessages,
        @Nullable Violation violation,
        List<String> finalStates) {
    boolean violates(String invariant) {
        return violation != null && violation.invariant().equals(invariant);
    }

    /**
     * Returns a script of the steps that were executed, with the messages that were actually
     * delivered.
     */
    StepScript executedScript() {
        return script.withSteps(executedSteps.stream().map(ExecutedStep::step).toList());
    }
}

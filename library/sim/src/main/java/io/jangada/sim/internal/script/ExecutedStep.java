package io.jangada.sim.internal.script;

import io.jangada.raft.Standing;
import io.jangada.raft.internal.Output;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * An executed step and its results.
 *
 * @param when the step's number or time
 * @param sent when the delivered message was sent; empty for other steps
 * @param envelope the delivered message, if it is known
 * @param outputs the outputs of the core
 * @param role the server's role afterwards; null while it is down
 * @param failure the message of the exception that stopped the core, or null
 */
record ExecutedStep(
        String when,
        ScriptStep step,
        String sent,
        @Nullable SentMessage envelope,
        List<Output> outputs,
        @Nullable Standing role,
        @Nullable String failure) {}

package io.jangada.embedded;

import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/**
 * The outcome of a proposal: applied, certainly not applied, or unknown.
 *
 * @param <R> the result type of the state machine
 */
public sealed interface RaftOutcome<R> {
    /**
     * Returns the state machine's result.
     *
     * @throws RaftException if the outcome is {@link Rejected} or {@link Unknown}
     * @throws IllegalStateException if the result {@linkplain Applied#hasResult is unavailable}
     */
    default R orElseThrow() {
        return switch (this) {
            case Applied<R> applied -> applied.result();
            case Rejected<R>(var reason, var message) ->
                    throw new RaftException(
                            reason, "the command was not applied: " + message, false, null);
            case Unknown<R>(var reason, var message) ->
                    throw new RaftException(
                            reason, "the command may have been applied: " + message, true, null);
        };
    }

    /** The command was committed and applied, exactly once. */
    final class Applied<R> implements RaftOutcome<R> {
        private final long index;
        private final @Nullable R result;

        /** Null if the result is available. */
        private final @Nullable Bytes summary;

        private final boolean repeated;

        /**
         * Creates an outcome, as a member does.
         *
         * @param summary null if {@code result} is the command's result
         */
        public Applied(long index, @Nullable R result, @Nullable Bytes summary, boolean repeated) {
            this.index = index;
            this.result = result;
            this.summary = summary;
            this.repeated = repeated;
        }

        /** Returns the command's log index, which {@link RaftNode#awaitApplied} takes. */
        public long index() {
            return index;
        }

        /**
         * Returns what the state machine returned for the command.
         *
         * @throws IllegalStateException unless {@link #hasResult}
         */
        @SuppressWarnings("NullAway") // Null only if the state machine returned null.
        public R result() {
            if (summary != null) {
                throw new IllegalStateException(
                        "the command was applied at index "
                                + index
                                + ", but the session has not kept its result");
            }
            return result;
        }

        /**
         * Returns whether the result is available. It is false only for a retry in a session that
         * has not kept the first attempt's result, for example because of its size.
         */
        public boolean hasResult() {
            return summary == null;
        }

        /** Returns the codec's summary of an unavailable result; otherwise no bytes. */
        public Bytes summary() {
            return Objects.requireNonNullElse(summary, Bytes.EMPTY);
        }

        /** Returns whether an earlier attempt in the same session had applied the command. */
        public boolean isRepeated() {
            return repeated;
        }

        @Override
        public String toString() {
            return "Applied[index=%d, %s%s]"
                    .formatted(
                            index,
                            hasResult() ? "result=" + result : "result unavailable",
                            repeated ? ", repeated" : "");
        }
    }

    /**
     * No member has applied this proposal, and none ever will.
     *
     * @param message one line for a log, whose wording may change
     * @param <R> the result type of the state machine
     */
    record Rejected<R>(FailureReason reason, String message) implements RaftOutcome<R> {}

    /**
     * The command may have been applied, or may still be applied. Proposing it again can apply it
     * twice, unless the retry has the same request id in a session.
     *
     * @param message one line for a log, whose wording may change
     * @param <R> the result type of the state machine
     */
    record Unknown<R>(FailureReason reason, String message) implements RaftOutcome<R> {}
}

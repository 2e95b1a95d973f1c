package io.jangada.client.internal.retry;

/**
 * The retry policy's decision after a failed attempt.
 *
 * <p>Internal to Jangada: public only for its other modules.
 */
public sealed interface Decision {

    /** Retry after waiting at least {@code delayNanos}. */
    record Again(long delayNanos) implements Decision {
        public Again {
            if (delayNanos < 0) {
                throw new IllegalArgumentException(
                        "delayNanos must not be negative, was " + delayNanos);
            }
        }
    }

    /** Stop retrying and report the failure to the caller. */
    record GiveUp(Outcome outcome) implements Decision {}

    /** Whether a call that was given up may have taken effect. */
    enum Outcome {
        /** The call had no effect and never will. */
        FAILED,
        /** The call may have been applied, or may still be applied later. */
        UNKNOWN
    }
}

package io.jangada.node.session;

import java.util.Objects;

/**
 * Identifies one request of a session. Every attempt of the request carries the same session and
 * sequence number. {@link RequestTracker} allocates these ids.
 *
 * @param sequence the number of the request within its session, from 1
 * @param firstIncomplete the lowest sequence number that the client may still send. The cluster
 *     drops the responses below it, and refuses those requests from then on. It may rise between
 *     two attempts
 */
public record RequestId(SessionId session, long sequence, long firstIncomplete) {
    /**
     * Validates the values.
     *
     * @throws IllegalArgumentException unless {@code 1 <= firstIncomplete <= sequence}, and the
     *     difference is less than {@link SessionLimits#WINDOW}
     */
    public RequestId {
        Objects.requireNonNull(session, "session");
        if (sequence < 1) {
            throw new IllegalArgumentException("sequence must be positive, was " + sequence);
        }
        long lowest = Math.max(1, sequence - SessionLimits.WINDOW + 1);
        if (firstIncomplete < lowest || firstIncomplete > sequence) {
            throw new IllegalArgumentException(
                    "firstIncomplete must be from "
                            + lowest
                            + " to "
                            + sequence
                            + " for sequence "
                            + sequence
                            + ", was "
                            + firstIncomplete);
        }
    }
}

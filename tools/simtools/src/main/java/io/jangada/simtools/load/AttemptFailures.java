package io.jangada.simtools.load;

import io.jangada.client.internal.retry.Failure;
import io.jangada.sim.world.Answer;

/** Gives the simulator's failures to the retry policy of the real client. */
final class AttemptFailures {
    private AttemptFailures() {}

    static Failure of(Answer.Failure failure) {
        return switch (failure) {
            case NOT_SENT -> Failure.NOT_SENT;
            case UNAVAILABLE -> Failure.UNAVAILABLE;
            case REFUSED -> Failure.REFUSED;
        };
    }
}

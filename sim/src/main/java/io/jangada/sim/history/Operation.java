package io.jangada.sim.history;

import org.jspecify.annotations.Nullable;

/**
 * One request of one client, with its invocation time and outcome. All clients share one clock, and
 * two events with the same time count as concurrent.
 */
public record Operation(int client, Request request, long invoked, Outcome outcome) {
    /** Rejects a response that precedes the invocation. */
    public Operation {
        if (outcome instanceof Outcome.Answered answered && answered.at() < invoked) {
            throw new IllegalArgumentException(
                    "the response %s precedes the invocation at %d".formatted(answered, invoked));
        }
    }

    /** Returns an operation that received a response. */
    public static Operation answered(
            int client, Request request, long invoked, long returned, Response response) {
        return new Operation(client, request, invoked, new Outcome.Answered(returned, response));
    }

    /** Returns an operation that may or may not have taken effect. */
    public static Operation unknown(int client, Request request, long invoked) {
        return new Operation(client, request, invoked, new Outcome.Unknown());
    }

    /** Returns an operation that certainly had no effect. */
    public static Operation failed(int client, Request request, long invoked) {
        return new Operation(client, request, invoked, new Outcome.Failed());
    }

    /** Returns the time of the response, or {@link Long#MAX_VALUE} if there was none. */
    public long returned() {
        return outcome instanceof Outcome.Answered answered ? answered.at() : Long.MAX_VALUE;
    }

    /** Returns the response, or null if there was none. */
    public @Nullable Response response() {
        return outcome instanceof Outcome.Answered answered ? answered.response() : null;
    }

    /** Returns whether this is a write whose outcome is unknown. */
    boolean isIndeterminateWrite() {
        return outcome instanceof Outcome.Unknown && !request.changes().isEmpty();
    }

    @Override
    public String toString() {
        String prefix = "client " + client + " " + request;
        return switch (outcome) {
            case Outcome.Answered answered ->
                    "%s in [%d, %d] -> %s"
                            .formatted(prefix, invoked, answered.at(), answered.response());
            case Outcome.Unknown ignored -> "%s in [%d, ?]".formatted(prefix, invoked);
            case Outcome.Failed ignored -> "%s at %d, failed".formatted(prefix, invoked);
        };
    }
}

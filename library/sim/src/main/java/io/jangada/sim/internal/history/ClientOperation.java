package io.jangada.sim.internal.history;

import org.jspecify.annotations.Nullable;

/**
 * One request of one client, with its invocation time and outcome. All clients share one clock, and
 * two events with the same time count as concurrent.
 */
public record ClientOperation(int client, Request request, long invoked, OperationOutcome outcome) {
    /** Rejects a response that precedes the invocation. */
    public ClientOperation {
        if (outcome instanceof OperationOutcome.Answered answered && answered.at() < invoked) {
            throw new IllegalArgumentException(
                    "the response %s precedes the invocation at %d".formatted(answered, invoked));
        }
    }

    /** Returns an operation that received a response. */
    public static ClientOperation answered(
            int client, Request request, long invoked, long returned, Response response) {
        return new ClientOperation(
                client, request, invoked, new OperationOutcome.Answered(returned, response));
    }

    /** Returns an operation that may or may not have taken effect. */
    public static ClientOperation unknown(int client, Request request, long invoked) {
        return new ClientOperation(client, request, invoked, new OperationOutcome.Unknown());
    }

    /** Returns an operation that certainly had no effect. */
    public static ClientOperation failed(int client, Request request, long invoked) {
        return new ClientOperation(client, request, invoked, new OperationOutcome.Failed());
    }

    /** Returns the time of the response, or {@link Long#MAX_VALUE} if there was none. */
    public long returned() {
        return outcome instanceof OperationOutcome.Answered answered
                ? answered.at()
                : Long.MAX_VALUE;
    }

    /** Returns the response, or null if there was none. */
    public @Nullable Response response() {
        return outcome instanceof OperationOutcome.Answered answered ? answered.response() : null;
    }

    /** Returns whether this is a write whose outcome is unknown. */
    boolean isIndeterminateWrite() {
        return outcome instanceof OperationOutcome.Unknown && !request.changes().isEmpty();
    }

    @Override
    public String toString() {
        String prefix = "client " + client + " " + request;
        return switch (outcome) {
            case OperationOutcome.Answered answered ->
                    "%s in [%d, %d] -> %s"
                            .formatted(prefix, invoked, answered.at(), answered.response());
            case OperationOutcome.Unknown ignored -> "%s in [%d, ?]".formatted(prefix, invoked);
            case OperationOutcome.Failed ignored -> "%s at %d, failed".formatted(prefix, invoked);
        };
    }
}

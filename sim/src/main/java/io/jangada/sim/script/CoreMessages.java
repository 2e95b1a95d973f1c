package io.jangada.sim.script;

import io.jangada.raft.Input;
import io.jangada.raft.Message;

/**
 * Removes the lease waiver, which a member adds to a heartbeat's round outside its core. A recorded
 * message then equals the one that the other core sent or received.
 */
final class CoreMessages {
    private static final long WAIVER = 1L << 55;

    private CoreMessages() {}

    static Message of(Message message) {
        return switch (message) {
            case Message.Heartbeat(long term, long match, long commit, long round) ->
                    new Message.Heartbeat(term, match, commit, round & ~WAIVER);
            case Message.HeartbeatReply(long term, long round, long match) ->
                    new Message.HeartbeatReply(term, round & ~WAIVER, match);
            default -> message;
        };
    }

    static Input of(Input input) {
        return input instanceof Input.Receive(var from, var message)
                ? new Input.Receive(from, of(message))
                : input;
    }
}

package io.jangada.sim.internal.script;

import io.jangada.node.internal.wire.PeerCodec;
import io.jangada.raft.internal.Input;

/**
 * Removes the lease waiver, which a member adds to a heartbeat's round outside its core. A recorded
 * message then equals the one that the other core sent or received.
 */
final class CoreMessages {

    private CoreMessages() {}

    static Input of(Input input) {
        return input instanceof Input.Receive(var from, var message)
                ? new Input.Receive(from, PeerCodec.withLeaderRound(message))
                : input;
    }
}

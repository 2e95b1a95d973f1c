package io.jangada.node.internal.context;

import io.jangada.node.internal.protocol.Facts;
import io.jangada.node.internal.protocol.Protocol;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.queue.DriverInbox;
import io.jangada.raft.internal.Input;

/** The driver as its parts see it. Raft thread only. */
public interface ProtocolRunner {
    /** Steps the protocol and executes its outputs, which may call the calling part again. */
    void step(ProtocolInput input);

    default void stepCore(Input input) {
        step(new ProtocolInput.Core(input));
    }

    /** Handles a frame that was held for a batch. */
    void receive(DriverInbox.FrameReceived received);

    /** The protocol, for reading only. */
    Protocol protocol();

    /** The facts that a step would be given now. */
    Facts facts();

    KnownLeader leader();
}

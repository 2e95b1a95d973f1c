package io.jangada.sim.internal.cluster;

import io.jangada.node.internal.wire.EntryCodec;
import io.jangada.node.internal.wire.NodeCommand;
import io.jangada.node.storage.Payload;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Output;
import io.jangada.raft.internal.Raft;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** One step of a member's core, which {@code raft} has just taken. */
public record CoreStep(Raft raft, Input input, List<Payload> payloads, List<Output> outputs) {
    /** Returns the node command that this step has appended to the leader's log, or null. */
    public @Nullable NodeCommand proposedCommand() {
        return input instanceof Input.Propose
                        && EntryCodec.decode(payloads.getFirst()) instanceof NodeCommand command
                        && outputs.stream().anyMatch(Output.Append.class::isInstance)
                ? command
                : null;
    }
}

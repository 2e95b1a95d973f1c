package io.jangada.node.internal.snapshot;

import io.jangada.node.Config;
import io.jangada.node.internal.apply.Applier;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.queue.DriverLog;
import io.jangada.node.storage.Journal;
import io.jangada.raft.Input;
import io.jangada.raft.Raft;

import java.util.function.Consumer;

/**
 * The parts of a member that its snapshot code works with on the Raft thread.
 *
 * @param raft the core, only to be read
 * @param protocol steps the protocol and executes the outputs, which may call the snapshot code
 *     again
 */
public record SnapshotContext(
        Config config,
        Raft raft,
        Consumer<ProtocolInput> protocol,
        Journal journal,
        SnapshotWorker worker,
        Applier<?> applier,
        DriverLog log) {
    void step(Input input) {
        protocol.accept(new ProtocolInput.Core(input));
    }
}

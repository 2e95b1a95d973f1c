package io.jangada.node.internal.snapshot;

import io.jangada.node.Config;
import io.jangada.node.internal.apply.Applier;
import io.jangada.node.internal.protocol.Protocol;
import io.jangada.node.internal.protocol.ProtocolInput;
import io.jangada.node.internal.queue.DriverLog;
import io.jangada.node.internal.storage.WriteAheadLog;
import io.jangada.raft.internal.Input;
import io.jangada.raft.internal.Raft;

import java.util.function.Consumer;

/**
 * The parts of a member that its snapshot code works with on the Raft thread.
 *
 * @param protocol only to be read
 * @param stepper steps the protocol and executes the outputs, which may call the snapshot code
 *     again
 */
public record SnapshotContext(
        Config config,
        Protocol protocol,
        Consumer<ProtocolInput> stepper,
        WriteAheadLog wal,
        SnapshotWorker worker,
        Applier<?> applier,
        DriverLog log) {
    /** The core, only to be read. */
    public Raft raft() {
        return protocol.core();
    }

    boolean isRebasing() {
        return protocol.pendingRebase() != null;
    }

    void step(Input input) {
        step(new ProtocolInput.Core(input));
    }

    void step(ProtocolInput input) {
        stepper.accept(input);
    }
}

package io.jangada.simtools.storage;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;
import io.jangada.raft.ServerId;
import io.jangada.sim.internal.check.InvariantOracle;

import java.util.ArrayList;
import java.util.List;

/**
 * A state machine that keeps every command, and reports its commands and snapshots to the oracle.
 */
final class CommandListMachine implements StateMachine<Integer> {
    private final InvariantOracle oracle;
    private final ServerId id;
    private final List<String> commands = new ArrayList<>();
    private long index;

    /** Whether a restore is not reported yet, because its index arrives afterwards. */
    private boolean restored;

    CommandListMachine(InvariantOracle oracle, ServerId id) {
        this.oracle = oracle;
        this.id = id;
    }

    List<String> commands() {
        return commands;
    }

    private long digest() {
        return commands.hashCode() | 1L << 32;
    }

    @Override
    public Integer apply(long index, Bytes command) {
        commands.add(command.text());
        oracle.applied(id, index, command, digest());
        return commands.size();
    }

    @Override
    public void applied(long index) {
        this.index = index;
        if (restored) {
            restored = false;
            oracle.snapshotRestored(id, index, digest(), digest());
        }
    }

    @Override
    public Image snapshot() {
        oracle.snapshotTaken(id, index, digest(), digest());
        return Image.of(Bytes.utf8(String.join("\n", commands)));
    }

    @Override
    public Loader restorer() {
        return Loader.whole(bytes -> {
            commands.clear();
            commands.addAll(bytes.text().lines().toList());
            restored = true;
        });
    }
}

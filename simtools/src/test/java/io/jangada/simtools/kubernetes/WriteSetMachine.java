package io.jangada.simtools.kubernetes;

import io.jangada.node.Image;
import io.jangada.node.Loader;
import io.jangada.node.StateMachine;
import io.jangada.raft.Bytes;

import java.util.Set;
import java.util.function.Consumer;

/** A state machine that keeps every command, and reports each one that it applies or restores. */
record WriteSetMachine(Set<String> writes, Consumer<String> onWrite)
        implements StateMachine<Boolean> {
    @Override
    public Boolean apply(long index, Bytes command) {
        onWrite.accept(command.text());
        return writes.add(command.text());
    }

    @Override
    public Image snapshot() {
        return Image.of(Bytes.utf8(String.join("\n", writes)));
    }

    @Override
    public Loader restorer() {
        return Loader.whole(bytes -> {
            writes.clear();
            bytes.text().lines().forEach(writes::add);
            writes.forEach(onWrite);
        });
    }
}

package io.jangada.simtools.load;

import io.jangada.node.Loader;
import io.jangada.raft.Bytes;

/** A restorer that runs {@code onEnd} once the store has been replaced. */
public record ObservedLoader(Loader store, Runnable onEnd) implements Loader {
    @Override
    public void take(Bytes piece) {
        store.take(piece);
    }

    @Override
    public void end() {
        store.end();
        onEnd.run();
    }
}

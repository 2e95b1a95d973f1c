package io.jangada.database.internal.salvage;

import io.jangada.database.internal.salvage.ValuePatches.Piece;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.internal.salvage.UnreadableValues;
import io.jangada.kv.internal.salvage.UnreadableValues.ValueId;
import io.jangada.kv.store.Store;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One pass over a damaged store that replaces its unreadable values with copies from peers. The
 * pass waits until it has what one step has found, which bounds its memory. Owned by the apply
 * thread.
 */
final class ValueRepair {
    private final Store store;
    private final UnreadableValues values;

    /** The values that the last step has found, each with the bytes received so far. */
    private final Map<ValueId, ByteBuffer> missing = new LinkedHashMap<>();

    private @Nullable Bytes request;
    private long compactRevision;
    private boolean patched;
    private boolean keysCorrupt;

    ValueRepair(Store store) {
        this.store = store;
        this.values = new UnreadableValues(store);
    }

    /** Does about {@code bytes} of work, and returns whether the pass has ended. */
    boolean step(int bytes) {
        if (missing.isEmpty()) {
            update(() ->
                    values.search(bytes)
                            .forEach(id -> missing.put(id, ByteBuffer.allocate(id.size()))));
        } else if (store.compactRevision() != compactRevision) {
            update(() -> missing.keySet().removeIf(id -> !values.isUnreadable(id)));
        }
        compactRevision = store.compactRevision();
        return keysCorrupt || (missing.isEmpty() && values.isSearchComplete());
    }

    void apply(Bytes patch) {
        update(() -> ValuePatches.decode(patch).forEach(this::add));
    }

    private void add(Piece piece) {
        ByteBuffer received = missing.get(piece.id());
        if (received == null || received.position() != piece.offset()) {
            return;
        }
        if (!received.put(piece.bytes().buffer()).hasRemaining()) {
            values.overwrite(piece.id(), Value.copyOf(received.flip()));
            missing.remove(piece.id());
            patched = true;
        }
    }

    /** Changes {@link #missing}, and then the request. */
    private void update(Runnable change) {
        try {
            change.run();
        } catch (EngineException failure) {
            failure.throwUnlessCorruption();
            keysCorrupt = true;
            missing.clear();
        }
        List<Piece> wanted = new ArrayList<>();
        missing.forEach(
                (id, received) -> wanted.add(new Piece(id, received.position(), Value.EMPTY)));
        request = ValuePatches.encode(wanted);
    }

    /** Null unless the pass waits for a peer. */
    @Nullable Bytes request() {
        return request;
    }

    /** Whether the pass has replaced a value. */
    boolean hasPatched() {
        return patched;
    }
}

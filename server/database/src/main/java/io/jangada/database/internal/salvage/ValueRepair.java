package io.jangada.database.internal.salvage;

import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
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
    private static final int FORMAT = 1;

    /** The bytes of values in one patch. A larger value takes several. */
    private static final int VALUE_BYTES_MAX = 512 << 10;

    /** The bytes of a value from {@code offset} on. They are empty in a request. */
    private record Piece(ValueId id, int offset, Value bytes) {}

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
        update(() -> decode(patch).forEach(this::add));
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
        request = encode(wanted);
    }

    /** Null unless the pass waits for a peer. */
    @Nullable Bytes request() {
        return request;
    }

    /** Whether the pass has replaced a value. */
    boolean hasPatched() {
        return patched;
    }

    /** Encodes a request or a patch; null for no pieces. */
    private static @Nullable Bytes encode(List<Piece> pieces) {
        FieldEncoder to = new FieldEncoder();
        to.oneByte(FORMAT);
        for (Piece piece : pieces) {
            to.key(piece.id.key());
            to.unsigned(piece.id.revision());
            to.unsigned(piece.id.size());
            to.unsigned(piece.offset);
            to.value(piece.bytes);
        }
        return pieces.isEmpty() ? null : to.bytes();
    }

    /** Returns no pieces for a malformed message, or one of a later release. */
    private static List<Piece> decode(Bytes message) {
        FieldDecoder from = new FieldDecoder(message, IllegalArgumentException::new);
        List<Piece> pieces = new ArrayList<>();
        try {
            boolean known = from.oneByte() == FORMAT;
            while (known && from.remaining() > 0) {
                ValueId id =
                        new ValueId(from.key(), from.unsigned(), Math.toIntExact(from.unsigned()));
                Piece piece = new Piece(id, Math.toIntExact(from.unsigned()), from.value());
                if (piece.offset < 0 || (long) piece.offset + piece.bytes.size() > id.size()) {
                    return List.of();
                }
                pieces.add(piece);
            }
            return pieces;
        } catch (IllegalArgumentException | ArithmeticException malformed) {
            return List.of();
        }
    }

    /** Returns what {@code store} can read of a peer's request; null for nothing. */
    static @Nullable Bytes patchFor(Store store, Bytes request) {
        List<Piece> pieces = new ArrayList<>();
        int room = VALUE_BYTES_MAX;
        for (Piece wanted : decode(request)) {
            Value value = room == 0 ? null : read(store, wanted.id);
            if (value != null) {
                int size = Math.min(room, value.size() - wanted.offset);
                Value bytes = Value.copyOf(value.buffer().slice(wanted.offset, size));
                pieces.add(new Piece(wanted.id, wanted.offset, bytes));
                room -= size;
            }
        }
        return encode(pieces);
    }

    private static @Nullable Value read(Store store, ValueId id) {
        long revision = Math.max(id.revision(), store.compactRevision());
        try {
            if (store.range(Range.of(KeyRange.of(id.key())).at(revision))
                    instanceof Result.RangeResult range) {
                for (KeyValue pair : range.kvs()) {
                    // After a compaction, this may be a later version.
                    if (pair.modRevision() == id.revision() && pair.value().size() == id.size()) {
                        return pair.value();
                    }
                }
            }
        } catch (EngineException failure) {
            failure.throwUnlessCorruption();
        }
        return null;
    }
}

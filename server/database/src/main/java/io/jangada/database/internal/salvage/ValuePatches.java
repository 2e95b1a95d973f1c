package io.jangada.database.internal.salvage;

import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyValue;
import io.jangada.kv.Range;
import io.jangada.kv.Result;
import io.jangada.kv.Value;
import io.jangada.kv.engine.EngineException;
import io.jangada.kv.internal.salvage.UnreadableValues.ValueId;
import io.jangada.kv.store.Store;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/** The messages with which a damaged store gets single values from another member's store. */
final class ValuePatches {
    private static final int FORMAT = 1;

    /** The bytes of values in one patch. A larger value takes several. */
    private static final int VALUE_BYTES_MAX = 512 << 10;

    /** The bytes of a value from {@code offset} on. They are empty in a request. */
    record Piece(ValueId id, int offset, Value bytes) {}

    private ValuePatches() {}

    /** Returns null for no pieces. */
    static @Nullable Bytes encode(List<Piece> pieces) {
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
    static List<Piece> decode(Bytes message) {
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

    /** Returns what {@code store} can read of a request; null for nothing. */
    static @Nullable Bytes read(Store store, Bytes request) {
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

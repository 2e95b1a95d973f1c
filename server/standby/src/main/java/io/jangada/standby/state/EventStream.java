package io.jangada.standby.state;

import io.jangada.database.internal.codec.FieldDecoder;
import io.jangada.database.internal.codec.FieldEncoder;
import io.jangada.database.internal.codec.MalformedCommand;
import io.jangada.kv.Key;
import io.jangada.kv.KeyValue;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Reads the encoded events of whole revisions, from pieces that may end at any byte. */
public final class EventStream {
    private final IntFunction<Bytes> pieces;
    private final int pieceCount;
    private int nextPiece;
    private Bytes unread = Bytes.EMPTY;
    private @Nullable KeyValue peeked;
    private long count;

    EventStream(IntFunction<Bytes> pieces, int pieceCount) {
        this.pieces = pieces;
        this.pieceCount = pieceCount;
    }

    public static void write(KeyValue event, FieldEncoder to) {
        int start = to.beginRecord();
        to.signed(event.modRevision());
        to.key(event.key());
        to.signed(event.version());
        if (!event.isTombstone()) {
            to.signed(event.createRevision());
            to.signed(event.lease());
            to.value(event.value());
        }
        to.endRecord(start);
    }

    /** Decodes a piece that ends with a whole event. */
    public static void readAll(Bytes piece, Consumer<KeyValue> to) {
        EventStream events = new EventStream(_ -> piece, 1);
        while (events.hasRevision()) {
            events.nextRevision().forEachRemaining(to);
        }
    }

    /** Returns a stream that reads on from here by itself. */
    EventStream fork() {
        EventStream fork = new EventStream(pieces, pieceCount);
        fork.nextPiece = nextPiece;
        fork.unread = unread;
        fork.peeked = peeked;
        return fork;
    }

    boolean hasRevision() {
        return peek() != null;
    }

    /** The number of events that were read. */
    long count() {
        return count;
    }

    /** The events of the next revision, which must exist. */
    Iterator<KeyValue> nextRevision() {
        long revision = Objects.requireNonNull(peek()).modRevision();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                KeyValue event = peek();
                return event != null && event.modRevision() == revision;
            }

            @Override
            public KeyValue next() {
                KeyValue event = Objects.requireNonNull(peek());
                peeked = null;
                count++;
                return event;
            }
        };
    }

    private @Nullable KeyValue peek() {
        if (peeked == null && fill()) {
            int size = take(Integer.BYTES).buffer().getInt();
            FieldDecoder from = new FieldDecoder(take(size), MalformedCommand::new);
            peeked = decode(from);
            from.requireEnd();
        }
        return peeked;
    }

    private static KeyValue decode(FieldDecoder from) {
        long revision = from.signed();
        Key key = from.key();
        long version = from.signed();
        if (version == 0) {
            return KeyValue.tombstone(key, revision);
        }
        long createRevision = from.signed();
        long lease = from.signed();
        return new KeyValue(key, createRevision, revision, version, from.value(), lease);
    }

    /** Returns whether any byte is left. */
    private boolean fill() {
        while (unread.isEmpty() && nextPiece < pieceCount) {
            unread = pieces.apply(nextPiece++);
        }
        return !unread.isEmpty();
    }

    private Bytes take(int size) {
        if (size >= 0 && size <= unread.size()) {
            Bytes taken = unread.slice(0, size);
            unread = unread.slice(size, unread.size());
            return taken;
        }
        FieldEncoder joined = new FieldEncoder();
        while (joined.size() != size) {
            if (size < 0 || !fill()) {
                throw new MalformedCommand("an event of " + size + " bytes is cut short");
            }
            joined.append(take(Math.min(unread.size(), size - joined.size())));
        }
        return joined.bytes();
    }
}

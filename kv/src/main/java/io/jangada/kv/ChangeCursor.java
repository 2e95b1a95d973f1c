package io.jangada.kv;

import org.jspecify.annotations.Nullable;

/** A position between two changes, in write order. It reads no values. Used by one thread. */
interface ChangeCursor {

    /** The next change; null if there is none yet. */
    @Nullable Version peek();

    /** Moves past the change that {@link #peek} returned. */
    void advance();

    /** Returns an independent cursor at the same position. */
    ChangeCursor fork();

    /** The place of a change in an engine. */
    record Bookmark(Records.Position position, long unread) {}

    /** The place of the change that {@link #peek} returned; null if this cursor cannot seek. */
    default @Nullable Bookmark bookmark() {
        return null;
    }

    /** Moves a new cursor to a bookmark in its first revision. */
    default void moveTo(Bookmark bookmark) {
        throw new UnsupportedOperationException("only a cursor on an engine has bookmarks");
    }

    /** Tells the cursor that this many are in use together, and share the memory of one. */
    default void shareReadAhead(int cursors) {}
}

package io.jangada.kv.internal.mvcc;

import io.jangada.kv.KeyVersion;

import org.jspecify.annotations.Nullable;

/** A position between two changes, in write order. It reads no values. Used by one thread. */
public interface ChangeCursor {

    /** The next change; null if there is none yet. */
    @Nullable KeyVersion peek();

    /** Moves past the change that {@link #peek} returned. */
    void advance();

    /** Returns an independent cursor at the same position. */
    ChangeCursor fork();

    /** The place of a change in an engine. */
    record Bookmark(long revision, long slot, long unread) {}

    /** The place of the change that {@link #peek} returned; null if this cursor cannot seek. */
    @Nullable Bookmark bookmark();

    /** Moves a new cursor to a bookmark in its first revision. */
    void moveTo(Bookmark bookmark);

    /** Tells the cursor that this many are in use together, and share the memory of one. */
    void shareReadAhead(int cursors);
}

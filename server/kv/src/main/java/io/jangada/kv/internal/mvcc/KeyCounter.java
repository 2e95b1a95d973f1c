package io.jangada.kv.internal.mvcc;

import io.jangada.kv.Key;

/** Counts the live keys of one revision without visiting each. */
public interface KeyCounter {
    long count(KeyInterval keys);

    /** As {@link #count}, for a page that found {@code pageKeys} live keys up to its last one. */
    long countFromPage(KeyInterval keys, long pageKeys, Key last);

    /**
     * Returns the end of {@code keys} that has their last {@code wanted} live ones, and few more.
     */
    KeyInterval tail(KeyInterval keys, long wanted);
}

package io.jangada.kv;

import org.jspecify.annotations.Nullable;

/**
 * A watch event: one change of one key.
 *
 * @param kv the new version, or the {@link KeyValue#isTombstone tombstone} of a deletion
 * @param prev the previous version; null if the key did not exist, or if that version was compacted
 *     before the watcher reached this change
 */
public record Event(KeyValue kv, @Nullable KeyValue prev) {}

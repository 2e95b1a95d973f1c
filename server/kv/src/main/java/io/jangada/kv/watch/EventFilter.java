package io.jangada.kv.watch;

import io.jangada.kv.KeyRange;
import io.jangada.kv.KeyVersion;

/**
 * The events that a watcher receives.
 *
 * @param previous whether they carry the previous versions
 */
public record EventFilter(KeyRange keyRange, boolean puts, boolean deletes, boolean previous) {
    boolean acceptsType(KeyVersion change) {
        return change.isTombstone() ? deletes : puts;
    }

    boolean accepts(KeyVersion change) {
        return acceptsType(change) && keyRange.contains(change.key());
    }
}

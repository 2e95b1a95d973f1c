package io.jangada.kv;

/**
 * The events that a watcher receives.
 *
 * @param previous whether they carry the previous versions
 */
record EventFilter(Span span, boolean puts, boolean deletes, boolean previous) {
    boolean acceptsType(Version change) {
        return change.isTombstone() ? deletes : puts;
    }

    boolean accepts(Version change) {
        return acceptsType(change) && span.contains(change.key());
    }
}

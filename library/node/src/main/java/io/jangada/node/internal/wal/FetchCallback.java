package io.jangada.node.internal.wal;

import io.jangada.node.storage.Payload;
import io.jangada.raft.Entries;

import java.util.List;

/** Receives the entries that were fetched from the write-ahead log. */
@FunctionalInterface
public interface FetchCallback {
    /**
     * Delivers the entries, starting at the requested index, with one payload each. Both are empty
     * if the log no longer holds the first entry, or if it is damaged. The caller must compare the
     * terms with those in its Raft log, which may have been truncated and overwritten since the
     * request.
     */
    void fetched(Entries entries, List<Payload> payloads);
}

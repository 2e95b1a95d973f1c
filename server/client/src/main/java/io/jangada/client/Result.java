package io.jangada.client;

import java.util.List;
import java.util.Optional;

/** The response to an {@link Operation} or to a compaction. */
public sealed interface Result {

    /** Returns the response header. */
    Header header();

    /**
     * The result of a put. {@code previous} is present only if it was requested and the key
     * existed.
     */
    record Put(Header header, Optional<KeyValue> previous) implements Result {}

    /**
     * The result of a read.
     *
     * @param more whether the limit left out some keys
     * @param count the number of keys in the range, regardless of the limit
     */
    record Get(Header header, List<KeyValue> kvs, boolean more, long count) implements Result {
        public Get {
            kvs = List.copyOf(kvs);
        }
    }

    /** The result of a delete: the number of deleted keys and, if requested, their last values. */
    record Delete(Header header, long deleted, List<KeyValue> previous) implements Result {
        public Delete {
            previous = List.copyOf(previous);
        }
    }

    /**
     * The result of a transaction: whether the success branch ran, and the result of each operation
     * that ran, in order.
     */
    record Txn(Header header, boolean succeeded, List<Result> results) implements Result {
        public Txn {
            results = List.copyOf(results);
        }
    }

    /** The result of a compaction. */
    record Compact(Header header) implements Result {}

    /**
     * Identifies the responding cluster and member, the store revision and the Raft term. IDs are
     * unsigned. In the nested results of a transaction, only the revision is set.
     */
    record Header(long clusterId, long memberId, long revision, long term) {}
}

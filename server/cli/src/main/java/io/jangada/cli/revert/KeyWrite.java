package io.jangada.cli.revert;

import com.google.protobuf.ByteString;

import io.jangada.client.Client;
import io.jangada.client.Compare;
import io.jangada.client.KeyValue;
import io.jangada.client.Operation;
import io.jangada.client.Range;

import org.jspecify.annotations.Nullable;

/**
 * The put or delete that reverts one key.
 *
 * @param baseModRevision the key's mod revision at the base revision; 0 if it did not exist
 * @param value null for a delete
 */
record KeyWrite(ByteString key, long baseModRevision, @Nullable ByteString value, long lease) {
    /** More than the tags, lengths and numbers of a compare, a write and a read. */
    private static final int FRAMING_BYTES = 96;

    /** Holds while the key is as it was at the base revision. */
    Compare guard() {
        return new Compare.Numeric(
                key, Compare.Property.MOD_REVISION, Compare.Relation.EQUAL, baseModRevision);
    }

    Operation operation() {
        return value == null
                ? Operation.Delete.of(Range.key(key))
                : Operation.Put.of(key, value).lease(lease);
    }

    Operation read() {
        return Operation.Get.of(Range.key(key));
    }

    /** An upper bound of what the three add to a request. */
    long requestBytes() {
        return 3L * key.size() + (value == null ? 0 : value.size()) + FRAMING_BYTES;
    }

    /** Whether the key already is what this write would make it. */
    boolean isSatisfiedBy(@Nullable KeyValue current) {
        return current == null
                ? value == null
                : current.value().equals(value) && current.lease() == lease;
    }

    boolean isLeaseGone(Client client) {
        return lease != 0 && client.leaseTimeToLive(lease, false).ttl() < 0;
    }

    KeyWrite withoutLease() {
        return new KeyWrite(key, baseModRevision, value, 0);
    }
}

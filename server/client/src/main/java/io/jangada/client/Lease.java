package io.jangada.client;

import com.google.protobuf.ByteString;

import io.jangada.client.Result.Header;

import java.util.List;

/**
 * A granted or renewed lease. Its keys are deleted unless it is renewed within {@code ttl} seconds.
 */
public record Lease(Header header, long id, long ttl) {

    /**
     * The remaining time to live (TTL) of a lease.
     *
     * @param ttl the remaining seconds; -1 if the lease does not exist
     * @param grantedTtl the seconds that each renewal restores
     * @param keys the attached keys, if they were requested
     */
    public record Left(Header header, long id, long ttl, long grantedTtl, List<ByteString> keys) {
        public Left {
            keys = List.copyOf(keys);
        }
    }

    /** The IDs of all leases. */
    public record All(Header header, List<Long> ids) {
        public All {
            ids = List.copyOf(ids);
        }
    }
}

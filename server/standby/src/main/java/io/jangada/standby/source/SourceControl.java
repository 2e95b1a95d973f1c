package io.jangada.standby.source;

import io.jangada.kv.Histories;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls of a {@link SourceConnection} that concern the source's role, and not its data. */
public interface SourceControl {
    /** What kind of cluster the source is. */
    enum Role {
        ETCD,
        /** Jangada that takes writes, and has never been a standby. */
        PRIMARY,
        PROMOTED,
        FENCED,
        STANDBY
    }

    /**
     * @param histories at least as new as the connection's latest position
     * @param bytes the size of its data as it counts it
     */
    record Description(Role role, Histories histories, long bytes) {}

    CompletableFuture<Description> describe();

    /** The client URLs that its members advertise. */
    CompletableFuture<List<String>> clientUrls();

    /** The IDs of its fences, including other standbys' and etcd's own CORRUPT alarms. */
    CompletableFuture<List<Long>> fences();

    /**
     * Completes once the source refuses all changes of keys and leases. It fails as {@code REFUSED}
     * if the source cannot be fenced.
     *
     * @param successor the standby's endpoints, for the source's messages
     */
    CompletableFuture<Void> raiseFence(long id, String successor);

    /**
     * Describes a member that may stop authorizing administrative calls behind a fence, as in
     * "member a runs etcd 3.4.23"; empty if there is none.
     */
    CompletableFuture<String> findUnsafeMember();

    /** The whole seconds for which it still keeps a lease; negative once that has expired. */
    CompletableFuture<Long> leaseSecondsLeft(long id);

    /** Lets a fenced Jangada take writes again, by a forced promotion. */
    CompletableFuture<Void> resume();

    /** Has no effect unless the source has this fence. */
    CompletableFuture<Void> liftFence(long id);

    /** Fails as {@code REFUSED} unless the source reaches this standby at these endpoints. */
    CompletableFuture<Void> checkReaches(String endpoints, long clusterId);

    /** Makes the source a standby of the cluster that has taken over behind this fence. */
    CompletableFuture<Void> follow(String endpoints, long fenceId);
}

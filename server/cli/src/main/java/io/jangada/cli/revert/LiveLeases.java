package io.jangada.cli.revert;

import io.jangada.client.Client;

import java.util.HashMap;
import java.util.Map;

/** Asks the cluster whether leases exist, and caches the answers. */
final class LiveLeases {
    private static final int CACHED_MAX = 10_000;

    private final Client client;
    private final Map<Long, Boolean> gone = new HashMap<>();

    LiveLeases(Client client) {
        this.client = client;
    }

    /** False for 0, which means no lease. */
    boolean isGone(long lease) {
        if (gone.size() >= CACHED_MAX) {
            gone.clear();
        }
        return lease != 0
                && gone.computeIfAbsent(lease, id -> client.leaseTimeToLive(id, false).ttl() < 0);
    }
}

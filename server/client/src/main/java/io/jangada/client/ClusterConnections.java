package io.jangada.client;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.jangada.client.internal.Endpoint;
import io.jangada.client.internal.retry.Endpoints;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The endpoints that a call may use, with a gRPC channel for each and their shared failure state.
 *
 * @param endpoints selects the endpoint for each attempt
 * @param credentials the auth token source; null if the client has no user
 */
record ClusterConnections(
        List<Endpoint> servers,
        List<ManagedChannel> channels,
        Endpoints endpoints,
        @Nullable TokenCredentials credentials) {

    ClusterConnections {
        if (servers.size() != endpoints.count() || channels.size() != endpoints.count()) {
            throw new IllegalArgumentException(
                    "expected %d servers and channels, got %d and %d"
                            .formatted(endpoints.count(), servers.size(), channels.size()));
        }
    }

    /** Returns the options that every call starts from. */
    CallOptions callOptions() {
        return credentials == null
                ? CallOptions.DEFAULT
                : CallOptions.DEFAULT.withCallCredentials(credentials);
    }

    /** Returns connections to this one endpoint, with a failure state of their own. */
    ClusterConnections pinnedTo(int endpoint) {
        return new ClusterConnections(
                List.of(servers.get(endpoint)),
                List.of(channel(endpoint)),
                new Endpoints(1, 0),
                credentials);
    }

    ManagedChannel channel(int endpoint) {
        return channels.get(endpoint);
    }

    boolean isClosed() {
        return channels.getFirst().isShutdown();
    }

    String name(int endpoint) {
        return servers.get(endpoint).text();
    }

    /**
     * Records a failure of the endpoint and resets gRPC's reconnect backoff. The retry policy
     * decides when to try the endpoint again; gRPC would wait up to two minutes.
     */
    void recordFailure(int endpoint, long nowNanos, double jitter) {
        endpoints.failed(endpoint, nowNanos, jitter);
        channel(endpoint).resetConnectBackoff();
    }
}

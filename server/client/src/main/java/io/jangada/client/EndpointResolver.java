package io.jangada.client;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.StatusOr;
import io.jangada.client.internal.Endpoint;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Looks up an endpoint's host, and again whenever gRPC loses the connection. gRPC's own resolver
 * takes only what {@link URI} calls a host, which excludes names such as {@code etcd_1}. The
 * channel's synchronization context owns the fields; the JDK caches the results.
 */
final class EndpointResolver extends NameResolver {
    private static final String SCHEME = "jangada-endpoint";

    /** The channel's target. The factory holds the endpoint, so the target need not spell it. */
    static final String TARGET = SCHEME + ":///server";

    /** How gRPC describes the failure of a call when the host has no address. */
    static final String NO_ADDRESS = "NameResolver returned no usable address";

    private final Endpoint endpoint;
    private final Args args;
    private @Nullable Listener2 listener;
    private boolean resolving;

    private EndpointResolver(Endpoint endpoint, Args args) {
        this.endpoint = endpoint;
        this.args = args;
    }

    static Factory factory(Endpoint endpoint) {
        return new Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new EndpointResolver(endpoint, args);
            }

            @Override
            public String getDefaultScheme() {
                return SCHEME;
            }
        };
    }

    @Override
    public String getServiceAuthority() {
        return endpoint.authority();
    }

    @Override
    public void start(Listener2 next) {
        listener = next;
        refresh();
    }

    @Override
    public void refresh() {
        if (resolving || listener == null) {
            return;
        }
        resolving = true;
        Objects.requireNonNull(args.getOffloadExecutor())
                .execute(() -> {
                    ResolutionResult result =
                            ResolutionResult.newBuilder()
                                    .setAddressesOrError(StatusOr.fromValue(lookUp()))
                                    .build();
                    args.getSynchronizationContext().execute(() -> publish(result));
                });
    }

    /**
     * Returns no address for an unknown host. For an error, gRPC would log a warning with a stack
     * trace at every attempt.
     */
    private List<EquivalentAddressGroup> lookUp() {
        int port = endpoint.port();
        try {
            return Arrays.stream(InetAddress.getAllByName(endpoint.host()))
                    .map(ip -> new EquivalentAddressGroup(new InetSocketAddress(ip, port)))
                    .toList();
        } catch (UnknownHostException unknown) {
            return List.of();
        }
    }

    private void publish(ResolutionResult result) {
        resolving = false;
        if (listener != null) {
            listener.onResult2(result);
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}

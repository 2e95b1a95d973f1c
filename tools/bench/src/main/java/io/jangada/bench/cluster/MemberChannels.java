package io.jangada.bench.cluster;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;

import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;

/** Opens gRPC channels to the members of a cluster. The caller shuts each one down. */
public final class MemberChannels {
    private static final int SMALL_WINDOW_BYTES = 1 << 16;

    private final BenchCluster cluster;
    private final ChannelCredentials credentials;
    private List<ClientInterceptor> controlLogin = List.of();

    MemberChannels(BenchCluster cluster, ChannelCredentials credentials) {
        this.cluster = cluster;
        this.credentials = credentials;
    }

    public ManagedChannel connect(int member) {
        return builder(member).intercept(controlLogin).build();
    }

    /** Opens one of the {@link LoadChannels}, which keeps no requests for a retry. */
    public ManagedChannel connectForLoad(int member) {
        return LoadChannels.connect(builder(member).disableRetry());
    }

    /**
     * Opens a channel that uses the connected members on loopback in turn, as etcd's Go client
     * does. It repeats only the calls that no member has read.
     */
    public ManagedChannel connectToAll() {
        var ports = IntStream.range(0, cluster.size()).mapToObj(i -> url(i).getPort()).toList();
        return LoadChannels.connect(
                NettyChannelBuilder.forTarget(LoopbackResolver.target(ports), credentials)
                        .defaultLoadBalancingPolicy("round_robin"));
    }

    /** The flow-control window never grows, so unread responses stay on the server. */
    public ManagedChannel connectWithSmallWindow(int member) {
        return builder(member).flowControlWindow(SMALL_WINDOW_BYTES).build();
    }

    /** Makes the control connections send this token. */
    void useLogin(ClientInterceptor token) {
        controlLogin = List.of(token);
        IntStream.range(0, cluster.members().size()).forEach(cluster::reconnect);
    }

    private NettyChannelBuilder builder(int member) {
        URI url = url(member);
        return NettyChannelBuilder.forAddress(url.getHost(), url.getPort(), credentials);
    }

    private URI url(int member) {
        return URI.create(cluster.clientUrl(member));
    }
}

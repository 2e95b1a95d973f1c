package io.jangada.server.support;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.testing.EtcdProcess;
import io.jangada.testing.FreePorts;

import java.io.IOException;
import java.nio.file.Path;

/** An {@link EtcdProcess} with a gRPC channel. */
public final class RealEtcd implements AutoCloseable {
    private final EtcdProcess process;
    private final ManagedChannel channel;
    private final int port;

    private RealEtcd(EtcdProcess process, ManagedChannel channel, int port) {
        this.port = port;
        this.process = process;
        this.channel = channel;
    }

    /** Starts etcd, or skips the test if it is not installed. */
    public static RealEtcd start(Path directory, String... flags) throws IOException {
        int port = FreePorts.free();
        EtcdProcess process = EtcdProcess.start(directory, port, FreePorts.free(), flags);
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        return new RealEtcd(process, channel, port);
    }

    public ManagedChannel channel() {
        return channel;
    }

    public String endpoint() {
        return "http://127.0.0.1:" + port;
    }

    /** Stops etcd cleanly, so that its database holds every write. */
    public void stop() {
        channel.shutdownNow();
        process.stop();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        process.close();
    }
}

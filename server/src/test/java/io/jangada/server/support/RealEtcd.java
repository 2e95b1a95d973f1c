package io.jangada.server.support;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** An etcd process, as the reference for what tests expect of Jangada. */
public final class RealEtcd implements AutoCloseable {
    private final Process process;
    private final ManagedChannel channel;
    private final int port;

    private RealEtcd(Process process, ManagedChannel channel, int port) {
        this.port = port;
        this.process = process;
        this.channel = channel;
    }

    /** Skips the test if etcd is not installed. */
    public static void assumeInstalled() {
        boolean installed =
                List.of(System.getenv("PATH").split(":")).stream()
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "etcd")));
        if (!installed) {
            System.out.println("SKIP no etcd on the PATH");
        }
        assumeThat(installed).isTrue();
    }

    /** Starts etcd, or skips the test if it is not installed. */
    public static RealEtcd start(Path directory, String... flags) throws IOException {
        assumeInstalled();
        int port = FreePorts.free();
        String client = "http://127.0.0.1:" + port;
        String peer = "http://127.0.0.1:" + FreePorts.free();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "etcd",
                                "--data-dir=" + directory.resolve("data"),
                                "--listen-client-urls=" + client,
                                "--advertise-client-urls=" + client,
                                "--listen-peer-urls=" + peer,
                                "--initial-advertise-peer-urls=" + peer,
                                "--initial-cluster=default=" + peer));
        command.addAll(List.of(flags));
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try {
            // etcd answers no call before it has a leader.
            var _ =
                    MaintenanceGrpc.newBlockingStub(channel)
                            .withWaitForReady()
                            .withDeadlineAfter(Duration.ofMinutes(2))
                            .alarm(AlarmRequest.getDefaultInstance());
        } catch (StatusRuntimeException failed) {
            // With authentication enabled, later releases answer that the call needs a user.
            if (failed.getStatus().getCode() != Status.Code.INVALID_ARGUMENT) {
                channel.shutdownNow();
                process.destroyForcibly();
                throw failed;
            }
        }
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
        process.destroy();
        process.onExit().join();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        process.destroyForcibly().onExit().join();
    }
}

package io.jangada.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.DowngradeRequest;
import io.jangada.api.etcdserverpb.DowngradeResponse;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.cli.CommandRunner;
import io.jangada.cli.text.CommandConsole;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

final class LeaderProbeTest {
    @Test
    void commandLineBlamesAMissingLeaderOnlyIfThereIsNone() throws IOException {
        assertThat(timedOutCommand(0)).contains(": no leader: a majority of the members is down");
        assertThat(timedOutCommand(7)).doesNotContain(": no leader:").contains("did not respond");
    }

    /** Returns the standard error of a command that times out at a member with this leader. */
    private static String timedOutCommand(long leader) throws IOException {
        Server server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(
                                new MaintenanceGrpc.MaintenanceImplBase() {
                                    @Override
                                    public void status(
                                            StatusRequest request,
                                            StreamObserver<StatusResponse> out) {
                                        out.onNext(
                                                StatusResponse.newBuilder()
                                                        .setLeader(leader)
                                                        .build());
                                        out.onCompleted();
                                    }

                                    @Override
                                    public void downgrade(
                                            DowngradeRequest request,
                                            StreamObserver<DowngradeResponse> out) {
                                        out.onError(Status.DEADLINE_EXCEEDED.asException());
                                    }
                                })
                        .build()
                        .start();
        try {
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            CommandConsole console =
                    new CommandConsole(
                            new ByteArrayInputStream(new byte[0]),
                            new ByteArrayOutputStream(),
                            err);
            List<String> command =
                    List.of(
                            "--endpoints=127.0.0.1:" + server.getPort(),
                            "--command-timeout=1m",
                            "--dial-timeout=1m",
                            "downgrade",
                            "cancel");
            assertThat(CommandRunner.run(command, Map.of(), console)).isEqualTo(1);
            String text = err.toString(StandardCharsets.UTF_8);
            assertThat(text).endsWith("Error: context deadline exceeded\n");
            return text;
        } finally {
            server.shutdownNow();
        }
    }
}

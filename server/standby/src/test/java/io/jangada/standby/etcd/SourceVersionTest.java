package io.jangada.standby.etcd;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.api.internal.StatusVersions;
import io.jangada.standby.source.SourceConnection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** A source below cluster version 4 can neither be fenced nor show that it was restored. */
final class SourceVersionTest {
    @TempDir private Path scratch;

    private static final class HeldMember extends MaintenanceGrpc.MaintenanceImplBase {
        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
            out.onNext(
                    StatusResponse.newBuilder()
                            .setUnknownFields(new StatusVersions("0.8.0", 3, 3).toFields())
                            .build());
            out.onCompleted();
        }
    }

    @Test
    void refusesASourceBelowClusterVersion4() throws Exception {
        Server member =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                        .addService(new HeldMember())
                        .build()
                        .start();
        String endpoint = "127.0.0.1:" + member.getPort();
        var settings =
                new SourceSettings(
                        List.of(SourceSettings.Endpoint.parse(endpoint, false)),
                        null,
                        null,
                        null,
                        "",
                        "",
                        false);
        try (SourceConnection source =
                new EtcdSource(settings, scratch).connect(endpoint, List.of())) {
            assertThatThrownBy(() -> source.control().describe().join())
                    .hasMessageContainingAll(
                            "is at cluster version 3", "remove --max-cluster-version");
        } finally {
            member.shutdownNow().awaitTermination();
        }
    }
}

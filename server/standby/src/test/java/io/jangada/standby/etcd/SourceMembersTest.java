package io.jangada.standby.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.Member;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.jangada.api.etcdserverpb.MemberListResponse;
import io.jangada.api.etcdserverpb.ResponseHeader;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.standby.source.SourceConnection;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Every member's version decides whether a fence keeps etcd's authentication. */
final class SourceMembersTest {
    @TempDir private Path scratch;

    private final List<Server> servers = new ArrayList<>();
    private final MemberListResponse.Builder members = MemberListResponse.newBuilder();

    private final class FakeMember
            implements MaintenanceGrpc.AsyncService, ClusterGrpc.AsyncService {
        private final StatusResponse.Builder status = StatusResponse.newBuilder();

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
            out.onNext(status.build());
            out.onCompleted();
        }

        @Override
        public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> out) {
            out.onNext(members.build());
            out.onCompleted();
        }
    }

    private void start(String name, String version, String storageVersion) throws IOException {
        int id = members.getMembersCount() + 1;
        Member.Builder listed = members.addMembersBuilder().setID(id).setName(name);
        if (version.equals("unstarted")) {
            return;
        }
        FakeMember member = new FakeMember();
        member.status.setHeader(ResponseHeader.newBuilder().setMemberId(id));
        member.status.setVersion(version).setStorageVersion(storageVersion);
        var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
        servers.add(
                NettyServerBuilder.forAddress(address)
                        .addService(MaintenanceGrpc.bindService(member))
                        .addService(ClusterGrpc.bindService(member))
                        .build()
                        .start());
        listed.addClientURLs("http://127.0.0.1:" + servers.getLast().getPort());
    }

    @AfterEach
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    3.4.45 | '' | 3.5.36 | member a runs etcd 3.4.45
                    3.5.36 | '' | 3.5.9 | member b runs etcd 3.5.9
                    3.6.4 | 3.5.0 | 3.5.35 | member b runs etcd 3.5.35
                    3.5.36 | '' | unstarted | member b does not respond, and may run an older etcd
                    3.5.36 | '' | 3.5.100 | ''
                    3.7.4 | 3.7.0 | unstarted | ''
                    """)
    void findsTheMemberThatAFenceWouldOpen(
            String first, String storage, String second, String expected) throws IOException {
        start("a", first, storage);
        start("b", second, "");
        var settings = new SourceSettings(List.of(), null, null, null, "", "", false);

        try (SourceConnection source =
                new EtcdSource(settings, scratch)
                        .connect(members.getMembers(0).getClientURLs(0), List.of())) {
            assertThat(source.control().findUnsafeMember().join()).isEqualTo(expected);
        }
    }
}

package io.jangada.server.etcd.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.jangadapb.StandbyFenceRequest;
import io.jangada.api.jangadapb.StandbyGrpc;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** What closes a door is in the state as soon as the call that caused it has its response. */
final class ServingStateTest {
    @TempDir private Path folder;

    private static void put(TestMember member, int valueBytes) {
        var _ =
                KVGrpc.newBlockingStub(member.channel())
                        .put(
                                PutRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("k"))
                                        .setValue(ByteString.copyFrom(new byte[valueBytes]))
                                        .build());
    }

    private static void changeFence(TestMember member, StandbyFenceRequest.Action action) {
        var request =
                StandbyFenceRequest.newBuilder()
                        .setAction(action)
                        .setId(7)
                        .setSuccessor("http://next");
        var _ = StandbyGrpc.newBlockingStub(member.channel()).fence(request.build());
    }

    /** Waits out the commands that a member proposes by itself after its start. */
    private static void awaitStateThatOutlastsAPut(TestMember member) {
        Await.until(() -> {
            ServingState before = member.replica().serving();
            put(member, 1);
            return before.takesWrites() && isKept(member, before);
        });
    }

    @SuppressWarnings("ReferenceEquality")
    private static boolean isKept(TestMember member, ServingState state) {
        return member.replica().serving() == state;
    }

    @Test
    void showsAFenceAFullStoreAndAuthenticationAtOnce() throws Exception {
        try (TestMember member = TestMember.start(folder, "--quota-backend-bytes=1000000")) {
            member.awaitLatestClusterVersion();
            Replica replica = member.replica();

            awaitStateThatOutlastsAPut(member);
            changeFence(member, StandbyFenceRequest.Action.RAISE);
            assertThat(replica.serving().access()).isEqualTo(ServingState.Access.FENCED);
            changeFence(member, StandbyFenceRequest.Action.LIFT);

            put(member, 950_000);
            awaitStateThatOutlastsAPut(member);
            assertThatThrownBy(() -> put(member, 100_000)).hasMessageContaining("space exceeded");
            assertThat(replica.serving().isFull()).isTrue();
            var _ =
                    MaintenanceGrpc.newBlockingStub(member.channel())
                            .alarm(
                                    AlarmRequest.newBuilder()
                                            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                            .setAlarm(AlarmType.NOSPACE)
                                            .build());

            awaitStateThatOutlastsAPut(member);
            member.enableAuth();
            assertThat(replica.serving().isAuthEnabled()).isTrue();
        }
    }
}

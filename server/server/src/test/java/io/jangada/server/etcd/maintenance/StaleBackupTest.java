package io.jangada.server.etcd.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.grpc.Status;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.client.Client;
import io.jangada.server.support.RawCalls;
import io.jangada.server.support.TestMember;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A backup holds every acknowledged write, unless the client asks for a local one. */
final class StaleBackupTest {
    private static final String PATH = "/v3/maintenance/snapshot";
    private static final String LOCAL = "jangada-backup-local";

    @TempDir private Path folder;

    @Test
    void memberWithoutQuorumSendsOnlyALocalBackup() throws Exception {
        List<Integer> ports = FreePorts.free(2);
        try (TestMember first = TestMember.launch(folder, ports, 0, "--election-timeout=500")) {
            try (TestMember _ = TestMember.launch(folder, ports, 1, "--election-timeout=500");
                    Client client = first.client().build()) {
                first.awaitReady();
                client.put("key", "acknowledged");
                assertThat(backUp(first, false)).contains("acknowledged");
            }
            first.awaitQuorumLost();

            assertSendsOnlyALocalBackup(first, "this member reaches no quorum");
        }
    }

    @Test
    void standbyWithoutItsSourceSendsOnlyALocalBackup() throws Exception {
        try (TestMember source = TestMember.start(folder.resolve("source"));
                TestMember standby =
                        TestMember.start(
                                folder.resolve("standby"), "--follow=" + endpoint(source))) {
            Await.until("the first copy", () -> standby.replica().standby().missingCopy() == null);
            try (Client client = source.client().build()) {
                client.put("key", "acknowledged");
            }
            assertThat(backUp(standby, false)).contains("acknowledged");
            source.stop();

            assertSendsOnlyALocalBackup(standby, "cannot confirm its revision with its source");
        }
    }

    @Test
    void refusesAnotherValueOfTheHeader() throws Exception {
        try (TestMember member = TestMember.start(folder)) {
            assertThat(RawCalls.json(member, PATH, "{}", LOCAL, "yes").body())
                    .contains(LOCAL + " must be true or false");
        }
    }

    private static void assertSendsOnlyALocalBackup(TestMember member, String cause)
            throws Exception {
        var maintenance = MaintenanceGrpc.newBlockingStub(member.channel());
        assertThatThrownBy(() -> maintenance.snapshot(SnapshotRequest.getDefaultInstance()).next())
                .hasMessageContainingAll(Status.Code.FAILED_PRECONDITION.name(), cause, "--local");

        assertThat(backUp(member, true)).contains("acknowledged");
        assertThat(RawCalls.json(member, PATH, "{}", LOCAL, "true").body()).contains("\"blob\"");
    }

    private static String endpoint(TestMember member) {
        return "http://127.0.0.1:" + member.address().getPort();
    }

    private static String backUp(TestMember member, boolean local) throws IOException {
        ByteString.Output file = ByteString.newOutput();
        Client.Backup sink = (blob, _) -> blob.writeTo(file);
        Duration limit = Duration.ofMinutes(1);
        try (Client client = member.client().build()) {
            if (local) {
                client.snapshotLocal(endpoint(member), limit, null, sink);
            } else {
                client.snapshot(endpoint(member), limit, sink);
            }
        }
        return file.toByteString().toStringUtf8();
    }
}

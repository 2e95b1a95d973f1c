package io.jangada.server.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.jangada.api.etcdserverpb.AlarmRequest;
import io.jangada.api.etcdserverpb.AlarmType;
import io.jangada.api.etcdserverpb.CompactionRequest;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.SnapshotRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.client.Client;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.server.config.LogSettings;
import io.jangada.server.config.StartupException;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.peer.PeerPortTest;
import io.jangada.server.support.TestMember;
import io.jangada.server.support.VersionProbe;
import io.jangada.testing.FreePorts;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The events that a member logs beyond those of its Raft node. */
final class ServerEventsTest {
    private static final String SELF = "default \\([0-9a-f]+\\) ";
    private static final String WHEN = " at index \\d+ in term [1-9]\\d*";

    @TempDir private Path folder;

    @BeforeEach
    @SuppressWarnings("SystemOut")
    void logToAFile() throws StartupException {
        List<String> outputs = List.of(folder.resolve("log").toString());
        Logging.apply(new LogSettings("info", false, outputs), System.out, System.err);
    }

    @AfterEach
    void reset() {
        Logging.reset();
    }

    @Test
    void startSummaryAndElectionNameTheMember() throws Exception {
        long id;
        try (TestMember member = start()) {
            var status = MaintenanceGrpc.newBlockingStub(member.channel());
            id = status.status(StatusRequest.getDefaultInstance()).getHeader().getMemberId();
        }
        assertThat(lines("starting Jangada: .*"))
                .singleElement()
                .asString()
                .contains(
                        " version=" + ReportedVersions.JANGADA + " ",
                        " name=default member-id=" + Long.toHexString(id) + " cluster-id=",
                        " data-dir=\"" + folder.resolve("my data") + "\" ",
                        " advertise-client-urls=http://127.0.0.1:9 ",
                        " max-heap-bytes=" + Runtime.getRuntime().maxMemory() + " ",
                        " quota-bytes=100000 ")
                .endsWith(" recovered-index=0");
        assertThat(lines(SELF + "became leader in term \\d+")).isNotEmpty();
    }

    @Test
    void compactionsAlarmsAndBackupsAreLoggedOnceAndNotAgainOnReplay() throws Exception {
        long backupBytes = 0;
        try (TestMember member = start()) {
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(member.channel());
            var maintenance = MaintenanceGrpc.newBlockingStub(member.channel());
            put(kv, "a", 95_000);
            var _ = kv.compact(CompactionRequest.newBuilder().setRevision(2).build());
            assertThatThrownBy(() -> put(kv, "b", 10_000)).hasMessageContaining("space exceeded");
            var _ =
                    maintenance.alarm(
                            AlarmRequest.newBuilder()
                                    .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                                    .setAlarm(AlarmType.NOSPACE)
                                    .setMemberID(
                                            maintenance
                                                    .status(StatusRequest.getDefaultInstance())
                                                    .getHeader()
                                                    .getMemberId())
                                    .build());
            var blobs = maintenance.snapshot(SnapshotRequest.getDefaultInstance());
            while (blobs.hasNext()) {
                backupBytes += blobs.next().getBlob().size();
            }
        }
        try (TestMember member = start()) {
            put(KVGrpc.newBlockingStub(member.channel()), "c", 1);
        }
        assertThat(lines("starting Jangada: .* recovered-index=[1-9]\\d*")).hasSize(1);
        assertThat(lines(SELF + "compacted the key history to revision 2" + WHEN)).hasSize(1);
        assertThat(lines(SELF + "raised alarm NOSPACE" + WHEN + ": .* of 100000 bytes .*"))
                .hasSize(1);
        assertThat(lines(SELF + "cleared alarm NOSPACE" + WHEN + ": .*")).hasSize(1);
        String backup =
                "sent a backup of revision 2" + WHEN + ": " + backupBytes + " bytes in format \\w+";
        assertThat(lines(SELF + backup)).hasSize(1);
    }

    @Test
    void authChangesAndFailedLoginsAreLoggedWithoutSecrets() throws Exception {
        try (TestMember member = start();
                Client root = member.client().user("root", "secret").build()) {
            member.enableAuth();
            root.users().addRole("r");
            assertThatThrownBy(() -> root.users().addRole("r")).hasMessageContaining("exists");
            root.users().grant("r", new Permission(Range.prefix("a"), Permission.Type.READ));
            root.users().changePassword("root", "secret2");
            for (String user : List.of("root", "a\"\n" + "b".repeat(5000))) {
                try (Client client = member.client().user(user, "secret3").build()) {
                    assertThatThrownBy(() -> client.get("k"))
                            .hasMessageContaining("authentication failed");
                }
            }
        }
        start().close();

        assertThat(lines(SELF + "added user \"root\"" + WHEN)).hasSize(1);
        assertThat(lines(SELF + "added role \"r\"" + WHEN + ", requested by user \"root\""))
                .hasSize(1);
        assertThat(folder.resolve("log"))
                .content()
                .contains(
                        "granted permission READ on [\"a\", \"b\") to role \"r\"",
                        "changed the password of user \"root\"",
                        "authentication failed for user \"root\" from 127.0.0.1: wrong password",
                        "user \"a\\\"\\n" + "b".repeat(253) + "\"... from 127.0.0.1: no such user")
                .doesNotContain(
                        "secret", "$2a$", "JDJhJ"); // The last is the start of a hash in base64.
    }

    @Test
    void refusedHandshakesAreLoggedOnBothPorts(@TempDir Path data) throws Exception {
        TestCertificates certificates = new TestCertificates(folder).member("db").client("alice");
        int peerPort = FreePorts.free();
        try (TestMember member =
                TestMember.start(data, certificates.secureSingleMemberFlags(peerPort))) {
            int clientPort = member.address().getPort();
            assertThatThrownBy(() -> VersionProbe.getVersion(certificates, "alice", peerPort))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> VersionProbe.getVersion(certificates, "db", clientPort))
                    .isInstanceOf(IOException.class);
            for (int i = 0; i < 100; i++) {
                PeerPortTest.exchange(
                        i % 2 == 0 ? peerPort : clientPort,
                        "GET / HTTP/1.1\r\nAuthorization: secret\r\n\r\n");
            }
        }

        assertThat(lines("rejected a peer connection from /127.0.0.1:.*alice.*")).isNotEmpty();
        assertThat(lines("rejected a client connection from /127.0.0.1:.*db.*")).isNotEmpty();
        assertThat(lines("rejected a .*: it does not use TLS")).hasSizeBetween(2, 50);
        assertThat(folder.resolve("log")).content().doesNotContain("secret", "736563726574");
    }

    private TestMember start() throws StartupException, IOException {
        return TestMember.start(
                folder.resolve("my data"),
                "--quota-backend-bytes=100000",
                "--initial-cluster-state=" + state());
    }

    /** The peer port differs at each start, which only an existing cluster tolerates. */
    private String state() {
        return Files.exists(folder.resolve("my data")) ? "existing" : "new";
    }

    private static void put(KVGrpc.KVBlockingStub kv, String key, int bytes) {
        var _ =
                kv.put(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFrom(new byte[bytes]))
                                .build());
    }

    private List<String> lines(String message) throws IOException {
        Logging.flush();
        return Files.readAllLines(folder.resolve("log")).stream()
                .filter(line -> line.matches("\\S+Z (INFO |WARN ) \\w+: " + message))
                .toList();
    }
}

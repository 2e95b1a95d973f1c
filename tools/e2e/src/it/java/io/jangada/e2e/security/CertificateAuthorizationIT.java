package io.jangada.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Operation;
import io.jangada.client.Permission;
import io.jangada.client.Range;
import io.jangada.client.Users;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Members under {@code --secure} reject peers and users that have a valid certificate but lack the
 * right identity or permission.
 */
@Tag("long")
final class CertificateAuthorizationIT {
    private static final TestCertificates CERTIFICATES = SecureIT.certificates();
    private static final Range ALICE_KEYS = Range.prefix("alice/");

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.secure(
                    CERTIFICATES.secureFlags("db"), SecureIT.client(CERTIFICATES, "root"));

    @BeforeAll
    static void users() {
        Users users = CLUSTER.client().users();
        users.add("root", "root");
        users.grantRole("root", "root");
        users.add("alice", "alice");
        users.addRole("hers");
        users.grantRole("alice", "hers");
        users.enable();
    }

    @Test
    void rejectsPeerWithCertificateForAnotherHost() throws IOException {
        CERTIFICATES.remoteMember("far");
        assertPeerRejected(
                CLUSTER.data(2),
                "the certificate of CN=far is not for a host where member",
                "--peer-cert-file=" + CERTIFICATES.file("far.crt"),
                "--peer-key-file=" + CERTIFICATES.file("far.key"));
    }

    /** In CI, BadInputCases rejects the peer of another cluster. */
    @Test
    @Tag("slow")
    void rejectsPeerOfAnotherClusterWithSameCa() {
        assertPeerRejected(
                CLUSTER.directory().resolve("other"),
                "cluster id",
                "--initial-cluster-token=other");
    }

    /**
     * Starts the peer in place of member 2, and asserts that the others reject it and keep serving.
     */
    private static void assertPeerRejected(Path data, String reason, String... flags) {
        CLUSTER.kill(2);
        List<String> command = CLUSTER.command(2, data);
        command.addAll(List.of(flags));
        CLUSTER.start(2, command);
        for (int i : EndToEndCluster.others(2)) {
            Await.until(
                    "refused for " + reason,
                    () ->
                            CLUSTER.member(i)
                                    .log()
                                    .lines()
                                    .anyMatch(line ->
                                            line.contains("refused") && line.contains(reason)));
            CLUSTER.awaitServing(i);
        }
        CLUSTER.kill(2);
        CLUSTER.start(2);
        CLUSTER.awaitServing(2);
    }

    @Test
    void revokedPermissionEndsAtSameRevisionOnAllMembers() throws Exception {
        Client root = CLUSTER.client();
        root.users().grant("hers", new Permission(ALICE_KEYS, Permission.Type.READWRITE));
        Operation.Txn write = Operation.Txn.when().then(Operation.Put.of("alice/own", "x"));
        try (Client alice =
                SecureIT.client(CERTIFICATES, "alice").endpoints(CLUSTER.endpoints()).build()) {
            List<Watcher> watchers = new ArrayList<>();
            for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
                Client pinned = alice.pinnedTo(CLUSTER.endpoint(i));
                // A watch is authorized by its member's local state, so a linearizable read comes
                // first.
                assertThat(pinned.get("alice/own")).isEmpty();
                watchers.add(pinned.watch(Watch.of(ALICE_KEYS)));
            }
            long before = alice.txn(write).header().revision();
            for (Watcher each : watchers) {
                assertThat(each.next().events().getLast().kv().modRevision()).isEqualTo(before);
            }

            root.users().revoke("hers", ALICE_KEYS);
            assertThat(root.put("alice/secret", "x").header().revision()).isEqualTo(before + 1);

            for (int i = 0; i < EndToEndCluster.MEMBERS; i++) {
                Client pinned = alice.pinnedTo(CLUSTER.endpoint(i));
                assertThatThrownBy(() -> pinned.txn(write))
                        .hasMessageContaining("permission denied");
                assertThatThrownBy(watchers.get(i)::next)
                        .isInstanceOf(CallException.class)
                        .hasMessageContaining("permission denied");
            }
        }
    }

    @Test
    void thirdPartyClientsAuthenticateByCertificate() {
        Tools.require("etcdctl");
        Tools.require("curl");
        assertThat(run("etcdctl", "root", "put", "a", "b"))
                .isEqualTo(new TestProcess.ExitResult("OK\n", 0));
        assertThat(run("etcdctl", "root", "get", "a").out()).isEqualTo("a\nb\n");
        TestProcess.ExitResult denied = run("etcdctl", "alice", "get", "a");
        assertThat(denied.status()).isEqualTo(1);
        assertThat(denied.out()).contains("permission denied");
        String certificate = CERTIFICATES.file("alice.crt").toString();
        String key = CERTIFICATES.file("alice.key").toString();
        assertThat(curl("--cert", certificate, "--key", key)).isZero();
        assertThat(curl()).as("without a certificate").isNotZero();
        assertThat(curl("--cert", certificate, "--key", key, "--tls-max", "1.2"))
                .as("TLS 1.2")
                .isNotZero();
    }

    private static int curl(String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "curl",
                                "--silent",
                                "--fail",
                                "--max-time",
                                "10",
                                "--cacert",
                                CERTIFICATES.file("trusted.crt").toString()));
        command.addAll(List.of(arguments));
        command.add("https://" + CLUSTER.endpoint(2) + "/version");
        return TestProcess.run(CLUSTER.directory(), command).status();
    }

    @Test
    void commandLineAuthenticatesByCertificate() {
        String jangada = JangadaCommand.launcher().toString();
        assertThat(run(jangada, "root", "auth", "status").out())
                .matches("Authentication Status: true\nAuthRevision: [1-9]\\d*\n");
        assertThat(run(jangada, "bob", "get", "a").out()).contains("permission denied");
    }

    private static TestProcess.ExitResult run(String program, String name, String... arguments) {
        List<String> command = new ArrayList<>(List.of(program));
        command.add("--endpoints=https://" + CLUSTER.endpoint(0));
        command.add("--cacert=" + CERTIFICATES.file("trusted.crt"));
        command.add("--cert=" + CERTIFICATES.file(name + ".crt"));
        command.add("--key=" + CERTIFICATES.file(name + ".key"));
        command.addAll(List.of(arguments));
        return TestProcess.run(CLUSTER.directory(), command);
    }
}

package io.jangada.e2e.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.Users;
import io.jangada.e2e.security.SecureIT;
import io.jangada.e2e.support.EndToEndCluster;
import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.Await;
import io.jangada.testing.Tools;
import io.jangada.testing.tls.TestCertificates;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** etcdctl with TLS and passwords, beside a member that cannot join, and then without a quorum. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class UnreadyMemberIT {
    private static final TestCertificates CERTIFICATES = SecureIT.certificates();
    private static final String ROOT = "root:secret";

    @RegisterExtension
    static final EndToEndCluster CLUSTER =
            EndToEndCluster.secure(
                    Stream.concat(
                                    CERTIFICATES.secureFlags("db").stream(),
                                    Stream.of("--bcrypt-cost=4"))
                            .toList(),
                    SecureIT.client(CERTIFICATES, "root"));

    @BeforeAll
    static void enableAuthAndReplaceAMember() {
        Tools.require("etcdctl");
        Users users = CLUSTER.client().users();
        users.add("root", "secret");
        users.add("alice", "alice");
        users.grantRole("root", "root");
        users.enable();
        CLUSTER.kill(2);
        List<String> mistyped =
                new ArrayList<>(CLUSTER.command(2, CLUSTER.directory().resolve("new")));
        mistyped.add("--initial-cluster-token=mistyped");
        CLUSTER.start(2, mistyped);
        Await.sparingly("its status", () -> CLUSTER.status(2).isPresent());
        CLUSTER.awaitServing(0);
        CLUSTER.awaitServing(1);
    }

    private static String urls(int... members) {
        return IntStream.of(members)
                .mapToObj(i -> "https://" + CLUSTER.endpoint(i))
                .collect(Collectors.joining(","));
    }

    private static List<String> withFlags(String urls, String user, String... arguments) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "--endpoints=" + urls,
                                "--user=" + user,
                                "--dial-timeout=60s",
                                "--command-timeout=60s",
                                "--cacert=" + CERTIFICATES.file("ca.crt"),
                                "--cert=" + CERTIFICATES.file("root.crt"),
                                "--key=" + CERTIFICATES.file("root.key")));
        command.addAll(List.of(arguments));
        return command;
    }

    private static ExitResult etcdctl(String urls, String user, String... arguments) {
        List<String> command = withFlags(urls, user, arguments);
        command.addFirst("etcdctl");
        return TestProcess.run(CLUSTER.directory(), command);
    }

    private static ExitResult saveLocal(String user, Path file) {
        List<String> command =
                withFlags(urls(0), user, "snapshot", "save", "--local", file.toString());
        return JangadaCommand.runClient(command.toArray(String[]::new));
    }

    private static String asRoot(String urls, String... arguments) {
        ExitResult run = etcdctl(urls, ROOT, arguments);
        assertThat(run.status()).as("%s: %s", List.of(arguments), run.out()).isZero();
        return run.out();
    }

    @Test
    @Order(1)
    void clientsOfAllEndpointsAreServed() {
        String all = urls(2, 0, 1);
        for (int i = 0; i < 3; i++) {
            asRoot(all, "put", "key", "value" + i);
            assertThat(asRoot(all, "get", "key", "--consistency=l")).contains("value" + i);
            assertThat(asRoot(all, "lock", "name", "echo", "locked")).contains("locked");
        }
        assertThat(etcdctl(urls(2), "", "endpoint", "status").out()).contains("not ready: ");
    }

    /** The store has flushed nothing of this, so the member has to apply its log again. */
    @Test
    @Order(2)
    void killedSurvivorSendsABackupToRootOnly() throws IOException {
        asRoot(urls(0), "put", "precious", "acknowledged before the kill");
        String hash = asRoot(urls(0), "endpoint", "hashkv").lines().toList().getLast();
        CLUSTER.kill(1, 2);
        Await.sparingly(
                "no leader",
                () -> CLUSTER.status(0).filter(status -> status.leader() == 0).isPresent());
        assertThat(asRoot(urls(0), "endpoint", "hashkv")).contains(hash);

        CLUSTER.kill(0);
        CLUSTER.start(0);
        Path file = CLUSTER.directory().resolve("backup.db");
        assertThat(etcdctl(urls(0), ROOT, "snapshot", "save", file.toString()).out())
                .contains("no backup was taken: this member reaches no quorum");
        assertThat(file).doesNotExist();
        ExitResult saved = saveLocal(ROOT, file);

        assertThat(saved.status()).as(saved.out()).isZero();
        assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                .contains("acknowledged before the kill");
        assertThat(asRoot(urls(0), "endpoint", "hashkv")).contains(hash);
        assertThat(asRoot(urls(0), "endpoint", "status")).contains("not ready: no leader is known");
        assertThat(saveLocal("alice:alice", file).out()).contains("permission denied");
        assertThat(saveLocal("root:wrong", file).out()).contains("invalid user ID or password");
        CLUSTER.member(0).awaitLine("the data may be stale");
    }
}

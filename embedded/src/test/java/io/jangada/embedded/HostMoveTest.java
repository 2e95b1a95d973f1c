package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.Bytes;
import io.jangada.testing.Await;
import io.jangada.tls.internal.Authority;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Moves keep a group's size, and need no operator. */
@Tag("long")
class HostMoveTest extends HostTestBase {
    @Test
    void secondMoveCannotShareTheTargetOfTheFirst() throws IOException {
        start(a, b, c);
        host(a).createGroup(7, List.of(a, b)).join();
        add(a, 7, 5);
        CompletableFuture<Void> applying = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        factory =
                replica ->
                        RaftNode.builder(
                                new Counter() {
                                    @Override
                                    public Long apply(long index, Bytes command) {
                                        applying.complete(null);
                                        release.join();
                                        return super.apply(index, command);
                                    }
                                });
        CompletableFuture<Void> first = host(a).moveReplica(7, b, c);
        try {
            CompletableFuture.anyOf(applying, first).join();
            assertFails(host(b).moveReplica(7, a, c), "already has a replica on host " + c);
        } finally {
            release.complete(null);
        }
        first.join();
        assertThat(members(a, 7)).containsOnly(a, c);
    }

    @Test
    void failedReplacementKeepsItsPlaceInTheGroup() throws IOException {
        start(a, b, c);
        host(a).createGroup(7, abc).join();
        host(c).group(7).close();
        ReplicaFactory<Long> sound = factory;
        factory =
                replica -> {
                    throw new IOException("no machine");
                };
        assertFails(host(a).addReplica(7, c), "no machine");
        factory = sound;
        assertFails(host(a).moveReplica(7, b, c), "already has a replica");
        host(a).addReplica(7, c).join();
        assertThat(members(c, 7)).containsExactlyInAnyOrder(a, b, c);
    }

    @Test
    void repeatedCreationDiscardsOnlyTheFilesOfAReplicaThatNeverRan() throws IOException {
        start(a);
        ReplicaFactory<Long> sound = factory;
        factory =
                replica -> {
                    throw new IOException("no machine");
                };
        assertFails(host(a).createGroup(7, List.of(a)), "no machine");
        factory = sound;
        Path entry = directory(a).resolve("catalog/7-1");
        byte[] reserved = Files.readAllBytes(entry);
        Files.writeString(
                Files.createDirectories(directory(a).resolve("groups/7/member"))
                        .resolve("identity"),
                "torn");
        host(a).createGroup(7, List.of(a)).join();
        add(a, 7, 5);

        stop(a);
        Files.write(entry, reserved);
        start(a);
        host(a).createGroup(7, List.of(a)).join();
        assertThat(add(a, 7, 1)).isEqualTo(6);
    }

    @Test
    void healthyMovesOverTlsWarnOfNoRefusal() throws IOException {
        Instant end = Instant.now().plus(Duration.ofDays(1));
        Authority authority = Authority.create("hosts", end);
        Path ca = root.resolve("ca.pem");
        Path certificate = root.resolve("host.pem");
        Path key = root.resolve("host.key");
        authority.own().write(ca, root.resolve("ca.key"));
        authority
                .issue(
                        new Authority.Subject("host", List.of("127.0.0.1"), true),
                        Instant.now(),
                        end)
                .write(certificate, key);
        for (String address : List.of(a, b, c, d)) {
            hosts.put(address, builder(address).tls(ca, certificate, key).start());
        }
        host(a).createGroup(41, abc).join();
        CapturedWarnings warnings = new CapturedWarnings();
        try (warnings) {
            host(a).moveReplica(41, c, d).join();
            host(a).moveReplica(41, a, c).join();
            // This source has to learn of its removal from a refusal.
            stop(d);
            host(b).moveReplica(41, d, a).join();
            hosts.put(d, builder(d).tls(ca, certificate, key).start());
            Await.until(() -> host(d).groups().isEmpty());
        }
        // A starved machine may warn of elections.
        assertThat(warnings.lines).noneMatch(line -> line.startsWith("group 41: refused"));
    }
}

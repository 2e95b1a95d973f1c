package io.jangada.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.node.RaftCodec;
import io.jangada.node.TypedStateMachine;
import io.jangada.raft.Bytes;
import io.jangada.testing.Await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** What hosts say about a wrong codec, a stuck state machine and a missing leader. */
@Tag("long")
class HostDiagnosticsTest extends HostTestBase {
    private final AtomicInteger openMachines = new AtomicInteger();

    private final class TypedMachine implements TypedStateMachine<byte[], Long>, AutoCloseable {
        private final String codec;

        TypedMachine(String codec, Path directory) throws IOException {
            this.codec = codec;
            Files.writeString(directory.resolve("state"), codec);
            openMachines.incrementAndGet();
        }

        @Override
        public RaftCodec<byte[]> commandCodec() {
            return RaftCodec.of(codec, bytes -> bytes, bytes -> bytes);
        }

        @Override
        public Long apply(long index, byte[] command) {
            return index;
        }

        @Override
        public void close() {
            openMachines.decrementAndGet();
        }
    }

    private void startWithCodec(String address, String codec) throws IOException {
        hosts.put(
                address,
                builder(
                                address,
                                replica ->
                                        RaftNode.builder(
                                                new TypedMachine(codec, replica.directory())))
                        .start());
    }

    @Test
    void anotherCodecFailsACreationAndAMoveWithoutAnEffect() throws IOException {
        startWithCodec(a, "cmd");
        startWithCodec(b, "other");
        start(c);
        String codecs = "\"cmd\" on host " + a + " and \"other\" on host " + b;

        assertFails(host(c).createGroup(7, abc), codecs);
        assertThat(hosts.values()).allMatch(host -> host.groups().isEmpty());
        assertThat(openMachines).hasValue(0);

        host(a).createGroup(7, List.of(a, c)).join();
        assertFails(host(a).moveReplica(7, c, b), codecs);
        assertThat(members(a, 7)).containsOnly(a, c);
        assertThat(host(b).groups()).isEmpty();
        assertThat(directory(b).resolve("probes")).isEmptyDirectory();
    }

    @Test
    void leaderlessReplicaNamesTheCodecsAndTheAddresses() throws IOException {
        startWithCodec(a, "cmd");
        startWithCodec(b, "cmd");
        host(a).createGroup(7, List.of(a)).join();
        host(a).addReplica(7, b).join();
        String added = "member " + host(b).group(7).id();
        stop(b);
        try (var warnings = new CapturedWarnings()) {
            startWithCodec(b, "other");
            String cause = "command codec \"cmd\", but " + added + " has \"other\"";
            Await.until(() -> host(a).group(7).status().readiness().reason().contains(cause));
            warnings.await(
                    "has had no leader", "voters: member 1 at " + a + ", " + added + " at " + b);
        }
    }

    @Test
    void stuckFollowerNamesItsStateMachine() throws IOException {
        CompletableFuture<Void> release = new CompletableFuture<>();
        // A command that holds up every replica leaves none behind.
        AtomicBoolean isOneStuck = new AtomicBoolean();
        factory =
                replica ->
                        RaftNode.builder(
                                new Counter() {
                                    @Override
                                    public Long apply(long index, Bytes command) {
                                        if (!isOneStuck.getAndSet(true)) {
                                            release.join();
                                        }
                                        return super.apply(index, command);
                                    }
                                });
        start(a, b);
        host(a).createGroup(7, List.of(a, b)).join();
        try {
            List<RaftOutcome<Long>> outcomes = new CopyOnWriteArrayList<>();
            Await.until(() -> {
                for (RaftHost<Long> host : hosts.values()) {
                    var _ = host.group(7).propose(Counter.add(1)).thenAccept(outcomes::add);
                }
                return outcomes.toString().contains("BEHIND");
            });
            assertThat(outcomes.toString()).contains("state machine is slow or stuck");
        } finally {
            release.complete(null);
        }
    }
}

package io.jangada.bench.library;

import io.jangada.bench.cluster.LoopbackPorts;
import io.jangada.bench.cluster.Polling;
import io.jangada.bench.library.LibraryCluster.AppliedTotals;
import io.jangada.bench.library.LibraryCluster.CommandChecksum;
import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftHostBuilder;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftNodeBuilder;
import io.jangada.embedded.RaftOutcome;
import io.jangada.raft.Bytes;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A {@link RaftHost} whose groups, numbered from 1, keep a checksum of their commands. */
final class BenchHost implements AutoCloseable {
    private static final int CREATIONS_IN_FLIGHT = 50;
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Map<Long, CommandChecksum> sums = new ConcurrentHashMap<>();
    private final RaftHost<Boolean> host;

    BenchHost(Path directory, String address, int groups) throws IOException {
        RaftHostBuilder<Boolean> builder =
                RaftHost.<Boolean>builder(replica -> newReplica(replica.group()))
                        .cluster("bench")
                        .directory(directory)
                        .address(address)
                        .plaintext();
        if (groups > 1000) {
            builder.memoryBudget(groups * (256L << 10));
        }
        host = builder.start();
    }

    static List<String> freeAddresses() throws IOException {
        return LoopbackPorts.free(LibraryCluster.MEMBERS).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList();
    }

    private RaftNodeBuilder<Boolean> newReplica(long group) {
        CommandChecksum sum = new CommandChecksum();
        sums.put(group, sum);
        return RaftNode.builder((_, command) -> {
            sum.add(command.buffer());
            return true;
        });
    }

    void createGroups(int count, List<String> addresses) {
        List<CompletableFuture<?>> creations = new ArrayList<>();
        for (int group = 1; group <= count; group++) {
            creations.add(host.createGroup(group, addresses));
            if (creations.size() == CREATIONS_IN_FLIGHT) {
                creations.removeFirst().join();
            }
        }
        creations.forEach(CompletableFuture::join);
    }

    RaftNode<Boolean> group(long id) {
        return host.group(id);
    }

    /** Waits until each replica has caught up, and returns how many of them lead. */
    long awaitReady() {
        List<RaftNode<Boolean>> replicas = host.groups().stream().map(host::group).toList();
        for (RaftNode<Boolean> replica : replicas) {
            Polling.untilTrue(
                    replica.cluster() + " was not ready",
                    TIMEOUT.toSeconds(),
                    () -> replica.status().isReady());
        }
        return replicas.stream().filter(replica -> replica.status().isLeader()).count();
    }

    /** Writes to all groups at once, and repeats each write until it is applied. */
    void writeToAll() {
        Bytes command = Bytes.owned(new byte[LibraryLoad.COMMAND_BYTES]);
        Set<Long> unwritten = ConcurrentHashMap.newKeySet();
        unwritten.addAll(host.groups());
        Polling.untilTrue(
                "not every group took a write",
                TIMEOUT.toSeconds(),
                () -> {
                    List<CompletableFuture<Boolean>> writes = new ArrayList<>();
                    for (Long id : unwritten) {
                        writes.add(
                                group(id)
                                        .propose(command)
                                        .thenApply(outcome ->
                                                outcome instanceof RaftOutcome.Applied
                                                        && unwritten.remove(id)));
                    }
                    writes.forEach(CompletableFuture::join);
                    return unwritten.isEmpty();
                });
    }

    /** The fewest commands that a replica has applied. */
    long appliedMin() {
        return sums.values().stream().mapToLong(sum -> sum.current().count()).min().orElse(0);
    }

    AppliedTotals applied() {
        return AppliedTotals.of(List.copyOf(sums.values()));
    }

    @Override
    public void close() {
        host.close();
    }
}

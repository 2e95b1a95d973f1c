package io.jangada.bench.library;

import io.jangada.bench.cluster.Polling;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftOutcome;
import io.jangada.raft.Bytes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Three hosts in this JVM, each with a replica of every group. */
final class HostedLibraryCluster implements LibraryCluster {
    private final List<BenchHost> hosts = new ArrayList<>();
    private final int groups;
    private volatile List<RaftNode<Boolean>> leaders = List.of();

    HostedLibraryCluster(int groups, Path directory) throws IOException {
        this.groups = groups;
        List<String> addresses = BenchHost.freeAddresses();
        for (String address : addresses) {
            hosts.add(new BenchHost(directory.resolve("host" + hosts.size()), address, groups));
        }
        hosts.getFirst().createGroups(groups, addresses);
        hosts.forEach(BenchHost::awaitReady);
    }

    @Override
    public void propose(byte[] command, Consumer<@Nullable String> done) {
        var _ =
                LibraryCluster.groupOf(command, leaders)
                        .propose(Bytes.owned(command))
                        .whenComplete((outcome, failed) ->
                                done.accept(
                                        outcome instanceof RaftOutcome.Applied
                                                ? null
                                                : String.valueOf(
                                                        failed == null ? outcome : failed)));
    }

    @Override
    public void locateLeader() {
        leaders = LongStream.rangeClosed(1, groups).mapToObj(this::leaderOf).toList();
    }

    private RaftNode<Boolean> leaderOf(long group) {
        return Polling.until(
                "group " + group + " elected no leader",
                () ->
                        hosts.stream()
                                .map(host -> host.group(group))
                                .filter(replica -> replica.status().isLeader())
                                .findFirst());
    }

    @Override
    public AppliedTotals applied(int member) {
        return hosts.get(member).applied();
    }

    @Override
    public void close() {
        hosts.forEach(BenchHost::close);
    }
}

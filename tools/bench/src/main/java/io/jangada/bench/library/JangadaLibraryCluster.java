package io.jangada.bench.library;

import io.jangada.bench.cluster.LoopbackPorts;
import io.jangada.node.Config;
import io.jangada.node.Node;
import io.jangada.node.Outcome;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.raft.Standing;
import io.jangada.transport.Address;
import io.jangada.transport.GrpcTransport;
import io.jangada.transport.Incarnations;
import io.jangada.transport.TransportLimits;
import io.jangada.transport.TransportSettings;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Three Jangada nodes in this JVM, connected by {@link GrpcTransport}, with the default settings.
 */
final class JangadaLibraryCluster implements LibraryCluster {
    private static final Members VOTERS =
            Members.of(new ServerId(1), new ServerId(2), new ServerId(3));
    private static final String CLUSTER = "bench";

    /** A member and the checksum of what it has applied. */
    private record BenchMember(Node<Boolean> node, CommandChecksum sum) {}

    private final List<BenchMember> members = new ArrayList<>();
    private final GroupLeaders<Node<Boolean>> leaders;

    JangadaLibraryCluster(Path directory) throws IOException {
        SortedMap<ServerId, List<Address>> addresses = new TreeMap<>();
        List<Integer> ports = LoopbackPorts.free(MEMBERS);
        for (ServerId id : VOTERS.voters()) {
            int port = ports.get((int) id.value() - 1);
            var socket = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port);
            addresses.put(id, List.of(Address.plain(socket)));
        }
        for (ServerId id : VOTERS.voters()) {
            members.add(member(directory.resolve("jangada" + id), id, addresses));
        }
        leaders =
                new GroupLeaders<>(
                        List.of(members.stream().map(BenchMember::node).toList()),
                        node -> node.status().role() == Standing.LEADER);
    }

    private static BenchMember member(
            Path directory, ServerId id, SortedMap<ServerId, List<Address>> addresses)
            throws IOException {
        CommandChecksum sum = new CommandChecksum();
        SortedMap<ServerId, List<Address>> peers = new TreeMap<>(addresses);
        List<Address> own = addresses.getOrDefault(id, List.of());
        peers.remove(id);
        Node<Boolean> node =
                Node.open(
                        directory,
                        Config.of(id, VOTERS, Settings.of(100, 1000)),
                        (_, command) -> {
                            sum.add(command.buffer());
                            return true;
                        },
                        identity ->
                                new GrpcTransport(
                                        new TransportSettings(
                                                id,
                                                own,
                                                peers,
                                                1,
                                                identity.incarnation(),
                                                CLUSTER,
                                                TransportLimits.DEFAULT),
                                        new InMemoryIncarnations()),
                        (reason, cause) -> {
                            throw new IllegalStateException(
                                    "member " + id + " stopped: " + reason, cause);
                        });
        return new BenchMember(node, sum);
    }

    /** No member loses its directory during a run, so incarnations can be kept in memory. */
    private static final class InMemoryIncarnations implements Incarnations {
        private final Map<ServerId, Long> known = new ConcurrentHashMap<>();

        @Override
        public long known(ServerId member) {
            return known.getOrDefault(member, 0L);
        }

        @Override
        public void remember(ServerId member, long incarnation) {
            known.put(member, incarnation);
        }
    }

    @Override
    public void propose(byte[] command, Consumer<@Nullable String> done) {
        var _ =
                leaders.leaderFor(command)
                        .propose(Bytes.owned(command))
                        .whenComplete((outcome, failed) -> done.accept(failureOf(outcome, failed)));
    }

    private static @Nullable String failureOf(
            Outcome<Boolean> outcome, @Nullable Throwable failed) {
        if (failed != null) {
            return failed.toString();
        }
        return switch (outcome) {
            case Outcome.Applied<Boolean> _ -> null;
            case Outcome.Refused<Boolean> refused -> refused.why().toString();
        };
    }

    @Override
    public boolean locateLeaders() {
        return leaders.refresh();
    }

    @Override
    public AppliedTotals applied(int member) {
        return members.get(member).sum().current();
    }

    @Override
    public void close() {
        members.forEach(member -> member.node().close());
    }
}

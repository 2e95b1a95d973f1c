package io.jangada.simtools.switchover;

import io.jangada.kv.Result;
import io.jangada.sim.chance.Choice;
import io.jangada.sim.internal.cluster.SeparateClusters;
import io.jangada.sim.internal.cluster.SimWorld;
import io.jangada.sim.internal.extension.DurableMachines;
import io.jangada.sim.internal.world.Setup;
import io.jangada.sim.world.Cluster;
import io.jangada.simtools.load.ClientLoad;
import io.jangada.simtools.load.EngineStorage;
import io.jangada.standby.source.Source;
import io.jangada.standby.source.SourceConnection;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One cluster of a {@link ClusterPair}, and its means to reach the other. */
final class PairedCluster extends ClientLoad implements Source {
    private static final int COMMAND_BYTES_MAX = 32 << 10;

    final ClusterPair pair;
    final long id;

    /** Also its endpoints. */
    final String name;

    final SimWorld<Result> world;
    final Choice choice;
    final int pieceBytes;

    /** The running processes. */
    final List<PairedMember> members = new ArrayList<>();

    private final String followFlag;

    PairedCluster(ClusterPair pair, Setup setup, long id, String name, String followFlag) {
        this.pair = pair;
        this.id = id;
        this.name = name;
        this.followFlag = followFlag;
        world = new SimWorld<>(pair.run.choice("cluster", id).bits(), setup, List.of(), this);
        world.commandBytesMax = COMMAND_BYTES_MAX;
        choice = world.choice("server processes");
        pieceBytes = (int) choice.spread(256, 8 << 10);
        Consumer<String> sink = pair.run.traceSink;
        if (sink != null) {
            world.traceSink = line -> sink.accept(name + line);
        }
        world.add(world.handshakes());
        world.add(
                new DurableMachines<>(
                        world,
                        host ->
                                EngineStorage.ofStandby(
                                        host, database -> new PairedMember(this, database))));
    }

    void startAll() {
        world.hosts().forEach(SeparateClusters::release);
    }

    PairedCluster other() {
        return pair.clusters.get(equals(pair.clusters.getFirst()) ? 1 : 0);
    }

    @Nullable PairedMember drawMember() {
        return members.isEmpty() ? null : members.get(choice.below(members.size()));
    }

    /** Draws among the members that take themselves for the leader, or else among all. */
    @Nullable PairedMember drawLeader() {
        List<PairedMember> leaders =
                members.stream().filter(member -> member.leaderTerm() != 0).toList();
        return leaders.isEmpty() ? drawMember() : leaders.get(choice.below(leaders.size()));
    }

    @Override
    public String configured() {
        return followFlag;
    }

    @Override
    public String normalize(String endpoints) {
        return endpoints;
    }

    @Override
    public SourceConnection connect(String endpoints, List<String> discovered) {
        return new PairConnection(pair, (endpoints.equals(name) ? this : other()).drawMember());
    }

    @Override
    public long digest(Result result) {
        return result instanceof Result.Answer answer ? answer.revision() : 0;
    }

    /** The clients use both clusters, so they belong to the pair. */
    @Override
    public void start(Cluster<Result> cluster) {}

    @Override
    public String toString() {
        return name;
    }
}

package io.jangada.bench.library;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;

import io.jangada.bench.cluster.LoopbackPorts;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Three SOFAJRaft nodes for each group in this JVM, with jraft's own RPC and default log storage.
 * The log and the vote are fsynced, and one group has the default settings otherwise. Several
 * groups get those of {@link JraftMultiGroup}.
 */
final class JraftLibraryCluster implements LibraryCluster {
    private static final String GROUP = "bench";

    /** A member and the checksum of what it has applied. */
    private record JraftMember(RaftGroupService service, Node node, CommandChecksum sum) {}

    private final List<RpcServer> servers = new ArrayList<>();
    private final List<List<JraftMember>> groups = new ArrayList<>();
    private final @Nullable JraftMultiGroup shared;
    private final GroupLeaders<JraftMember> leaders;

    JraftLibraryCluster(int groupCount, Path directory) throws IOException {
        shared = groupCount > 1 ? new JraftMultiGroup(groupCount) : null;
        List<PeerId> peers = new ArrayList<>();
        for (int port : LoopbackPorts.free(MEMBERS)) {
            peers.add(new PeerId("127.0.0.1", port));
            servers.add(
                    RaftRpcServerFactory.createAndStartRaftRpcServer(
                            peers.getLast().getEndpoint(),
                            shared == null ? null : shared.newRpcExecutor(),
                            null));
        }
        for (int group = 0; group < groupCount; group++) {
            List<JraftMember> members = new ArrayList<>();
            String name = GROUP + group;

            for (int i = 0; i < MEMBERS; i++) {
                members.add(member(directory.resolve("jraft" + (i + 1), name), name, i, peers));
            }
            groups.add(members);
        }
        leaders = new GroupLeaders<>(groups, member -> member.node().isLeader(false));
    }

    private JraftMember member(Path directory, String group, int host, List<PeerId> peers)
            throws IOException {
        Files.createDirectories(directory);
        RaftOptions raft = new RaftOptions();
        raft.setSync(true);
        raft.setSyncMeta(true);
        CommandChecksum sum = new CommandChecksum();
        NodeOptions options = new NodeOptions();
        options.setRaftOptions(raft);
        options.setElectionTimeoutMs(1000);
        options.setInitialConf(new Configuration(peers));
        options.setFsm(new JraftChecksumStateMachine(sum));
        options.setLogUri(directory.resolve("log").toString());
        options.setRaftMetaUri(directory.resolve("meta").toString());
        if (shared != null) {
            shared.configure(options);
        }
        RaftGroupService service =
                new RaftGroupService(group, peers.get(host), options, servers.get(host), true);
        return new JraftMember(service, service.start(false), sum);
    }

    private static final class JraftChecksumStateMachine extends StateMachineAdapter {
        private final CommandChecksum sum;

        private JraftChecksumStateMachine(CommandChecksum sum) {
            this.sum = sum;
        }

        @Override
        public void onApply(Iterator entries) {
            while (entries.hasNext()) {
                sum.add(entries.getData());
                if (entries.done() != null) {
                    entries.done().run(Status.OK());
                }
                entries.next();
            }
        }
    }

    void register(RpcProcessor<?> processor) {
        servers.forEach(server -> server.registerProcessor(processor));
    }

    Endpoint leaderFor(byte[] command) {
        return leaders.leaderFor(command).node().getNodeId().getPeerId().getEndpoint();
    }

    @Override
    public void propose(byte[] command, Consumer<@Nullable String> done) {
        leaders.leaderFor(command)
                .node()
                .apply(
                        new Task(
                                ByteBuffer.wrap(command),
                                status -> done.accept(status.isOk() ? null : status.toString())));
    }

    @Override
    public boolean locateLeaders() {
        return leaders.refresh();
    }

    @Override
    public AppliedTotals applied(int member) {
        return AppliedTotals.of(groups.stream().map(group -> group.get(member).sum()).toList());
    }

    @Override
    public void close() {
        groups.stream().flatMap(List::stream).forEach(member -> member.service().shutdown());
        servers.forEach(RpcServer::shutdown);
    }
}

package io.jangada.micrometer;

import io.jangada.node.Config;
import io.jangada.node.LocalNetwork;
import io.jangada.node.Node;
import io.jangada.node.Outcome;
import io.jangada.node.StreamingStateMachine;
import io.jangada.node.VersionSupport;
import io.jangada.node.internal.boot.BootGuard;
import io.jangada.node.internal.member.NodeRuntime;
import io.jangada.node.internal.storage.Recovery;
import io.jangada.node.internal.storage.RecoveryResult;
import io.jangada.node.internal.thread.AgentScheduler;
import io.jangada.node.session.ResultCodec;
import io.jangada.node.storage.FileDisk;
import io.jangada.node.storage.Identity;
import io.jangada.node.storage.Limits;
import io.jangada.raft.Bytes;
import io.jangada.raft.Members;
import io.jangada.raft.ServerId;
import io.jangada.raft.Settings;
import io.jangada.testing.Await;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Members on real threads and files, with small segments and an in-memory network. */
final class TestMembers implements AutoCloseable {
    private static final Limits LIMITS =
            new Limits(1 << 20, 128 << 10, 1 << 17, 1 << 20, 1 << 16, 1 << 20, 64);

    /** Remembers the last command, and returns it as the result. */
    static final class Register implements StreamingStateMachine<Bytes> {
        private Bytes value = Bytes.EMPTY;

        @Override
        public Bytes apply(long index, Bytes command) {
            value = command;
            return value;
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            out.write(value.toArray());
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            value = Bytes.owned(in.readAllBytes());
        }

        @Override
        public ResultCodec<Bytes> resultCodec() {
            return new ResultCodec<>() {
                @Override
                public Bytes encode(Bytes result) {
                    return result;
                }

                @Override
                public Bytes decode(Bytes bytes) {
                    return bytes;
                }
            };
        }
    }

    private final Path root;
    private final LocalNetwork network = new LocalNetwork();
    private final List<Node<Bytes>> started = new ArrayList<>();

    TestMembers(Path root) {
        this.root = root;
    }

    /** Starts member 1 as the only voter, which therefore stays the leader. */
    Node<Bytes> startLeader() throws IOException {
        Node<Bytes> leader = start(1, Members.of(new ServerId(1)));
        propose(leader);
        return leader;
    }

    Node<Bytes> start(long id, Members members) throws IOException {
        ServerId self = new ServerId(id);
        RecoveryResult.Recovered storage =
                (RecoveryResult.Recovered)
                        Recovery.open(
                                FileDisk.open(root.resolve("member-" + id)),
                                Identity.expected(1, self, id, "test"),
                                members.all().size() == 1,
                                LIMITS);
        AgentScheduler scheduler = System::nanoTime;
        Node<Bytes> node =
                new NodeRuntime<>(
                        Config.of(self, members, Settings.of(20, 200))
                                .withRequestTimeout(Duration.ofSeconds(60).toNanos()),
                        storage,
                        BootGuard.open(storage, scheduler.newRandomSource(), scheduler),
                        new Register(),
                        network.transport(self),
                        scheduler,
                        (_, _) -> {},
                        _ -> "",
                        VersionSupport.DEFAULT);
        started.add(node);
        return node;
    }

    static void propose(Node<Bytes> at) {
        Await.until(
                "a proposal is applied",
                () -> at.propose(Bytes.utf8("x")).join() instanceof Outcome.Applied);
    }

    @Override
    public void close() {
        started.forEach(Node::close);
    }
}

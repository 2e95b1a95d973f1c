package io.jangada.e2e.upgrade;

import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.RaftNodeBuilder;
import io.jangada.embedded.RaftOutcome;
import io.jangada.node.StreamingStateMachine;
import io.jangada.node.TimedStateMachine;
import io.jangada.node.Timers;
import io.jangada.raft.Bytes;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * An application that runs on the libraries of this release and of the last. It starts a member,
 * takes the leadership, and proposes until its input ends.
 *
 * <p>The arguments are "node" or "host", the directory, the member's id, the highest cluster
 * version or "default", and the addresses of all members.
 */
@SuppressWarnings("SystemOut")
final class TimedApplication {
    private static final long GROUP = 1;
    private static final Duration PAUSE = Duration.ofMillis(50);

    private TimedApplication() {}

    /** Counts commands, and keeps a digest of the indexes and times of all commands and timers. */
    private static final class Machine
            implements TimedStateMachine<Long>, StreamingStateMachine<Long> {
        private final Timers timers = Timers.create();
        private long count;
        private long digest;

        @Override
        public Timers timers() {
            return timers;
        }

        /** Every third timer is due at once, and so before the next command of its batch. */
        @Override
        public Long apply(long index, Bytes command) {
            count++;
            timers.schedule(count, timers.now().plusMillis(count % 3 * 40));
            addToDigest(index, 0);
            System.out.println("state " + count + " " + digest);
            return count;
        }

        @Override
        public void onTimer(long index, long id) {
            addToDigest(index, id);
            System.out.println("fired " + id);
        }

        private void addToDigest(long index, long id) {
            digest = ((digest * 31 + index) * 31 + id) * 31 + timers.now().toEpochMilli();
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            DataOutputStream fields = new DataOutputStream(out);
            fields.writeLong(count);
            fields.writeLong(digest);
        }

        @Override
        public void readSnapshot(InputStream in) throws IOException {
            DataInputStream fields = new DataInputStream(in);
            count = fields.readLong();
            digest = fields.readLong();
        }
    }

    public static void main(String[] arguments) throws IOException {
        Thread.ofPlatform().daemon().start(TimedApplication::haltAtEndOfInput);
        Path directory = Path.of(arguments[1]);
        int id = Integer.parseInt(arguments[2]);
        List<String> addresses = Stream.of(arguments).skip(4).toList();
        RaftNode<Long> node =
                arguments[0].equals("host")
                        ? startHost(directory, id, arguments[3], addresses)
                        : startNode(directory, id, arguments[3], addresses);
        node.awaitReady().join();
        while (node.transferLeadership(node.id()).exceptionally(_ -> 0L).join() == 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
        System.out.println("took the leadership");
        while (true) {
            CompletableFuture<Void> first = propose(node);
            propose(node).join();
            first.join();
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private static CompletableFuture<Void> propose(RaftNode<Long> node) {
        return node.propose(Bytes.utf8("count"))
                .thenAccept(outcome -> {
                    if (outcome instanceof RaftOutcome.Applied<Long> applied) {
                        System.out.println(
                                "acknowledged %d at version %d"
                                        .formatted(
                                                applied.result(), node.status().clusterVersion()));
                    }
                });
    }

    private static RaftNode<Long> startNode(
            Path directory, int id, String version, List<String> addresses) throws IOException {
        RaftNodeBuilder<Long> builder =
                member(version).cluster("test").directory(directory).self(id);
        for (int member = 1; member <= addresses.size(); member++) {
            builder.member(member, addresses.get(member - 1));
        }
        return builder.start();
    }

    private static RaftNode<Long> startHost(
            Path directory, int id, String version, List<String> addresses) throws IOException {
        RaftHost<Long> host =
                RaftHost.<Long>builder(_ -> member(version))
                        .cluster("test")
                        .directory(directory)
                        .address(addresses.get(id - 1))
                        .memoryBudget(64 << 20)
                        .start();
        host.ensureGroup(GROUP, addresses).join();
        return host.group(GROUP);
    }

    /** The log is so short that a member which was down needs another's snapshot. */
    private static RaftNodeBuilder<Long> member(String version) {
        RaftNodeBuilder<Long> builder =
                RaftNode.builder(new Machine()).snapshotAfterEntries(100).retainedEntries(0);
        return version.equals("default")
                ? builder
                : builder.maxClusterVersion(Integer.parseInt(version));
    }

    private static void haltAtEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }
}

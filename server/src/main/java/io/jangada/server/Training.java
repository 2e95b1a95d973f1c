package io.jangada.server;

import io.grpc.ManagedChannel;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.server.cli.ServerCommand;
import io.jangada.server.cli.ServerOutput;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.member.MemberServer;
import io.jangada.server.member.ProcessTerminator;
import io.jangada.server.memory.MemoryBudget;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The training run for the JVM's ahead-of-time (AOT) cache. It runs three members with clients and
 * a fourth member that joins and restarts, all in one process, so that the JVM records the classes
 * and hot methods of a server. The build runs it once, as {@code Training DIRECTORY SECONDS}.
 */
public final class Training {
    private static final int MEMBERS = 3;

    /** The shortest run has this many puts, so that the logs are compacted before the join. */
    private static final int SNAPSHOT_ENTRIES =
            MEMBERS * TrainingWorkload.CLIENTS * TrainingWorkload.PUTS_MIN;

    /** A run that takes longer is stuck. On a busy machine, a good one can take minutes. */
    private static final long TIMEOUT_SECONDS = 300;

    private final Path directory;
    private final List<String> cluster = new ArrayList<>();
    private final List<MemberServer> members = new ArrayList<>();

    private Training(Path directory) {
        this.directory = directory;
    }

    /** Exits with 0 if the whole run succeeded. */
    public static void main(String[] arguments) throws Exception {
        Main.configureLibraries();
        CompletableFuture<Void> timeout =
                CompletableFuture.runAsync(
                        () -> Runtime.getRuntime().halt(Main.EXIT_FAILURE),
                        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        run(Path.of(arguments[0]), TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[1])));
        runServerCommand(Path.of(arguments[0], "single"));
        // The JVM writes the cache while it exits, which can take longer than the run.
        timeout.cancel(false);
        System.exit(0);
    }

    /** Runs the clients for {@code nanos}, and leaves the members' data in {@code directory}. */
    static void run(Path directory, long nanos)
            throws StartupException, IOException, InterruptedException {
        new Training(directory).run(nanos);
    }

    private void run(long nanos) throws StartupException, IOException, InterruptedException {
        for (int i = 0; i < MEMBERS; i++) {
            cluster.add("m" + i + "=" + freeUrl());
        }
        for (int i = 0; i < MEMBERS; i++) {
            members.add(start(i, "new"));
        }
        members.forEach(MemberServer::awaitReady);
        long endNanos = System.nanoTime() + nanos;
        List<TrainingWorkload> workloads = new ArrayList<>();
        for (MemberServer member : members) {
            workloads.add(new TrainingWorkload(member.addresses().getFirst(), endNanos));
        }
        for (TrainingWorkload workload : workloads) {
            workload.await();
        }
        addLearner();
        restartLast();
        members.forEach(MemberServer::close);
    }

    /**
     * Starts a single member as the command line does. That takes over the process's log and
     * signals, so it comes last.
     */
    private static void runServerCommand(Path directory)
            throws StartupException, IOException, InterruptedException {
        int port = freePort();
        String peer = freeUrl();
        List<String> flags =
                List.of(
                        "--data-dir=" + directory,
                        "--listen-client-urls=http://127.0.0.1:" + port,
                        "--advertise-client-urls=http://127.0.0.1:" + port,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer);
        TrainingWorkload workload =
                new TrainingWorkload(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        System.nanoTime());
        // The member stops at the end of its input, which is when the clients have finished.
        System.setProperty(ServerCommand.STOP_AT_END_OF_INPUT, "true");
        System.setIn(
                new InputStream() {
                    @Override
                    public int read() throws IOException {
                        try {
                            workload.await();
                            return -1;
                        } catch (InterruptedException interrupted) {
                            throw new InterruptedIOException();
                        }
                    }

                    @Override
                    public int read(byte[] buffer, int offset, int length) throws IOException {
                        return read();
                    }
                });
        int _ = ServerCommand.serve(flags, new ServerOutput(flags), _ -> {});
    }

    private static String freeUrl() throws IOException {
        return "http://127.0.0.1:" + freePort();
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private MemberServer start(int i, String state) throws StartupException {
        String peer = cluster.get(i).substring(cluster.get(i).indexOf('=') + 1);
        List<String> flags =
                List.of(
                        "--name=m" + i,
                        "--data-dir=" + directory.resolve("m" + i),
                        "--listen-client-urls=http://127.0.0.1:0",
                        "--advertise-client-urls=http://127.0.0.1:9",
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=" + String.join(",", cluster),
                        "--initial-cluster-state=" + state,
                        "--strict-reconfig-check=false",
                        "--snapshot-count=" + SNAPSHOT_ENTRIES,
                        "--snapshot-catchup-entries=0");
        return MemberServer.start(
                ConfigLoader.load(Flags.read(flags, Map.of())),
                new ProcessTerminator(MemoryBudget.ofJvm()));
    }

    /** A start that opens an engine loads other classes than one that creates it. */
    private void restartLast() throws StartupException {
        members.removeLast().close();
        members.add(start(MEMBERS, "existing"));
        boolean _ = members.getLast().awaitReady();
    }

    /** Adds a learner, which has to download a snapshot. */
    private void addLearner() throws StartupException, IOException {
        String url = freeUrl();
        ManagedChannel channel =
                TrainingWorkload.connect(members.getFirst().addresses().getFirst());
        var _ =
                ClusterGrpc.newBlockingStub(channel)
                        .memberAdd(
                                MemberAddRequest.newBuilder()
                                        .addPeerURLs(url)
                                        .setIsLearner(true)
                                        .build());
        channel.shutdownNow();
        cluster.add("m" + MEMBERS + "=" + url);
        members.add(start(MEMBERS, "existing"));
        boolean _ = members.getLast().awaitReady();
    }
}

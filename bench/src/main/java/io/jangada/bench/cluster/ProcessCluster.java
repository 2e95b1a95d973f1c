package io.jangada.bench.cluster;

import com.google.protobuf.ByteString;

import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberPromoteRequest;
import io.jangada.api.etcdserverpb.MoveLeaderRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;

import org.jspecify.annotations.Nullable;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs the members of Jangada or etcd, usually three, as processes. It stops only processes that it
 * started.
 */
public final class ProcessCluster implements AutoCloseable {
    /** The servers that can be measured. All accept etcd's flags. */
    public enum ServerProduct {
        JANGADA("jangada"),
        ETCD("etcd");

        public final String label;

        ServerProduct(String label) {
            this.label = label;
        }

        /** Returns the command that starts a member with the launcher of any checkout. */
        public static List<String> jangada(String launcher) {
            return List.of(launcher, "server", "--log-level", "warn");
        }

        public List<String> command() {
            if (this == ETCD) {
                return List.of("etcd", "--log-level", "error");
            }
            return jangada(launcher());
        }
    }

    /**
     * The resource limits of a member.
     *
     * @param wrapper a command prefix, such as {@code taskset}
     * @param heap the JVM's heap size, in the syntax of -Xmx; empty for the member's default
     */
    public record ResourceLimits(List<String> wrapper, String heap) {
        static final ResourceLimits NONE = new ResourceLimits(List.of(), "");
    }

    /**
     * Where the members run, by their index.
     *
     * @param wrapper the command prefix that starts a process at the address
     */
    public record MemberHosts(IntFunction<String> address, IntFunction<List<String>> wrapper) {
        static final MemberHosts LOOPBACK = new MemberHosts(_ -> "127.0.0.1", _ -> List.of());
    }

    public static final int MEMBERS = 3;
    private static final long READY_SECONDS = 60;
    private static final long LONG_TIMEOUT_SECONDS = 1200;
    private static final int SMALL_WINDOW_BYTES = 1 << 16;

    /** Stands for the member's name in a flag. */
    public static final String NAME = "{name}";

    /** A key that every cluster has. */
    public static final ByteString READY = ByteString.copyFromUtf8("ready");

    public final ServerProduct product;
    private final int founders;
    private final Path directory;
    private final MemberHosts hosts;
    private final ResourceLimits limits;
    final @Nullable BenchCertificates certificates;
    private final ChannelCredentials credentials;
    private List<String> flags;
    private List<String> program;
    private List<ClientInterceptor> controlLogin = List.of();
    private List<ClientInterceptor> loadLogin = List.of();
    private final List<Path> dataDirectories = new ArrayList<>();
    private final List<Integer> clientPorts;
    private final List<Integer> peerPorts;
    private final List<Process> processes = new ArrayList<>();
    private final List<ManagedChannel> control = new ArrayList<>();

    /** The members that were stopped on purpose. A load's thread reads it too. */
    private final Set<Integer> stopped = ConcurrentHashMap.newKeySet();

    private ProcessCluster(
            ServerProduct product,
            int founders,
            Path directory,
            MemberHosts hosts,
            ResourceLimits limits,
            List<String> flags,
            @Nullable BenchCertificates certificates)
            throws IOException {
        this.certificates = certificates;
        this.credentials =
                certificates == null
                        ? InsecureChannelCredentials.create()
                        : certificates.clientCredentials();
        this.product = product;
        this.founders = founders;
        this.directory = directory;
        this.hosts = hosts;
        this.limits = limits;
        this.flags = flags;
        this.program = product.command();
        this.clientPorts = LoopbackPorts.free(founders);
        this.peerPorts = LoopbackPorts.free(founders);
    }

    /** Starts three members with additional {@code flags}, and waits until all serve. */
    public static ProcessCluster start(ServerProduct product, Path directory, List<String> flags)
            throws IOException {
        return start(product, directory, ResourceLimits.NONE, flags);
    }

    /** Starts a cluster whose members get additional flags and run within {@code limits}. */
    public static ProcessCluster start(
            ServerProduct product, Path directory, ResourceLimits limits, List<String> flags)
            throws IOException {
        return start(
                new ProcessCluster(
                        product, MEMBERS, directory, MemberHosts.LOOPBACK, limits, flags, null));
    }

    /** Starts three members on {@code hosts}, with additional {@code flags}. */
    public static ProcessCluster start(
            ServerProduct product, Path directory, MemberHosts hosts, List<String> flags)
            throws IOException {
        return start(
                new ProcessCluster(
                        product, MEMBERS, directory, hosts, ResourceLimits.NONE, flags, null));
    }

    /**
     * Starts {@code members} members, which use TLS for clients and peers if there are
     * certificates.
     */
    public static ProcessCluster start(
            ServerProduct product,
            Path directory,
            int members,
            @Nullable BenchCertificates certificates)
            throws IOException {
        List<String> flags = certificates == null ? List.of() : certificates.memberFlags();
        return start(
                new ProcessCluster(
                        product,
                        members,
                        directory,
                        MemberHosts.LOOPBACK,
                        ResourceLimits.NONE,
                        flags,
                        certificates));
    }

    /** Starts three members of Jangada with mutual TLS and additional {@code flags}. */
    public static ProcessCluster start(
            Path directory, BenchCertificates certificates, List<String> flags) throws IOException {
        return start(unstarted(directory, certificates, flags));
    }

    /** Starts a single member with {@code program}, and neither waits for it nor calls it. */
    public static ProcessCluster launchAlone(
            ServerProduct product, List<String> program, Path directory) throws IOException {
        var alone =
                new ProcessCluster(
                        product,
                        1,
                        directory,
                        MemberHosts.LOOPBACK,
                        ResourceLimits.NONE,
                        List.of(),
                        null);
        alone.program = program;
        alone.addMember(0);
        return alone;
    }

    /** Returns three members of Jangada that have addresses, but no processes yet. */
    static ProcessCluster unstarted(
            Path directory, @Nullable BenchCertificates certificates, List<String> flags)
            throws IOException {
        List<String> tls = certificates == null ? List.of() : certificates.memberFlags();
        return new ProcessCluster(
                ServerProduct.JANGADA,
                MEMBERS,
                directory,
                MemberHosts.LOOPBACK,
                ResourceLimits.NONE,
                Stream.concat(tls.stream(), flags.stream()).toList(),
                certificates);
    }

    static ProcessCluster start(ProcessCluster cluster) throws IOException {
        return start(cluster, ProcessCluster::awaitReady);
    }

    static ProcessCluster start(ProcessCluster cluster, Consumer<ProcessCluster> await)
            throws IOException {
        try {
            for (int i = 0; i < cluster.founders; i++) {
                cluster.addMember(i);
            }
            await.accept(cluster);
            return cluster;
        } catch (IOException | RuntimeException failed) {
            cluster.close();
            throw failed;
        }
    }

    private Path dataDirectory(int index) {
        return directory.resolve(product.label + index);
    }

    private void addMember(int i) throws IOException {
        dataDirectories.add(dataDirectory(i));
        processes.add(launch(i));
        control.add(connect(i));
    }

    private Process launch(int i) throws IOException {
        List<String> command = new ArrayList<>(hosts.wrapper.apply(i));
        command.addAll(limits.wrapper);
        command.addAll(program);
        command.addAll(identityFlags(i));
        command.add("--listen-client-urls=" + clientUrl(i));
        command.add("--advertise-client-urls=" + clientUrl(i));
        command.add("--listen-peer-urls=" + url(i, peerPorts.get(i)));
        command.add("--initial-cluster-state=" + (i < founders ? "new" : "existing"));
        command.add("--quota-backend-bytes=" + (64L << 30));
        flags.forEach(flag -> command.add(flag.replace(NAME, "m" + i)));
        File log = directory.resolve(product.label + i + ".log").toFile();
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log));
        useCurrentBuild(builder);
        if (!limits.heap.isEmpty()) {
            builder.environment()
                    .merge("JANGADA_JAVA_OPTS", "-Xmx" + limits.heap, "%s %s"::formatted);
        }
        return builder.start();
    }

    /** Returns the path of the {@code jangada} command. */
    public static String launcher() {
        return Path.of(System.getProperty("jangada.root"), "jangada").toString();
    }

    /** Makes the launcher use the jars and the JDK of this process. */
    public static void useCurrentBuild(ProcessBuilder builder) {
        builder.environment().put("JANGADA_NO_BUILD", "1");
        builder.environment().put("JANGADA_JAVA_HOME", System.getProperty("java.home"));
    }

    /** Returns the flags that say where and as what a member runs, or is restored. */
    public List<String> identityFlags(int index) {
        return List.of(
                "--name=m" + index,
                "--data-dir=" + dataDirectory(index),
                "--initial-cluster=" + initialCluster(),
                "--initial-advertise-peer-urls=" + url(index, peerPorts.get(index)));
    }

    public String clientUrl(int index) {
        return url(index, clientPorts.get(index));
    }

    /** Deletes the data directory of a stopped member. */
    public void deleteData(int index) throws IOException {
        RunDirectory.delete(dataDirectories.get(index));
    }

    private String initialCluster() {
        return IntStream.range(0, peerPorts.size())
                .mapToObj(i -> "m" + i + "=" + url(i, peerPorts.get(i)))
                .collect(Collectors.joining(","));
    }

    private String url(int index, int port) {
        return (certificates == null ? "http" : "https")
                + "://"
                + hosts.address.apply(index)
                + ":"
                + port;
    }

    public long pid(int index) {
        return processes.get(index).pid();
    }

    /** Sends SIGKILL to a member and waits until it has exited. */
    public void kill(int index) {
        stopped.add(index);
        processes.get(index).destroyForcibly().onExit().join();
    }

    /** Sends SIGTERM to a member and waits until it has exited. */
    public void terminate(int index) {
        stopped.add(index);
        Process process = processes.get(index);
        process.destroy();
        process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
    }

    /** Returns whether the member was killed or terminated, and has not been restarted. */
    public boolean isStopped(int index) {
        return stopped.contains(index);
    }

    /** Transfers leadership to the next member. */
    public void moveLeader() {
        int leader = leader();
        long target = status((leader + 1) % size(), 10).getHeader().getMemberId();
        MaintenanceGrpc.newBlockingStub(control.get(leader))
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
    }

    /** Restarts a stopped member on the same data directory and ports. */
    private void restart(int index) throws IOException {
        control.get(index).shutdownNow();
        processes.set(index, launch(index));
        control.set(index, connect(index));
        stopped.remove(index);
    }

    /** Restarts stopped members together, and returns the seconds until all serve. */
    public double restartAndAwait(int... members) throws IOException {
        long startNanos = System.nanoTime();
        for (int member : members) {
            restart(member);
        }
        IntStream.of(members).forEach(this::awaitServing);
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /**
     * Stops all members with SIGTERM, starts them together and waits until all serve. Returns the
     * mean CPU time that a member took until it served a linearizable read, in seconds.
     */
    public double restartAll() throws IOException {
        // The leader stops last, so that it has no follower to hand over to.
        int leader = leader();
        for (int i = 1; i <= size(); i++) {
            terminate((leader + i) % size());
        }
        for (int i = 0; i < size(); i++) {
            restart(i);
        }
        long nanos = 0;
        for (int i = 0; i < size(); i++) {
            awaitServing(i);
            nanos += ProcessCounters.cpuNanos(processes.get(i).pid());
        }
        return nanos / 1e9 / size();
    }

    /**
     * Returns whether every member's JVM has mapped an AOT cache. A JVM silently ignores a stale
     * one.
     */
    public boolean hasAotCache() throws IOException {
        for (Process process : processes) {
            if (!Files.readString(Path.of("/proc/" + process.pid() + "/maps")).contains(".aot\n")) {
                return false;
            }
        }
        return true;
    }

    /** Waits until every member has a snapshot or a checkpoint and is not writing one. */
    public void awaitSnapshots() {
        for (Path data : dataDirectories) {
            Polling.untilTrue(
                    product.label + " wrote no snapshot",
                    LONG_TIMEOUT_SECONDS,
                    () -> hasSnapshot(data));
        }
    }

    private static boolean hasSnapshot(Path data) {
        try (Stream<Path> files = Files.walk(data)) {
            List<String> snapshots =
                    files.map(file -> file.getFileName().toString())
                            .filter(name ->
                                    name.endsWith(".snap")
                                            || name.matches(
                                                    "(snapshot|checkpoint)-[0-9a-f]{16}-.*"))
                            .toList();
            return !snapshots.isEmpty()
                    && snapshots.stream().noneMatch(name -> name.endsWith(".part"));
        } catch (IOException | UncheckedIOException changing) {
            return false;
        }
    }

    /** Kills and restarts the members one at a time, with different flags. */
    public void restartWith(List<String> newFlags) throws IOException {
        flags = newFlags;
        for (int i = 0; i < processes.size(); i++) {
            kill(i);
            restartAndAwait(i);
        }
    }

    /** Adds a learner without starting its process, and returns its id. */
    public long addLearner() throws IOException {
        int peer = LoopbackPorts.free(1).getFirst();
        MemberAddRequest request =
                MemberAddRequest.newBuilder()
                        .addPeerURLs(url(peerPorts.size(), peer))
                        .setIsLearner(true)
                        .build();
        ManagedChannel leader = control.get(leader());
        // This fails until the members have been connected for five seconds.
        var added =
                Polling.until(
                        product.label + " added no learner",
                        () -> attempt(() -> membership(leader).memberAdd(request)));
        peerPorts.add(peer);
        clientPorts.addAll(LoopbackPorts.free(1));
        return added.getMember().getID();
    }

    /** Starts the process of the added learner and returns its index. */
    public int startLearner() throws IOException {
        addMember(processes.size());
        return processes.size() - 1;
    }

    /** Retries until the learner has been promoted to a voter. */
    public void promote(long id) {
        ManagedChannel leader = control.get(leader());
        MemberPromoteRequest request = MemberPromoteRequest.newBuilder().setID(id).build();
        Polling.until(
                product.label + " promoted no learner",
                LONG_TIMEOUT_SECONDS,
                () -> attempt(() -> membership(leader).memberPromote(request)));
    }

    private static ClusterGrpc.ClusterBlockingStub membership(ManagedChannel channel) {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    private StatusResponse status(int index, long timeoutSeconds) {
        return MaintenanceGrpc.newBlockingStub(control.get(index))
                .withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    private NettyChannelBuilder channelBuilder(int index) {
        return NettyChannelBuilder.forAddress(
                hosts.address.apply(index), clientPorts.get(index), credentials);
    }

    /**
     * Opens one of the {@link LoadChannels}, which keeps no requests for a retry, to member {@code
     * index} and waits until it is connected. The caller shuts it down.
     */
    public ManagedChannel connectForLoad(int index) {
        return LoadChannels.connect(channelBuilder(index).disableRetry().intercept(loadLogin));
    }

    /**
     * Opens a channel that uses the connected members on loopback in turn, as etcd's Go client
     * does. It repeats only the calls that no member has read. The caller shuts it down.
     */
    public ManagedChannel connectToAll() {
        return LoadChannels.connect(
                NettyChannelBuilder.forTarget(LoopbackResolver.target(clientPorts), credentials)
                        .defaultLoadBalancingPolicy("round_robin"));
    }

    /** Opens a new connection to member {@code index}; the caller shuts it down. */
    public ManagedChannel connect(int index) {
        return channelBuilder(index).intercept(controlLogin).build();
    }

    /** Makes the control connections and those for load send these tokens. */
    void useLogins(ClientInterceptor forControl, ClientInterceptor forLoad) {
        controlLogin = List.of(forControl);
        loadLogin = List.of(forLoad);
        for (int i = 0; i < control.size(); i++) {
            control.set(i, connect(i)).shutdownNow();
        }
    }

    /**
     * Opens a connection with a small flow-control window that never grows, so that unread
     * responses stay on the server.
     */
    public ManagedChannel connectWithSmallWindow(int index) {
        return channelBuilder(index).flowControlWindow(SMALL_WINDOW_BYTES).build();
    }

    public int size() {
        return founders;
    }

    /** Returns the revisions that the members have applied. */
    public LongSummaryStatistics revisions() {
        return IntStream.range(0, size())
                .mapToLong(i -> status(i, 10).getHeader().getRevision())
                .summaryStatistics();
    }

    /** Waits until the cluster has accepted a write, and all members serve. */
    public void awaitReady() {
        awaitWritable();
        IntStream.range(0, founders).forEach(this::awaitServing);
    }

    private void awaitWritable() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS);
        while (true) {
            // After a slow start, gRPC would otherwise wait many seconds before it connects again.
            control.forEach(ManagedChannel::resetConnectBackoff);
            try {
                KVGrpc.newBlockingStub(control.getFirst())
                        .withDeadlineAfter(2, TimeUnit.SECONDS)
                        .put(PutRequest.newBuilder().setKey(READY).build());
                leader();
                return;
            } catch (StatusRuntimeException | IllegalStateException notYet) {
                if (System.nanoTime() > end) {
                    throw new IllegalStateException(
                            product.label
                                    + " accepted no write within a minute ("
                                    + notYet.getMessage()
                                    + "); see its logs",
                            notYet);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            }
        }
    }

    /** Returns the index of the current leader. */
    public int leader() {
        return findLeader()
                .orElseThrow(() -> new IllegalStateException(product.label + " has no leader"));
    }

    /** Finds the member that reports itself as the leader, skipping members that do not respond. */
    public Optional<Integer> findLeader() {
        for (int i = 0; i < control.size(); i++) {
            try {
                StatusResponse status = status(i, 5);
                if (status.getLeader() == status.getHeader().getMemberId()) {
                    return Optional.of(i);
                }
            } catch (StatusRuntimeException away) {
                // Another member may be the leader.
            }
        }
        return Optional.empty();
    }

    /** Waits until the member has served a linearizable read. */
    public void awaitServing(int index) {
        await(index, RangeRequest.newBuilder().setKey(READY).build());
    }

    /** Waits until a serializable read on the member returns {@code key}. */
    public void awaitKey(int index, ByteString key) {
        await(index, RangeRequest.newBuilder().setKey(key).setSerializable(true).build());
    }

    private void await(int index, RangeRequest request) {
        ManagedChannel channel = control.get(index);
        Polling.until(
                product.label + index + " served no read",
                LONG_TIMEOUT_SECONDS,
                () -> {
                    if (!processes.get(index).isAlive()) {
                        throw new IllegalStateException(
                                product.label + index + " has exited; see its log in " + directory);
                    }
                    channel.resetConnectBackoff();
                    var kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.SECONDS);
                    return attempt(() -> kv.range(request)).filter(read -> read.getKvsCount() > 0);
                });
    }

    private static <T> Optional<T> attempt(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (StatusRuntimeException notYet) {
            return Optional.empty();
        }
    }

    /** Returns a connection for requests that are not measured. */
    public ManagedChannel control() {
        return control.getFirst();
    }

    /** Returns the total user and system CPU time of the running members, in microseconds. */
    public long cpuMicros() {
        return IntStream.range(0, processes.size())
                        .filter(i -> !isStopped(i))
                        .mapToLong(i -> ProcessCounters.cpuNanos(pid(i)))
                        .sum()
                / 1000;
    }

    /**
     * Returns a member's counter from {@code /proc/PID/io}, such as {@code rchar} or {@code wchar}.
     */
    public long ioCounter(int index, String counter) {
        return ProcessCounters.counter(processes.get(index), "io", counter);
    }

    /** Returns a member's number from {@code /proc/PID/status}, where sizes are in KiB. */
    public long statusCounter(int index, String name) {
        return ProcessCounters.counter(processes.get(index), "status", name);
    }

    /** Returns the total size of a member's files. */
    public long diskBytes(int index) throws IOException {
        try (Stream<Path> files = Files.walk(dataDirectories.get(index))) {
            // The length of a file that the member has just deleted is 0.
            return files.map(Path::toFile).filter(File::isFile).mapToLong(File::length).sum();
        } catch (UncheckedIOException unreadable) {
            if (unreadable.getCause() instanceof NoSuchFileException) {
                return diskBytes(index);
            }
            throw unreadable.getCause();
        }
    }

    /** Returns the highest peak resident memory of any member. */
    public long residentBytesMax() {
        return statusBytesMax("VmHWM");
    }

    /** Returns the highest value that any member has for a size in {@code /proc/PID/status}. */
    public long statusBytesMax(String name) {
        long most = 0;
        for (Process process : processes) {
            most = Math.max(most, ProcessCounters.counter(process, "status", name) << 10);
        }
        return most;
    }

    @Override
    public void close() {
        control.forEach(ManagedChannel::shutdownNow);
        processes.forEach(Process::destroy);
        processes.forEach(process -> ExternalCommands.awaitExitOrKill(process, 10));
    }
}

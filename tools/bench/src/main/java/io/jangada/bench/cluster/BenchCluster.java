package io.jangada.bench.cluster;

import com.google.protobuf.ByteString;

import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.jangada.api.etcdserverpb.KVGrpc;
import io.jangada.api.etcdserverpb.MaintenanceGrpc;
import io.jangada.api.etcdserverpb.MoveLeaderRequest;
import io.jangada.api.etcdserverpb.PutRequest;
import io.jangada.api.etcdserverpb.RangeRequest;
import io.jangada.api.etcdserverpb.StatusRequest;
import io.jangada.api.etcdserverpb.StatusResponse;
import io.jangada.testing.cluster.LoggedProcess;
import io.jangada.testing.cluster.MemberHosts;
import io.jangada.testing.cluster.ProcessCluster;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster of Jangada or etcd with the benchmarks' flags. It probes the members over plain gRPC
 * channels, which reconnect without a backoff, because the benchmarks time these waits.
 */
public final class BenchCluster extends ProcessCluster<LoggedProcess> implements AutoCloseable {
    private static final long READY_SECONDS = 60;
    private static final long AWAIT_SECONDS = 1200;

    /** Stands for the member's name in a flag. */
    public static final String NAME = "{name}";

    /** A key that every cluster has. */
    public static final ByteString READY = ByteString.copyFromUtf8("ready");

    public final ServerProduct product;
    public final MemberChannels channels;
    public final GoClient goClient;
    public final MemberUsage usage = new MemberUsage(this);
    final @Nullable BenchCertificates certificates;
    private final Path directory;
    private final List<ManagedChannel> control = new ArrayList<>();
    private final List<String> additionalFlags;

    /** The members that were stopped on purpose. A load's thread reads it too. */
    private final Set<Integer> stopped = ConcurrentHashMap.newKeySet();

    /** Starts no process. With certificates, the members use mutual TLS for clients and peers. */
    public BenchCluster(
            ServerProduct product,
            Path directory,
            int size,
            MemberHosts hosts,
            @Nullable BenchCertificates certificates,
            List<String> flags)
            throws IOException {
        super(hosts, certificates != null, LoopbackPorts.free(2 * size));
        this.product = product;
        this.directory = directory;
        this.certificates = certificates;
        additionalFlags = flags;
        var credentials =
                certificates == null
                        ? InsecureChannelCredentials.create()
                        : certificates.clientCredentials();
        channels = new MemberChannels(this, credentials);
        goClient = new GoClient(this, directory);
    }

    /** Starts three members with additional {@code flags}, and waits until all serve. */
    public static BenchCluster start(ServerProduct product, Path directory, List<String> flags)
            throws IOException {
        return start(product, directory, MemberHosts.LOOPBACK, flags);
    }

    /** As above, on {@code hosts}. */
    public static BenchCluster start(
            ServerProduct product, Path directory, MemberHosts hosts, List<String> flags)
            throws IOException {
        return new BenchCluster(product, directory, MEMBERS, hosts, null, flags)
                .startAll(BenchCluster::awaitReady);
    }

    /** Starts {@code size} members, which use TLS if there are certificates. */
    public static BenchCluster start(
            ServerProduct product,
            Path directory,
            int size,
            @Nullable BenchCertificates certificates,
            String... flags)
            throws IOException {
        MemberHosts hosts = MemberHosts.LOOPBACK;
        return new BenchCluster(product, directory, size, hosts, certificates, List.of(flags))
                .startAll(BenchCluster::awaitReady);
    }

    /** Starts the founding members and runs {@code await}. After a failure it stops them. */
    BenchCluster startAll(Consumer<BenchCluster> await) {
        try {
            IntStream.range(0, size()).forEach(this::start);
            await.accept(this);
            return this;
        } catch (RuntimeException failed) {
            close();
            throw failed;
        }
    }

    @Override
    public Path data(int i) {
        return directory.resolve(product.label + i);
    }

    @Override
    protected List<String> server() {
        return product.command();
    }

    @Override
    protected List<String> flags(int i) {
        List<String> flags = new ArrayList<>();
        flags.add("--initial-cluster-state=" + (i < size() ? "new" : "existing"));
        flags.add("--quota-backend-bytes=" + (64L << 30));
        if (certificates != null) {
            flags.addAll(certificates.memberFlags());
        }
        additionalFlags.forEach(flag -> flags.add(flag.replace(NAME, name(i))));
        return flags;
    }

    @Override
    protected LoggedProcess launch(int i, List<String> command) {
        return new LoggedProcess(Path.of(data(i) + ".log"), new ProcessBuilder(command));
    }

    @Override
    public void start(int i, List<String> command) {
        super.start(i, command);
        reconnect(i);
        stopped.remove(i);
    }

    void reconnect(int i) {
        if (i < control.size()) {
            control.set(i, channels.connect(i)).shutdownNow();
        } else {
            control.add(channels.connect(i));
        }
    }

    /** Returns a connection for requests that are not measured. */
    public ManagedChannel control() {
        return control(0);
    }

    ManagedChannel control(int i) {
        return control.get(i);
    }

    @Override
    public void kill(int... indexes) {
        IntStream.of(indexes).forEach(stopped::add);
        super.kill(indexes);
    }

    /** Sends SIGTERM to a member and waits until it has exited. */
    public void terminate(int i) {
        stopped.add(i);
        member(i).process.destroy();
        member(i).awaitExit(Duration.ofMinutes(1));
    }

    /** Returns whether the member was killed or terminated, and has not been restarted. */
    public boolean isStopped(int i) {
        return stopped.contains(i);
    }

    /** Restarts stopped members together, and returns the seconds until all serve. */
    public double restartAndAwait(int... indexes) {
        long startNanos = System.nanoTime();
        IntStream.of(indexes).forEach(this::start);
        IntStream.of(indexes).forEach(this::awaitServing);
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /**
     * Stops all members with SIGTERM, starts them together and waits until all serve. Returns the
     * mean CPU time that a member took until it served a linearizable read, in seconds.
     */
    public double restartAll() {
        // The leader stops last, so that it has no follower to hand over to.
        int leader = leader();
        IntStream.rangeClosed(1, size()).forEach(i -> terminate((leader + i) % size()));
        IntStream.range(0, size()).forEach(this::start);
        long nanos = 0;
        for (int i = 0; i < size(); i++) {
            awaitServing(i);
            nanos += ProcessCounters.cpuNanos(member(i).pid());
        }
        return nanos / 1e9 / size();
    }

    /** Returns the number of the current leader. */
    public int leader() {
        return findLeader()
                .orElseThrow(() -> new IllegalStateException(product.label + " has no leader"));
    }

    /** Transfers leadership to the next member. */
    public void moveLeader() {
        int leader = leader();
        long target = status((leader + 1) % size(), 10).getHeader().getMemberId();
        MaintenanceGrpc.newBlockingStub(control(leader))
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(target).build());
    }

    public String version() {
        return status(0, 10).getVersion();
    }

    /** Returns the revisions that the members have applied. */
    public LongSummaryStatistics revisions() {
        return IntStream.range(0, size())
                .mapToLong(i -> status(i, 10).getHeader().getRevision())
                .summaryStatistics();
    }

    @Override
    protected Optional<RaftStatus> raftStatus(int i) {
        return attempt(() -> status(i, 5)).map(BenchCluster::toRaftStatus);
    }

    private static RaftStatus toRaftStatus(StatusResponse status) {
        long memberId = status.getHeader().getMemberId();
        return new RaftStatus(memberId, status.getLeader(), status.getRaftTerm());
    }

    private StatusResponse status(int i, long timeoutSeconds) {
        return MaintenanceGrpc.newBlockingStub(control(i))
                .withDeadlineAfter(timeoutSeconds, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    @Override
    protected void await(String description, BooleanSupplier condition) {
        String failure = "%s did not reach \"%s\"".formatted(product.label, description);
        Polling.untilTrue(failure, AWAIT_SECONDS, condition);
    }

    /** Waits until the cluster has accepted a write, and all members serve. */
    public void awaitReady() {
        awaitWritable();
        IntStream.range(0, size()).forEach(this::awaitServing);
    }

    private void awaitWritable() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS);
        while (true) {
            // After a slow start, gRPC would otherwise wait many seconds before it connects again.
            control.forEach(ManagedChannel::resetConnectBackoff);
            try {
                KVGrpc.newBlockingStub(control())
                        .withDeadlineAfter(2, TimeUnit.SECONDS)
                        .put(PutRequest.newBuilder().setKey(READY).build());
                leader();
                return;
            } catch (StatusRuntimeException | IllegalStateException notYet) {
                if (System.nanoTime() > end) {
                    throw new IllegalStateException(
                            "%s accepted no write within a minute (%s); see its logs"
                                    .formatted(product.label, notYet.getMessage()),
                            notYet);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            }
        }
    }

    @Override
    protected boolean isServing(int i) {
        return hasKey(i, RangeRequest.newBuilder().setKey(READY).build());
    }

    /** Waits until a serializable read on the member returns {@code key}. */
    public void awaitKey(int i, ByteString key) {
        RangeRequest read = RangeRequest.newBuilder().setKey(key).setSerializable(true).build();
        awaitMember(i, "has the key " + key.toStringUtf8(), () -> hasKey(i, read));
    }

    private boolean hasKey(int i, RangeRequest read) {
        control(i).resetConnectBackoff();
        var kv = KVGrpc.newBlockingStub(control(i)).withDeadlineAfter(1, TimeUnit.SECONDS);
        return attempt(() -> kv.range(read)).filter(found -> found.getKvsCount() > 0).isPresent();
    }

    /** Waits until every member has a snapshot or a checkpoint and is not writing one. */
    public void awaitSnapshots() {
        IntStream.range(0, members().size())
                .forEach(i -> awaitMember(i, "has a snapshot", () -> hasSnapshot(data(i))));
    }

    private static boolean hasSnapshot(Path data) {
        try (Stream<Path> files = Files.walk(data)) {
            String pattern = ".*\\.snap|(snapshot|checkpoint)-[0-9a-f]{16}-.*";
            List<String> snapshots =
                    files.map(file -> file.getFileName().toString())
                            .filter(name -> name.matches(pattern))
                            .toList();
            return !snapshots.isEmpty()
                    && snapshots.stream().noneMatch(name -> name.endsWith(".part"));
        } catch (IOException | UncheckedIOException changing) {
            return false;
        }
    }

    /** Returns the response of a gRPC call, or nothing if the call fails. */
    static <T> Optional<T> attempt(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (StatusRuntimeException notYet) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        goClient.close();
        control.forEach(ManagedChannel::shutdownNow);
        members().forEach(member -> member.process.destroy());
        members().forEach(member -> ExternalCommands.awaitExitOrKill(member.process, 10));
    }
}

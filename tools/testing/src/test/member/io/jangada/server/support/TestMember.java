package io.jangada.server.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.jangada.client.Client;
import io.jangada.frontend.memory.MemoryAccount;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.kv.auth.AuthCommand;
import io.jangada.kv.auth.Caller;
import io.jangada.member.LifecycleEnvironment;
import io.jangada.member.LogLimits;
import io.jangada.node.ReadOutcome;
import io.jangada.node.Stop;
import io.jangada.node.server.ServerNode;
import io.jangada.raft.Bytes;
import io.jangada.server.config.Flags;
import io.jangada.server.config.MemberUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.datadir.ServerEnvironment;
import io.jangada.server.etcd.Services;
import io.jangada.server.etcd.state.PublishAttributes;
import io.jangada.server.etcd.state.Replica;
import io.jangada.server.member.MemberServer;
import io.jangada.testing.Await;
import io.jangada.testing.FreePorts;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A complete member that runs in this JVM on free ports, by default as a cluster of one. It differs
 * from a shipped member only in its small log segments and in the flags of {@link #arguments}.
 */
public final class TestMember implements AutoCloseable {

    private final ServerConfig config;
    private final MemberServer member;

    private final AtomicLong skippedNanos;
    private final InetSocketAddress address;
    private final ManagedChannel channel;
    private @Nullable HttpClient http;

    private TestMember(ServerConfig config, MemberServer member, AtomicLong skippedNanos) {
        this.skippedNanos = skippedNanos;
        this.config = config;
        this.member = member;
        this.address = member.addresses().getFirst();
        this.channel =
                NettyChannelBuilder.forAddress(address)
                        .usePlaintext()
                        .userAgent("jangada-test")
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build();
    }

    /**
     * Starts a member and waits until it is ready. If it is certain to reach the latest cluster
     * version, this also {@linkplain #awaitLatestClusterVersion waits for that}.
     */
    public static TestMember start(Path directory, String... flags)
            throws StartupException, IOException {
        return start(MemoryBudget.ofJvm(), directory, flags);
    }

    public static TestMember start(MemoryBudget budget, Path directory, String... flags)
            throws StartupException, IOException {
        TestMember started = begin(budget, arguments(directory, FreePorts.free(), flags));
        started.member.awaitReady();
        return started;
    }

    /** Starts a member with exactly these flags, without waiting until it is ready. */
    public static TestMember launch(List<String> arguments) throws StartupException {
        return begin(MemoryBudget.ofJvm(), arguments);
    }

    /** Starts one member of three. The others never start, so there is never a leader. */
    public static TestMember startWithoutQuorum(Path directory, String... flags)
            throws StartupException, IOException {
        int port = FreePorts.free();
        List<String> arguments = arguments(directory, port, flags);
        arguments.add(
                "--initial-cluster=default=http://127.0.0.1:%d,b=http://127.0.0.1:%d,c=http://127.0.0.1:%d"
                        .formatted(port, FreePorts.free(), FreePorts.free()));
        return begin(MemoryBudget.ofJvm(), arguments);
    }

    /**
     * Starts member {@code index} of a cluster with these peer ports, without waiting until it is
     * ready.
     */
    public static TestMember launch(
            Path parent, List<Integer> peerPorts, int index, String... flags)
            throws StartupException {
        return launch(MemoryBudget.ofJvm(), parent, peerPorts, index, flags);
    }

    public static TestMember launch(
            MemoryBudget budget, Path parent, List<Integer> peerPorts, int index, String... flags)
            throws StartupException {
        List<String> cluster = new ArrayList<>();
        for (int i = 0; i < peerPorts.size(); i++) {
            cluster.add("m" + i + "=http://127.0.0.1:" + peerPorts.get(i));
        }
        List<String> arguments =
                arguments(parent.resolve("m" + index), peerPorts.get(index), flags);
        arguments.add("--name=m" + index);
        arguments.add("--initial-cluster=" + String.join(",", cluster));
        return begin(budget, arguments);
    }

    public long operations() {
        return member.operations();
    }

    public Replica replica() {
        try {
            return (Replica) field(member, "replica");
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError("the member has no field named replica", renamed);
        }
    }

    /**
     * Waits until the cluster is at the highest version that this member allows, and the member has
     * published its quota. The first checkpoint may still follow.
     */
    public void awaitLatestClusterVersion() {
        long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (replica().clusterVersion() < replica().maxClusterVersion() || !hasPublishedQuota()) {
            assertThat(System.nanoTime()).as("the time to raise the version").isLessThan(end);
            LockSupport.parkNanos(1_000_000);
        }
    }

    private boolean hasPublishedQuota() {
        return replica()
                .memberView()
                .hasPublished(
                        new PublishAttributes(
                                replica().self(),
                                config.leaderPriority(),
                                config.name(),
                                MemberUrl.texts(config.advertiseClientUrls()),
                                config.quotaBytes()));
    }

    /** Stops the Raft node alone, so that the member keeps its clients but cannot serve them. */
    public void closeNode() throws ReflectiveOperationException {
        ((ServerNode<?>) field(member, "node")).close();
    }

    /** Commits a change of users or roles, which the member applies only after {@code until}. */
    public void commitWithoutApplying(AuthCommand change, CompletableFuture<?> until) {
        commitWithoutApplying(replica().encode(Caller.MEMBER, change), until);
    }

    /** Commits a log entry, which the member applies only after {@code until}. */
    public void commitWithoutApplying(Bytes entry, CompletableFuture<?> until) {
        awaitLatestClusterVersion();
        stallApply(until);
        long last = replica().status().lastLogIndex();
        var _ = replica().node().propose(entry);
        Await.until(() -> replica().status().commitIndex() > last);
    }

    /** Blocks the apply thread, on which a read's callback runs unless the read is complete. */
    public void stallApply(CompletableFuture<?> until) {
        Thread test = Thread.currentThread();
        CompletableFuture<Boolean> stalled;
        do {
            CompletableFuture<Boolean> attempt = new CompletableFuture<>();
            replica()
                    .read(outcome -> {
                        boolean onApplyThread =
                                outcome instanceof ReadOutcome.Ready
                                        && !Thread.currentThread().equals(test);
                        attempt.complete(onApplyThread);
                        if (onApplyThread) {
                            var _ = until.join();
                        }
                    });
            stalled = attempt;
        } while (!stalled.join());
    }

    public void awaitQuorumLost() {
        Await.until(() -> replica().serving().isQuorumLost());
    }

    public void awaitReady() {
        assertThat(member.awaitReady()).isTrue();
    }

    private static TestMember begin(MemoryBudget budget, List<String> arguments)
            throws StartupException {
        ServerConfig config = ConfigLoader.load(Flags.read(arguments, Map.of()));
        AtomicLong skippedNanos = new AtomicLong();
        Stop stop =
                (reason, cause) -> {
                    throw new IllegalStateException(reason, cause);
                };
        MemberServer member = MemberServer.start(config, budget, environment(skippedNanos), stop);
        return new TestMember(config, member, skippedNanos);
    }

    /** The system's environment, with log segments that are quick to create and to recover. */
    public static ServerEnvironment environment() {
        return environment(new AtomicLong());
    }

    private static ServerEnvironment environment(AtomicLong skippedNanos) {
        LifecycleEnvironment system = ServerEnvironment.system().host();
        LifecycleEnvironment host =
                new LifecycleEnvironment(
                        () -> System.nanoTime() + skippedNanos.get(),
                        system.timer(),
                        system.sockets());
        return new ServerEnvironment(host, LogLimits.SMALL_SEGMENTS);
    }

    /**
     * Moves the member's clock forward. A timer that is asleep notices that when it next wakes. Use
     * it on a cluster of one, and while no request is in flight, which would time out.
     */
    public void skip(Duration time) {
        skippedNanos.addAndGet(time.toNanos());
    }

    /** Returns the flags of a cluster of one with quick elections and cheap password hashes. */
    public static List<String> arguments(Path directory, int peerPort, String... flags) {
        String peer = "http://127.0.0.1:" + peerPort;
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "--data-dir=" + directory,
                                "--listen-client-urls=http://127.0.0.1:0",
                                "--advertise-client-urls=http://127.0.0.1:9",
                                "--listen-peer-urls=" + peer,
                                "--initial-advertise-peer-urls=" + peer,
                                "--initial-cluster=default=" + peer,
                                "--heartbeat-interval=10",
                                "--election-timeout=50",
                                "--bcrypt-cost=4"));
        arguments.addAll(List.of(flags));
        return arguments;
    }

    public ManagedChannel channel() {
        return channel;
    }

    public InetSocketAddress address() {
        return address;
    }

    public HttpResponse<String> http(String method, String path) throws Exception {
        return http(method, address.getPort(), path);
    }

    public HttpResponse<String> http(String method, int port, String path) throws Exception {
        return httpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }

    private synchronized HttpClient httpClient() {
        if (http == null) {
            http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        }
        return http;
    }

    public String body(String path) throws Exception {
        return http("GET", path).body();
    }

    public Client.Builder client() {
        // The default of 5 s is too short for slow password hashes on a busy machine.
        return Client.builder()
                .endpoints(List.of("http://127.0.0.1:" + address.getPort()))
                .timeout(Duration.ofMinutes(1));
    }

    /** Enables authentication, with the user root and the password "secret". */
    public void enableAuth() {
        try (Client client = client().build()) {
            client.users().add("root", "secret");
            client.users().grantRole("root", "root");
            client.users().enable();
        }
    }

    /** Stops the member, but leaves its clients open. */
    public void stop() {
        member.close();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        synchronized (this) {
            if (http != null) {
                http.shutdownNow();
            }
        }
        try {
            channel.awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        member.close();
    }

    /** Asserts that {@code call} fails with this status code and message. */
    public static void assertRejected(Runnable call, Status.Code code, String text) {
        StatusRuntimeException thrown =
                catchThrowableOfType(StatusRuntimeException.class, call::run);
        assertThat(thrown).isNotNull();
        assertThat(thrown.getStatus().getCode()).isEqualTo(code);
        assertThat(thrown.getStatus().getDescription()).isEqualTo(text);
    }

    public MemoryAccount memory() throws ReflectiveOperationException {
        return services().executor().memory();
    }

    public Services services() throws ReflectiveOperationException {
        return (Services) field(field(member, "services"), "services");
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}

package io.jangada.embedded.internal.group;

import io.jangada.embedded.RaftHost;
import io.jangada.embedded.RaftNode;
import io.jangada.embedded.ReplicaFactory;
import io.jangada.embedded.internal.CallbackExecutor;
import io.jangada.embedded.internal.admin.RemoteAccess;
import io.jangada.embedded.internal.group.HostRequest.Response;
import io.jangada.embedded.internal.host.HostEnvironment;
import io.jangada.embedded.internal.member.RequestGate;
import io.jangada.embedded.internal.member.RunningMember;
import io.jangada.node.internal.thread.PartRunner;
import io.jangada.node.internal.thread.Place.Pool;
import io.jangada.node.internal.thread.Placement;
import io.jangada.node.internal.thread.Scheduler;
import io.jangada.transport.internal.mux.SharedSockets;
import io.jangada.transport.internal.socket.ShadedPeerSockets;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Starts and ends what the groups of a {@link RaftHost} share. Thread-safe. */
public final class HostRuntime<R> {
    private static final System.Logger LOG = System.getLogger(RaftHost.class.getName());
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(30);
    private static final Duration DRAIN_POLL_INTERVAL = Duration.ofMillis(5);
    private static final int CALLBACK_THREADS = 2;
    private static final Duration CALLBACK_CHECK_INTERVAL = Duration.ofMillis(10);

    /** They open and close replicas, and mostly wait for fsyncs. */
    private static final int LIFECYCLE_THREADS = 4;

    private static final int LIFECYCLE_THREADS_MAX = 256;
    private static final Duration LIFECYCLE_CHECK_INTERVAL = Duration.ofMillis(500);

    public final CallbackExecutor callbacks;
    public final RequestGate gate;
    public final HostedReplicas<R> replicas;
    public final ReplicaTools<R> tools;
    public final HostCalls calls;
    public final RemoteAccess remote;

    private final HostSettings settings;
    private final SharedSockets sockets;
    private final ReplicaReadmissions readmissions;
    private final HostEnvironment environment;
    private final HostLeadership leadership = new HostLeadership();

    /** In the order of their release. */
    private final ArrayDeque<Closeable> resources;

    /** Holds back other hosts' requests while a replica could pass for missing or failed. */
    private final CompletableFuture<HostCalls> serving = new CompletableFuture<>();

    /** The last unfinished move of each group. */
    private final Map<Long, CompletableFuture<Void>> moves = new ConcurrentHashMap<>();

    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    public static <R> HostRuntime<R> start(HostSettings settings, ReplicaFactory<R> factory)
            throws IOException {
        ArrayDeque<Closeable> resources = new ArrayDeque<>();
        HostRuntime<R> runtime;
        try {
            runtime = new HostRuntime<>(settings, factory, resources);
        } catch (Throwable failure) {
            Closeable acquired = () -> release(resources);
            try (acquired) {
                throw failure;
            }
        }
        runtime.replicas.openAll(() -> runtime.serving.complete(runtime.calls));
        LOG.log(
                Level.INFO,
                "host %s has started with %d groups, of which %d have failed"
                        .formatted(
                                settings.address(),
                                runtime.replicas.groups().size(),
                                runtime.replicas.failedGroups().size()));
        return runtime;
    }

    private HostRuntime(
            HostSettings settings, ReplicaFactory<R> factory, ArrayDeque<Closeable> resources)
            throws IOException {
        this.settings = settings;
        this.resources = resources;
        String name = settings.address();
        GroupLimits limits = settings.limits();
        HostDirectory directory = HostDirectory.lock(settings.directory());
        resources.push(directory);
        remote =
                new RemoteAccess(
                        settings.cluster(),
                        settings.urls(),
                        settings.tls(),
                        settings.clientPort(),
                        settings.administrators());
        resources.push(remote::close);
        Scheduler scheduler = new Scheduler(Placement.shared(name), limits.budget());
        resources.push(scheduler::close);
        sockets =
                new SharedSockets(
                        new SharedSockets.Settings(
                                settings.cluster(),
                                List.of(settings.listen()),
                                settings.tls(),
                                settings.electionTimeout(),
                                limits.transport(),
                                limits.sendQueueBytes()));
        resources.push(sockets::close);
        // A port that is taken must fail the start before the directory records the address.
        sockets.start(
                (request, caller) -> serving.thenCompose(ready -> ready.serve(request, caller)),
                remote.newPeerPortServices());
        directory.claim(settings.cluster(), settings.url());
        HostStorage storage = openStorage(directory, limits, scheduler, resources);

        HostEnvironment.Timer timer = HostEnvironment.systemTimer();
        environment = new HostEnvironment(scheduler, timer, ShadedPeerSockets::new);
        callbacks =
                new CallbackExecutor(
                        scheduler.newExecutor(
                                Pool.elastic(
                                        "jangada-callback-" + name,
                                        CALLBACK_THREADS,
                                        CallbackExecutor.THREADS_MAX,
                                        CALLBACK_CHECK_INTERVAL)),
                        settings.executor());
        Executor lifecycle =
                scheduler.newExecutor(
                        Pool.elastic(
                                "jangada-groups-" + name,
                                LIFECYCLE_THREADS,
                                LIFECYCLE_THREADS_MAX,
                                LIFECYCLE_CHECK_INTERVAL));

        gate = new RequestGate(environment, callbacks, this::stopReason);
        ReplicaOpener<R> opener =
                new ReplicaOpener<>(
                        settings,
                        factory,
                        environment,
                        sockets,
                        callbacks,
                        leadership,
                        new GroupLogs(scheduler));
        calls = new HostCalls(settings, sockets, gate, this::execute);
        readmissions = new ReplicaReadmissions(storage, calls, opener, lifecycle);
        replicas =
                new HostedReplicas<>(
                        storage, opener, new GroupTasks(lifecycle), gate, readmissions);
        tools = new ReplicaTools<>(storage, opener, replicas);
    }

    private static HostStorage openStorage(
            HostDirectory directory,
            GroupLimits limits,
            Scheduler scheduler,
            ArrayDeque<Closeable> resources)
            throws IOException {
        HostStorage storage = HostStorage.open(directory, limits, scheduler);
        resources.push(storage);
        storage.log().warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        PartRunner runner =
                scheduler.newRunner(
                        "shared-log", (reason, cause) -> LOG.log(Level.ERROR, reason, cause), null);
        resources.push(() -> runner.stop(Thread.currentThread()));
        storage.log().start(runner::start);
        return storage;
    }

    private @Nullable String stopReason() {
        return closing.get() ? "host " + settings.address() + " was closed" : null;
    }

    private CompletableFuture<Response> execute(HostRequest request) {
        long group = request.entry().group();
        return replicas.submit(group, () -> replicas.execute(request.step(), request.entry()))
                .thenCompose(own -> awaitGroup(request, own.entry()).thenApply(none -> own));
    }

    /** The part of a request that waits for other members, and so must not hold a thread. */
    private CompletableFuture<Void> awaitGroup(HostRequest request, CatalogEntry own) {
        return switch (request.step()) {
            case AWAIT_READY -> replicas.require(own.group()).awaitReady();
            case READMIT -> readmissions.grant(replicas.require(own.group()), own, request.entry());
            case MOVE -> moveInTurn(request, own);
            case DESCRIBE, CHECK, RESERVE, START, REMOVE, DELETE -> CompletableFuture.allOf();
        };
    }

    /** A sender that loses its connection repeats a move that may still be running. */
    private CompletableFuture<Void> moveInTurn(HostRequest request, CatalogEntry own) {
        ReplicaMove move =
                new ReplicaMove(
                        calls, replicas.require(own.group()), own, request.from(), request.to());
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return Objects.requireNonNullElse(moves.put(own.group(), ended), CompletableFuture.allOf())
                .thenCompose(none -> move.run())
                .whenComplete((none, failure) -> {
                    moves.remove(own.group(), ended);
                    ended.complete(null);
                });
    }

    public CompletableFuture<Void> drain() {
        leadership.beginDrain();
        return CompletableFuture.allOf(
                replicas.nodes().entrySet().stream()
                        .map(each -> HostLeadership.handOver(each.getKey(), each.getValue(), gate))
                        .toArray(CompletableFuture<?>[]::new));
    }

    public void close() {
        if (!closing.getAndSet(true)) {
            remote.close();
            handOverAll();
            closeReplicas();
        }
        GroupTasks.awaitWhileProgressing(environment, List.of(closed), CLOSE_PATIENCE);
        if (!closed.isDone()) {
            throw stillClosing("its threads");
        }
        if (closed.isCompletedExceptionally()) {
            throw new UncheckedIOException(
                    new IOException(
                            "closing host " + settings.address() + " failed",
                            closed.exceptionNow()));
        }
    }

    /** Does for all replicas at once what each one's close would do in turn. */
    private void handOverAll() {
        leadership.beginDrain();
        List<RaftNode<R>> running =
                replicas.nodes().values().stream()
                        .filter(node -> RunningMember.of(node).stopReason() == null)
                        .toList();
        running.forEach(node ->
                RunningMember.of(node).refuseRequests(Objects.requireNonNull(stopReason())));
        long deadlineNanos = environment.clock().now() + settings.electionTimeout().toNanos();
        boolean waits = true;
        for (RaftNode<R> replica : running) {
            while (waits && replica.node().stats().proposalsPending() > 0) {
                waits =
                        environment.pause(DRAIN_POLL_INTERVAL)
                                && environment.clock().now() - deadlineNanos < 0;
            }
        }
        GroupTasks.awaitWhileProgressing(
                environment,
                running.stream()
                        .filter(HostLeadership::canHandOver)
                        .map(replica -> replica.node().transferLeadership(null))
                        .toList(),
                settings.electionTimeout().multipliedBy(2));
    }

    private void closeReplicas() {
        SortedMap<Long, CompletableFuture<Void>> open = replicas.closeAll();
        GroupTasks.awaitWhileProgressing(environment, List.copyOf(open.values()), CLOSE_PATIENCE);
        sockets.close();
        open.values().removeIf(CompletableFuture::isDone);
        var unused =
                GroupCoordinator.all(List.copyOf(open.values()))
                        .whenComplete((none, failure) -> finishClosing());
        if (!open.isEmpty()) {
            throw stillClosing("the factory or the state machines of the groups " + open.keySet());
        }
    }

    private void finishClosing() {
        try {
            release(resources);
            closed.complete(null);
        } catch (IOException | RuntimeException failure) {
            closed.completeExceptionally(failure);
        }
    }

    private UncheckedIOException stillClosing(String stuck) {
        return new UncheckedIOException(
                new IOException(
                        "host %s is still closing; its directory stays locked until %s return"
                                .formatted(settings.address(), stuck)));
    }

    private static void release(ArrayDeque<Closeable> resources) throws IOException {
        Closeable last = resources.pollLast();
        if (last != null) {
            try (last) {
                release(resources);
            }
        }
    }
}

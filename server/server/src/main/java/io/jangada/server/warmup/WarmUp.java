package io.jangada.server.warmup;

import io.jangada.frontend.http.Sandbox;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.node.storage.Limits;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.datadir.ServerEnvironment;
import io.jangada.server.member.MemberServer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Sends requests to a leader and a follower that run in a {@link Sandbox} and keep nothing. The JVM
 * compiles the code that they share with the real member.
 */
public final class WarmUp {
    private static final System.Logger LOG = System.getLogger(WarmUp.class.getName());

    /** The JVM compiles a method after 256 calls, and a round has a batch for each member. */
    private static final int ROUNDS = 150;

    /** Real clients that do this much meanwhile need the CPU, and warm the member themselves. */
    public static final int REAL_OPERATIONS_MAX = 100;

    /** A smaller heap has too little headroom for two more members. */
    private static final long HEAP_BYTES_MIN = 128 << 20;

    private static final MemoryBudget BUDGET = MemoryBudget.ofHeap(64 << 20);

    /** No file can be created here, whatever a member may try. */
    private static final String NO_FILES = "/proc/self/";

    /** The cache holds all entries, because the disk cannot return any. */
    private static final Limits LOG_LIMITS =
            new Limits(8 << 20, 1 << 20, 5 << 20, 1 << 20, 64 << 10, 4 << 20, 64);

    private final LongSupplier realOperations;
    private final long realOperationsMax;
    private final List<String> peerSockets = List.of(newSocketName(), newSocketName());
    private final List<String> clientSockets = List.of(newSocketName(), newSocketName());
    private volatile boolean failed;

    private WarmUp(LongSupplier realOperations) {
        this.realOperations = realOperations;
        this.realOperationsMax = realOperations.getAsLong() + REAL_OPERATIONS_MAX;
    }

    /** Without the optimizing compiler, the JVM was set up to be small or short-lived. */
    public static boolean isWorthwhile(MemoryBudget budget) {
        String vm = System.getProperty("java.vm.info", "");
        boolean optimizes = vm.startsWith("mixed mode") && !vm.contains("emulated-client");
        return optimizes && budget.heapBytes() >= HEAP_BYTES_MIN && Sandbox.isAvailable();
    }

    /**
     * Starts the warm-up in the background.
     *
     * @param realOperations counts the work of the real member
     * @return completes with the number of successful requests, when nothing runs any more
     */
    public static CompletableFuture<Integer> start(LongSupplier realOperations) {
        WarmUp warmUp = new WarmUp(realOperations);
        Sandbox sandbox = new Sandbox();
        Executor thread =
                Thread.ofPlatform().group(sandbox).name("jangada-warm-up").daemon()::start;
        return CompletableFuture.supplyAsync(() -> warmUp.runIn(sandbox), thread)
                .handleAsync(WarmUp::report);
    }

    /** Runs outside the sandbox, whose log lines are dropped. */
    private static int report(@Nullable Integer requests, @Nullable Throwable failure) {
        if (requests == null) {
            LOG.log(Level.DEBUG, "the warm-up ended early: " + failure);
            return 0;
        }
        LOG.log(Level.DEBUG, "warmed up with " + requests + " private requests");
        return requests;
    }

    private int runIn(Sandbox sandbox) {
        try (sandbox;
                MemberServer first = startMember(0);
                MemberServer second = startMember(1)) {
            boolean _ = first.awaitReady(WarmUp::giveUp) && second.awaitReady(WarmUp::giveUp);
            return sendRequests();
        } catch (StartupException | IOException | InterruptedException failure) {
            throw new IllegalStateException(failure);
        }
    }

    private static void giveUp(String notReady) {
        throw new CancellationException(notReady);
    }

    private int sendRequests() throws IOException, InterruptedException {
        try (WarmUpClient first = new WarmUpClient(clientSockets.getFirst());
                WarmUpClient second = new WarmUpClient(clientSockets.getLast())) {
            for (int round = 0; round < ROUNDS && mayContinue(); round++) {
                first.sendRound();
                second.sendRound();
                first.awaitRound();
                second.awaitRound();
            }
            return first.responses() + second.responses();
        }
    }

    private boolean mayContinue() {
        return !failed && realOperations.getAsLong() < realOperationsMax;
    }

    private MemberServer startMember(int number) throws StartupException {
        if (!mayContinue()) {
            giveUp("clients load the member");
        }
        String client = "unix://" + clientSockets.get(number);
        String peer = "unix://" + peerSockets.get(number);
        List<String> flags =
                List.of(
                        "--name=m" + number,
                        "--data-dir=" + NO_FILES + "warm-up",
                        "--listen-client-urls=" + client,
                        "--advertise-client-urls=" + client,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=m0=unix://%s,m1=unix://%s"
                                .formatted(peerSockets.getFirst(), peerSockets.getLast()),
                        "--heartbeat-interval=50",
                        "--election-timeout=250");
        return MemberServer.startVolatile(
                ConfigLoader.load(Flags.read(flags, Map.of())),
                BUDGET,
                new ServerEnvironment(ServerEnvironment.system().host(), LOG_LIMITS),
                (_, _) -> failed = true);
    }

    /** Another process cannot guess the name, and so cannot take it first. */
    private static String newSocketName() {
        return NO_FILES + UUID.randomUUID();
    }
}

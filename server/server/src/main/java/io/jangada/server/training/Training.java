package io.jangada.server.training;

import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.server.Main;
import io.jangada.server.config.Flags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.datadir.ServerEnvironment;
import io.jangada.server.member.MemberServer;
import io.jangada.server.member.ProcessTerminator;
import io.jangada.server.process.ServerCommand;
import io.jangada.server.process.ServerOutput;
import io.jangada.server.warmup.WarmUp;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * The training run for the JVM's ahead-of-time (AOT) cache. It runs three members under the load of
 * {@link TrainingClients}, and a fourth member that joins and restarts, so that the JVM records the
 * classes and hot methods of a server. The build runs it once, as {@code Training DIRECTORY
 * SECONDS}.
 */
public final class Training {
    static final String HOST = "127.0.0.1";
    static final int EXIT_FAILURE = 1;

    // The TLS files in the directory, which members and clients share.
    static final String CA = "ca.crt";
    static final String CERTIFICATE = "training.crt";
    static final String KEY = "training.key";

    // The clients leave these in the directory: a backup, and the gRPC methods that they called.
    public static final String BACKUP = "backup.db";
    static final String CALLED_METHODS = "called-methods";

    private static final int MEMBERS = 3;

    /** The shortest run has this many writes, so that the logs are compacted before the join. */
    private static final int SNAPSHOT_ENTRIES =
            MEMBERS * 2 * TrainingClients.CLIENTS * TrainingClients.STEPS_MIN;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

    /** A run that takes longer is stuck. On a busy machine, a good one can take minutes. */
    private static final long TIMEOUT_SECONDS = 300;

    private final Path directory;
    private final List<Integer> clientPorts;
    private final List<Integer> peerPorts;
    private final List<MemberServer> members = new ArrayList<>();

    private Training(Path directory) throws IOException {
        this.directory = directory;
        List<Integer> ports = freePorts(2 * (MEMBERS + 1));
        this.clientPorts = ports.subList(0, MEMBERS + 1);
        this.peerPorts = ports.subList(MEMBERS + 1, ports.size());
    }

    /** Exits with 0 if the whole run succeeded. */
    public static void main(String[] arguments) throws Exception {
        Main.configureLibraries();
        Thread.currentThread().setUncaughtExceptionHandler(Training::abort);
        CompletableFuture<Void> timeout =
                CompletableFuture.runAsync(
                        () -> Runtime.getRuntime().halt(EXIT_FAILURE),
                        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        run(Path.of(arguments[0]), TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[1])));
        // The cache needs the warm-up's classes but not its profiles, so a load soon ends it.
        AtomicLong load = new AtomicLong();
        int _ = WarmUp.start(() -> load.addAndGet(WarmUp.REAL_OPERATIONS_MAX / 10)).join();
        runServerCommand(Path.of(arguments[0], "single"));
        // The JVM writes the cache while it exits, which can take longer than the run.
        timeout.cancel(false);
        System.exit(0);
    }

    /** Ends the process, whose other threads would keep running, without writing a cache. */
    @SuppressWarnings("SystemOut")
    static void abort(Thread thread, Throwable fault) {
        System.err.println("the training failed on the thread " + thread.getName());
        fault.printStackTrace(System.err);
        Runtime.getRuntime().halt(EXIT_FAILURE);
    }

    /** Runs the clients for {@code nanos}, and leaves the members' data in {@code directory}. */
    static void run(Path directory, long nanos)
            throws StartupException, IOException, InterruptedException {
        new Training(directory).run(nanos);
    }

    private void run(long nanos) throws StartupException, IOException, InterruptedException {
        runCluster(nanos);
        startLearner(); // It has to download a snapshot.
        members.removeLast().close();
        startLearner(); // Opening an engine loads other classes than creating one.
        members.forEach(MemberServer::close);
    }

    private void awaitCertificates(Process clients) throws IOException, InterruptedException {
        // These two files come last, and each appears whole.
        while (!Files.exists(directory.resolve(CERTIFICATE))
                || !Files.exists(directory.resolve(KEY))) {
            if (clients.waitFor(POLL_INTERVAL)) {
                throw new IOException("the training's clients created no certificates");
            }
        }
    }

    private void runCluster(long nanos) throws StartupException, IOException, InterruptedException {
        // The clients load their classes while the members start.
        Process clients =
                TrainingClients.start(
                        directory, nanos, peerUrl(MEMBERS), clientPorts.subList(0, MEMBERS));
        try {
            awaitCertificates(clients);
            for (int i = 0; i < MEMBERS; i++) {
                members.add(start(i, "new"));
            }
            members.forEach(MemberServer::awaitReady);
            var monitoring = new TrainingHttpClient(clientPorts.getFirst());
            do {
                boolean _ = monitoring.probe("/health");
                boolean _ = monitoring.probe("/metrics");
            } while (!clients.waitFor(PROBE_INTERVAL));
        } finally {
            clients.destroyForcibly();
        }
        if (clients.exitValue() != 0) {
            throw new IOException(
                    "the training's clients exited with status " + clients.exitValue());
        }
    }

    /**
     * Starts a single member as the command line does. That takes over the process's log and
     * signals, so it comes last.
     */
    private static void runServerCommand(Path directory)
            throws StartupException, IOException, InterruptedException {
        List<Integer> ports = freePorts(2);
        int port = ports.getFirst();
        String peer = url("http", ports.getLast());
        List<String> flags =
                List.of(
                        "--data-dir=" + directory,
                        "--listen-client-urls=" + url("http", port),
                        "--advertise-client-urls=" + url("http", port),
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer);
        // The member stops at the end of its input. The JSON calls come this late so that their
        // classes enter the cache, but not the profiles of the gRPC calls.
        var client = new TrainingHttpClient(port);
        System.setProperty(ServerCommand.STOP_AT_END_OF_INPUT, "true");
        System.setIn(
                new InputStream() {
                    @Override
                    public int read() {
                        try {
                            while (!client.probe("/health")) {
                                Thread.sleep(POLL_INTERVAL);
                            }
                            client.callGateway();
                        } catch (IOException | InterruptedException failure) {
                            abort(Thread.currentThread(), failure);
                        }
                        return -1;
                    }

                    @Override
                    public int read(byte[] buffer, int offset, int length) {
                        return read();
                    }
                });
        int _ = ServerCommand.serve(flags, new ServerOutput(flags), _ -> {});
    }

    private static String url(String scheme, int port) {
        return scheme + "://" + HOST + ":" + port;
    }

    /** With one plaintext URL, there are peer connections with and without TLS. */
    private String peerUrl(int i) {
        return url(i == 0 ? "http" : "https", peerPorts.get(i));
    }

    private static List<Integer> freePorts(int count) throws IOException {
        Set<Integer> ports = new LinkedHashSet<>();
        while (ports.size() < count) {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.ofLiteral(HOST))) {
                ports.add(socket.getLocalPort());
            }
        }
        return List.copyOf(ports);
    }

    private MemberServer start(int i, String state) throws StartupException {
        String peer = peerUrl(i);
        int port = clientPorts.get(i);
        List<String> cluster =
                IntStream.range(0, Math.max(MEMBERS, i + 1))
                        .mapToObj(each -> "m" + each + "=" + peerUrl(each))
                        .toList();
        List<String> flags =
                List.of(
                        "--name=m" + i,
                        "--data-dir=" + directory.resolve("m" + i),
                        "--listen-client-urls=" + url("http", port) + "," + url("https", port),
                        "--advertise-client-urls=" + url("https", port),
                        "--client-cert-auth",
                        "--trusted-ca-file=" + directory.resolve(CA),
                        "--cert-file=" + directory.resolve(CERTIFICATE),
                        "--key-file=" + directory.resolve(KEY),
                        "--peer-trusted-ca-file=" + directory.resolve(CA),
                        "--peer-cert-file=" + directory.resolve(CERTIFICATE),
                        "--peer-key-file=" + directory.resolve(KEY),
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=" + String.join(",", cluster),
                        "--initial-cluster-state=" + state,
                        "--strict-reconfig-check=false",
                        "--snapshot-count=" + SNAPSHOT_ENTRIES,
                        "--snapshot-catchup-entries=" + SNAPSHOT_ENTRIES / 2);
        // The default budget's caches are smaller than the data, so that some reads miss them.
        MemoryBudget budget =
                MemoryBudget.ofHeap(
                        Math.min(
                                MemoryBudget.heapShare(MemoryBudget.DEFAULT_BYTES),
                                Runtime.getRuntime().maxMemory()));
        return MemberServer.start(
                ConfigLoader.load(Flags.read(flags, Map.of())),
                budget,
                ServerEnvironment.system(),
                new ProcessTerminator(budget));
    }

    private void startLearner() throws StartupException {
        members.add(start(MEMBERS, "existing"));
        boolean _ = members.getLast().awaitReady();
    }
}

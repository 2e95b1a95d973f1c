package io.jangada.server;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.api.etcdserverpb.ClusterGrpc;
import io.jangada.api.etcdserverpb.MemberAddRequest;
import io.jangada.api.etcdserverpb.MemberListRequest;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/**
 * The process of the clients in the {@link Training} run. In the members' JVM, their classes would
 * enlarge the cache, and their calls would distort the profiles of Netty and protobuf.
 */
final class TrainingClients {
    /** The clients of each kind on one member. */
    static final int CLIENTS = 8;

    /** Each client completes this many steps, however long that takes. Each step writes. */
    static final int STEPS_MIN = 25;

    private static final int ATTEMPTS_MAX = 100;
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private TrainingClients() {}

    /**
     * Starts the process. It loads the members for {@code nanos}, adds a learner, and exits with 0.
     *
     * @param ports the plaintext port and then the TLS port of each member
     */
    static Process start(
            Path directory, long nanos, String learnerUrl, List<InetSocketAddress> ports)
            throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                // The members' compilers need the CPU.
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "--sun-misc-unsafe-memory-access=allow",
                                "-Djava.library.path=" + System.getProperty("java.library.path"),
                                "-cp",
                                System.getProperty("java.class.path"),
                                TrainingClients.class.getName(),
                                directory.toString(),
                                Long.toString(nanos),
                                learnerUrl));
        ports.forEach(port -> command.add(Integer.toString(port.getPort())));
        return new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Path.of(arguments[0]);
        long endNanos = System.nanoTime() + Long.parseLong(arguments[1]);
        Main.configureLibraries();
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        Thread.setDefaultUncaughtExceptionHandler(Training::abort);
        Thread.ofPlatform().daemon().start(TrainingClients::exitWithParent);
        ChannelCredentials tls =
                TlsChannelCredentials.newBuilder()
                        .trustManager(directory.resolve(Training.CA).toFile())
                        .keyManager(
                                directory.resolve(Training.CERTIFICATE).toFile(),
                                directory.resolve(Training.KEY).toFile())
                        .build();
        ChannelCredentials plaintext = InsecureChannelCredentials.create();
        List<Thread> clients = new ArrayList<>();
        for (int port = 3; port < arguments.length; port += 2) {
            TrainingWorkload workload =
                    new TrainingWorkload(
                            "resource-" + port,
                            connect(arguments[port], plaintext),
                            connect(arguments[port + 1], tls));
            for (IntConsumer client : workload.newClients(CLIENTS)) {
                clients.add(Thread.ofPlatform().start(() -> run(client, endNanos)));
            }
        }
        for (Thread client : clients) {
            client.join();
        }
        ManagedChannel first = connect(arguments[3], plaintext);
        retry(() -> addLearner(first, arguments[2]));
        System.exit(0);
    }

    /** The parent writes nothing, so the read returns when it has ended. */
    private static void exitWithParent() {
        try {
            int _ = System.in.read();
        } catch (IOException _) {
            // That also means that the parent is gone.
        }
        Runtime.getRuntime().halt(Main.EXIT_FAILURE);
    }

    private static ManagedChannel connect(String port, ChannelCredentials credentials) {
        InetSocketAddress address =
                new InetSocketAddress(InetAddress.ofLiteral(Training.HOST), Integer.parseInt(port));
        return NettyChannelBuilder.forAddress(address, credentials)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .directExecutor()
                .disableRetry()
                .build();
    }

    private static void run(IntConsumer client, long endNanos) {
        for (int i = 0; i < STEPS_MIN || System.nanoTime() - endNanos < 0; i++) {
            int step = i;
            retry(() -> client.accept(step));
        }
    }

    /** On a busy machine, requests time out and leaders change. */
    private static void retry(Runnable requests) {
        for (int attempt = 1; ; attempt++) {
            try {
                requests.run();
                return;
            } catch (StatusRuntimeException failure) {
                if (attempt == ATTEMPTS_MAX) {
                    throw failure;
                }
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    /** An attempt that has timed out may have added it. */
    private static void addLearner(ManagedChannel channel, String url) {
        ClusterGrpc.ClusterBlockingStub cluster = ClusterGrpc.newBlockingStub(channel);
        if (cluster.memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                .noneMatch(member -> member.getPeerURLsList().contains(url))) {
            var _ =
                    cluster.memberAdd(
                            MemberAddRequest.newBuilder()
                                    .addPeerURLs(url)
                                    .setIsLearner(true)
                                    .build());
        }
    }
}

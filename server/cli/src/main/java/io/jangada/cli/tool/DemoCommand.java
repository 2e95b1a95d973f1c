package io.jangada.cli.tool;

import io.jangada.server.config.StartupException;
import io.jangada.server.console.ConsoleRoutes;
import io.jangada.server.process.ShutdownSignals;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * {@code jangada demo}: runs a local three-member cluster, one process each, until it is stopped.
 */
@SuppressWarnings("SystemOut")
final class DemoCommand {
    /** The system property with the root of the repository. The launcher sets it in a clone. */
    static final String ROOT_PROPERTY = "jangada.root";

    private static final List<Integer> DEFAULT_PORTS = List.of(2379, 22379, 32379);
    private static final long START_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(180);
    private static final long WAITING_NOTICE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_MILLIS = 50;

    /** How much later than a member this process may receive the signal that stops them all. */
    private static final long SIGNAL_RACE_MILLIS = 300;

    private final @Nullable Integer port;
    private final @Nullable Path directory;
    private final CountDownLatch stopping = new CountDownLatch(1);

    DemoCommand(ToolArguments arguments) throws StartupException {
        port = arguments.integer("--port");
        String folder = arguments.text("--dir");
        directory = folder == null ? null : Path.of(folder);
    }

    int run() throws StartupException, InterruptedException {
        Path home = home();
        List<Integer> ports = ports();
        List<DemoMember.Plan> plans = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            plans.add(new DemoMember.Plan("n" + (i + 1), ports.get(i), home));
            plans.getLast().checkPorts();
        }
        prepare(home, ports.getFirst());
        ShutdownSignals.install(stopping::countDown);
        List<DemoMember> members = new ArrayList<>();
        try {
            String cluster =
                    plans.stream()
                            .map(plan -> plan.name() + "=" + plan.peerUrl())
                            .collect(Collectors.joining(","));
            for (DemoMember.Plan plan : plans) {
                members.add(plan.start(cluster));
            }
            return run(plans, members);
        } finally {
            members.forEach(DemoMember::requestStop);
            for (DemoMember member : members) {
                member.awaitExit();
            }
        }
    }

    private int run(List<DemoMember.Plan> plans, List<DemoMember> members)
            throws StartupException, InterruptedException {
        if (awaitReady(members)) {
            printInstructions(plans, members);
            members.forEach(this::reportExit);
            CompletableFuture<?> all =
                    CompletableFuture.allOf(
                            members.stream()
                                    .map(DemoMember::onExit)
                                    .toArray(CompletableFuture<?>[]::new));
            all.thenRun(stopping::countDown).exceptionally(_ -> null);
            stopping.await();
        }
        return 0;
    }

    private Path home() {
        Path home =
                directory == null
                        ? Path.of(System.getProperty(ROOT_PROPERTY, "")).resolve(".jangada/demo")
                        : directory;
        return home.toAbsolutePath().normalize();
    }

    private List<Integer> ports() throws StartupException {
        if (port == null) {
            return DEFAULT_PORTS;
        }
        if (port < 1 || port > 65530) {
            throw new StartupException("--port must be between 1 and 65530, was " + port);
        }
        return List.of(port, port + 2, port + 4);
    }

    /**
     * Member IDs are derived from the ports, so a directory works with only one choice of ports.
     */
    private static void prepare(Path home, int first) throws StartupException {
        Path portFile = home.resolve("port");
        try {
            Files.createDirectories(home);
            if (Files.exists(portFile)) {
                String before = Files.readString(portFile).strip();
                if (!before.equals(Integer.toString(first))) {
                    throw new StartupException(
                            home
                                    + " was created with port "
                                    + before
                                    + "; use that port or another --dir");
                }
            }
            Files.writeString(portFile, first + "\n");
        } catch (IOException unusable) {
            throw new StartupException("directory " + home + " cannot be written", unusable);
        }
    }

    /** Waits until all members are healthy. Returns false if the demo is stopped first. */
    private boolean awaitReady(List<DemoMember> members)
            throws StartupException, InterruptedException {
        long startNanos = System.nanoTime();
        boolean noticePrinted = false;
        while (!members.stream().allMatch(DemoMember::isHealthy)) {
            for (DemoMember member : members) {
                if (!member.process().isAlive() && stopping.getCount() > 0) {
                    throw new StartupException(
                            member.name() + " did not start: " + member.lastLogLine());
                }
            }
            long waited = System.nanoTime() - startNanos;
            if (waited > WAITING_NOTICE_NANOS && !noticePrinted) {
                System.out.println("starting three members, waiting for a leader ...");
                noticePrinted = true;
            }
            if (waited > START_TIMEOUT_NANOS) {
                throw new StartupException(
                        "no leader was elected within 180 s: " + members.getFirst().lastLogLine());
            }
            if (stopping.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        }
        return true;
    }

    private void printInstructions(List<DemoMember.Plan> plans, List<DemoMember> members) {
        System.out.println("ready");
        for (DemoMember member : members) {
            System.out.printf(
                    "  %s  %s  process %d%s%n",
                    member.name(),
                    member.plan().clientUrl(),
                    member.process().pid(),
                    member.isLeader() ? "  leader" : "");
        }
        String all =
                plans.stream()
                        .map(plan -> "127.0.0.1:" + plan.port())
                        .collect(Collectors.joining(","));
        String launcher = System.getProperty(ROOT_PROPERTY) == null ? "jangada" : "./jangada";
        String command = "  " + launcher + " --endpoints " + all;
        System.out.println(
                "open the console: " + plans.getFirst().clientUrl() + ConsoleRoutes.PATH);
        System.out.println("try these commands:");
        System.out.println(command + " put greeting hello");
        System.out.println(command + " get greeting");
        System.out.println(command + " -w table endpoint status");
        System.out.println(
                "data and logs are in " + plans.getFirst().home() + "; press Ctrl-C to stop");
        System.out.flush();
    }

    private void reportExit(DemoMember member) {
        member.onExit()
                .thenAcceptAsync(status -> {
                    if (!awaitStopSignal()) {
                        System.out.printf(
                                "%s (process %d) exited with status %d; the other members keep"
                                        + " running%n",
                                member.name(), member.process().pid(), status);
                    }
                })
                .exceptionally(_ -> null);
    }

    private boolean awaitStopSignal() {
        try {
            return stopping.await(SIGNAL_RACE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}

package io.jangada.cli.tool;

import io.jangada.frontend.memory.HeapSizing;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.server.Main;
import io.jangada.server.config.StartupException;
import io.jangada.server.config.Variables;
import io.jangada.server.process.ServerCommand;

import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One member process of the demo cluster. Its standard input is a pipe from the demo process.
 * However the demo process ends, the pipe closes and the member shuts down gracefully.
 */
record DemoMember(Plan plan, Process process) {
    private static final int HTTP_TIMEOUT_MILLIS = 1000;
    private static final long STOP_TIMEOUT_SECONDS = 15;

    /** The system property with the path of the AOT cache. The launcher sets it. */
    private static final String AOT_CACHE_PROPERTY = "jangada.aotCache";

    private static final int MEMBERS = 3;

    /** What the demo's own process and a client command need. */
    private static final long RESERVE_BYTES = 192 << 20;

    /**
     * Returns the memory budget of each member.
     *
     * @param limitBytes the memory limit that the members share, or 0
     */
    static long budgetBytes(long limitBytes) {
        long share = ((limitBytes - RESERVE_BYTES) / MEMBERS) >> 20 << 20;
        return limitBytes == 0
                ? MemoryBudget.DEFAULT_BYTES
                : Math.clamp(share, MemoryBudget.BYTES_MIN, MemoryBudget.DEFAULT_BYTES);
    }

    /** The settings of a member whose process has not been started yet. */
    record Plan(String name, int port, Path home) {
        String clientUrl() {
            return "http://127.0.0.1:" + port;
        }

        String peerUrl() {
            return "http://127.0.0.1:" + (port + 1);
        }

        Path log() {
            return home.resolve(name + ".log");
        }

        /** Throws if another process listens on one of this member's ports. */
        void checkPorts() throws StartupException {
            for (int wanted : List.of(port, port + 1)) {
                try (ServerSocket socket = new ServerSocket()) {
                    socket.setReuseAddress(true);
                    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), wanted));
                } catch (IOException taken) {
                    throw new StartupException(
                            "port "
                                    + wanted
                                    + " is already in use; choose other ports with --port");
                }
            }
        }

        /** Starts the process, with this JVM's Java. */
        DemoMember start(String cluster) throws StartupException {
            ProcessBuilder builder =
                    new ProcessBuilder(command(cluster))
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
            // The user's ETCD_* variables are meant for a real member.
            builder.environment().keySet().removeIf(Variables::concernsServer);
            try {
                return new DemoMember(this, builder.start());
            } catch (IOException failed) {
                throw new StartupException(name + " cannot be started", failed);
            }
        }

        private List<String> command(String cluster) {
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            long budget = budgetBytes(HeapSizing.limitBytes());
            command.addAll(HeapSizing.options(budget));
            command.add("--enable-native-access=ALL-UNNAMED");
            command.add("--sun-misc-unsafe-memory-access=allow");
            command.add("-XX:+UseCompactObjectHeaders");
            command.add("-Djava.library.path=" + System.getProperty("java.library.path"));
            command.addAll(HeapSizing.isSmall(budget) ? List.of() : aotCacheOptions());
            command.add("-D" + ServerCommand.STOP_AT_END_OF_INPUT + "=true");
            command.addAll(extraJvmOptions());
            command.addAll(List.of("-cp", memberClassPath()));
            command.addAll(List.of(Main.class.getName(), "server", "--name", name));
            command.addAll(List.of("--data-dir", home.resolve(name).toString()));
            command.addAll(List.of("--listen-client-urls", clientUrl()));
            command.addAll(List.of("--advertise-client-urls", clientUrl()));
            command.addAll(List.of("--listen-peer-urls", peerUrl()));
            command.addAll(List.of("--initial-advertise-peer-urls", peerUrl()));
            command.addAll(List.of("--initial-cluster", cluster));
            if (budget != MemoryBudget.DEFAULT_BYTES) {
                command.add("--" + MemoryBudget.FLAG + "=" + budget);
            }
            return command;
        }

        /** The launcher appends this module's jars, which a member does not need. */
        private static String memberClassPath() {
            return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                    .takeWhile(jar -> !new File(jar).getName().startsWith("cli-"))
                    .collect(Collectors.joining(File.pathSeparator));
        }

        /** The JVM options for the AOT cache that the launcher's build created, if it exists. */
        private static List<String> aotCacheOptions() {
            String file = System.getProperty(AOT_CACHE_PROPERTY);
            return file != null && Files.exists(Path.of(file))
                    ? List.of("-XX:AOTCache=" + file, "-Xlog:aot*=off", "-Xlog:cds*=off")
                    : List.of();
        }

        private static List<String> extraJvmOptions() {
            String flags = System.getProperty("jangada.memberFlags", "").strip();
            return flags.isEmpty() ? List.of() : List.of(flags.split("\\s+"));
        }
    }

    String name() {
        return plan.name();
    }

    /** Completes with the exit status when the process exits. */
    CompletableFuture<Integer> onExit() {
        return process.onExit().thenApply(Process::exitValue);
    }

    /** Whether the member serves linearizable reads, which implies that it knows a leader. */
    boolean isHealthy() {
        return get("/health").contains("\"health\":\"true\"");
    }

    boolean isLeader() {
        return get("/metrics").contains("\netcd_server_is_leader 1\n");
    }

    /** Returns the body of a GET response, or an empty string if the request fails. */
    private String get(String path) {
        try {
            URI uri = URI.create(plan.clientUrl() + path);
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
            connection.setConnectTimeout(HTTP_TIMEOUT_MILLIS);
            connection.setReadTimeout(HTTP_TIMEOUT_MILLIS);
            try (var body = connection.getInputStream()) {
                return new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException notYet) {
            return "";
        }
    }

    /** Returns the last line of the member's log, for an error message. */
    String lastLogLine() {
        Path log = plan.log();
        try {
            List<String> lines = Files.readAllLines(log);
            return lines.isEmpty() ? "see " + log : lines.getLast();
        } catch (IOException unreadable) {
            return "see " + log;
        }
    }

    /** Closes the member's standard input, which makes it shut down gracefully. */
    void requestStop() {
        try {
            process.getOutputStream().close();
        } catch (IOException gone) {
            process.destroy();
        }
    }

    /** Waits for the process to exit, and kills it if that takes too long. */
    void awaitExit() throws InterruptedException {
        if (!process.waitFor(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }
}

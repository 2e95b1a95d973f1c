package io.jangada.e2e.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.e2e.support.JangadaCommand;
import io.jangada.e2e.support.TestProcess;
import io.jangada.e2e.support.TestProcess.ExitResult;
import io.jangada.testing.FreePorts;
import io.jangada.testing.Tools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the commands of containers as processes of this machine, in place of a container engine.
 * Each host gets a loopback address, the ports 2379 to 2381 become free ports, and mount points
 * become directories. The PATH has only {@code jangada}, bash and some of coreutils, as in the
 * image. Users, resource limits and the read-only root file system are not imitated.
 */
final class LocalContainers implements AutoCloseable {
    private static final int CLIENT_PORT = 2379;
    private static final Pattern PORT = Pattern.compile("(?<=[:/])23(79|80|81)\\b");
    private static final List<String> PROGRAMS =
            List.of("bash", "cat", "date", "mkdir", "mv", "rm", "sleep", "sync");

    /**
     * A container, with the paths and ports that it sees itself.
     *
     * @param host the name of its network namespace
     * @param command the entry point with its arguments
     * @param mounts the directory of this machine for each mount point
     */
    record Container(
            String host,
            List<String> command,
            Map<String, String> environment,
            Map<String, Path> mounts) {}

    private final Path folder;
    private final int firstPort = FreePorts.range(3);
    private final Map<String, String> addresses = new HashMap<>();
    private final List<TestProcess> started = new ArrayList<>();

    LocalContainers(Path folder) throws IOException {
        this.folder = folder;
        Path bin = Files.createDirectories(folder.resolve("bin"));
        for (String program : PROGRAMS) {
            Files.createSymbolicLink(bin.resolve(program), Tools.find(program).orElseThrow());
        }
        Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
        Files.writeString(bin.resolve("jangada"), entryPoint());
        Files.setPosixFilePermissions(
                bin.resolve("jangada"), PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Members bypass the launcher, so that they get the tests' flags for a quick start. */
    private String entryPoint() {
        List<String> server = JangadaCommand.server();
        return """
        #!/bin/bash
        export PATH='%s' JANGADA_NO_BUILD=1 JANGADA_JAVA_HOME='%s'
        export JANGADA_JAVA_OPTS="$JANGADA_JAVA_OPTS -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-AOTReplayTraining -Djdk.net.hosts.file=%s"
        [[ $1 == server ]] || exec '%s' "$@"
        exec '%s' $JANGADA_JAVA_OPTS '%s' "${@:2}"
        """
                .formatted(
                        System.getenv("PATH"),
                        System.getProperty("java.home"),
                        folder.resolve("hosts"),
                        JangadaCommand.launcher(),
                        server.getFirst(),
                        String.join("' '", server.subList(1, server.size())));
    }

    /** Makes {@code name} resolve to the address of {@code host} in all containers. */
    void publish(String name, String host) throws IOException {
        Files.writeString(
                folder.resolve("hosts"),
                address(host) + " " + name + "\n",
                StandardOpenOption.APPEND);
    }

    private String address(String host) {
        int next = addresses.size() + 2;
        return addresses.computeIfAbsent(host, _ -> "127.0.0." + next);
    }

    /** Returns the address and port at which this machine reaches a port of {@code host}. */
    String endpoint(String host, int port) {
        assertThat(port).isBetween(CLIENT_PORT, CLIENT_PORT + 2);
        return address(host) + ":" + localPort(port);
    }

    private int localPort(int port) {
        return firstPort + port - CLIENT_PORT;
    }

    /** Starts the container's command. */
    TestProcess start(Container container) {
        Path log = folder.resolve(container.host() + "-" + started.size() + ".log");
        TestProcess process = TestProcess.start(log, localCommand(container, container.command()));
        started.add(process);
        return process;
    }

    /** Runs a command in the container to its end. */
    ExitResult exec(Container container, List<String> command) {
        return TestProcess.run(folder, localCommand(container, command));
    }

    /** Runs a command in the container, with a file of this machine as its standard input. */
    ExitResult exec(Container container, List<String> command, Path input) {
        List<String> all =
                new ArrayList<>(List.of("sh", "-c", "exec \"$@\" <\"$0\"", input.toString()));
        all.addAll(localCommand(container, command));
        return TestProcess.run(folder, all);
    }

    /** Runs the command line in the container, with a timeout that suits a busy machine. */
    ExitResult jangada(Container container, String... arguments) {
        List<String> command = new ArrayList<>(List.of("jangada", "--command-timeout=1m"));
        command.addAll(List.of(arguments));
        return exec(container, command);
    }

    /** As {@link #jangada}, but asserts success and returns the output. */
    String jangadaOk(Container container, String... arguments) {
        ExitResult run = jangada(container, arguments);
        assertThat(run.status()).as("%s%n%s", List.of(arguments), run.out()).isZero();
        return run.out();
    }

    private List<String> localCommand(Container container, List<String> command) {
        List<String> all = new ArrayList<>(List.of("env", "-i", "PATH=" + folder.resolve("bin")));
        // The command line's default endpoint, which the container's own variable replaces.
        all.add("ETCDCTL_ENDPOINTS=" + endpoint(container.host(), CLIENT_PORT));
        all.add("ETCDCTL_DIAL_TIMEOUT=1m");
        container
                .environment()
                .forEach((name, value) -> all.add(name + "=" + localize(container, value)));
        command.forEach(word -> all.add(localize(container, word)));
        return all;
    }

    private String localize(Container container, String text) {
        String address = address(container.host());
        String local =
                PORT.matcher(text)
                        .replaceAll(port -> "" + localPort(Integer.parseInt(port.group())))
                        .replace("0.0.0.0", address)
                        .replace("localhost", address);
        for (Map.Entry<String, Path> mount : container.mounts().entrySet()) {
            Matcher path =
                    Pattern.compile("(?<=^|=)" + Pattern.quote(mount.getKey()) + "(?=/|$)")
                            .matcher(local);
            if (path.find()) {
                return path.replaceFirst(Matcher.quoteReplacement(mount.getValue().toString()));
            }
        }
        return local;
    }

    /** Returns the directory of a named volume, which is empty at first. */
    Path volume(String name) {
        try {
            return Files.createDirectories(folder.resolve("volumes").resolve(name));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Replaces a volume with an empty one. */
    void loseVolume(String name) throws IOException {
        Files.move(volume(name), Files.createTempDirectory(folder, "lost").resolve(name));
        volume(name);
    }

    /** Kills all containers, and prints the ends of their logs. */
    @Override
    public void close() throws IOException {
        for (TestProcess process : started) {
            process.close();
            System.out.println("---- the end of a container's log, process " + process.pid());
            System.out.println(process.logTail());
        }
        for (String program : PROGRAMS) {
            Files.delete(folder.resolve("bin").resolve(program));
        }
    }
}

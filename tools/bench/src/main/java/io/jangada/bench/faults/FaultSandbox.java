package io.jangada.bench.faults;

import io.jangada.bench.cluster.EtcdOption;
import io.jangada.bench.cluster.ExternalCommands;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Runs {@link FaultBench} as process 1 of new network, mount and PID namespaces. The kernel removes
 * them, with all their processes, however this process ends.
 */
public final class FaultSandbox {
    private static final List<String> PROGRAMS =
            List.of("go", "ip", "mount", "nft", "nsenter", "setpriv", "strace", "unshare");

    private static final List<String> UNSHARE =
            List.of(
                    "setpriv",
                    "--pdeathsig=KILL",
                    "unshare",
                    "--net",
                    "--pid",
                    "--mount-proc",
                    "--kill-child");

    private FaultSandbox() {}

    /** Throws unless all programs are installed and this user may create namespaces. */
    public static void requirePrerequisites() throws IOException, InterruptedException {
        List<String> missing = PROGRAMS.stream().filter(name -> !isOnPath(name)).toList();
        if (!missing.isEmpty()) {
            throw new IOException(
                    "not on the PATH: %s; jangada bench faults --help lists the packages"
                            .formatted(String.join(", ", missing)));
        }
        try {
            ExternalCommands.run(Stream.concat(UNSHARE.stream(), Stream.of("true")).toList());
        } catch (IOException refused) {
            throw new IOException(
                    "the faults need root, to create namespaces: " + refused.getMessage(), refused);
        }
    }

    private static boolean isOnPath(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    /** Returns the table of {@code faults}, and leaves the logs in {@code directory}. */
    public static String run(Path directory, List<Fault> faults)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(UNSHARE);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.add("-XX:-UsePerfData");
        command.add("-Djangada.root=" + System.getProperty("jangada.root"));
        command.add("-D" + EtcdOption.PROPERTY + "=" + EtcdOption.program());
        command.add("--class-path=" + System.getProperty("java.class.path"));
        command.add(FaultBench.class.getName());
        command.add(directory.toString());
        faults.forEach(fault -> command.add(fault.name()));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .inheritIO()
                        .redirectOutput(ProcessBuilder.Redirect.PIPE);
        // Go programs would send the members' traffic to a proxy, which the sandbox cannot reach.
        builder.environment()
                .keySet()
                .removeIf(name -> name.toLowerCase(Locale.ROOT).endsWith("_proxy"));
        Process sandbox = builder.start();
        String table = new String(sandbox.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (sandbox.waitFor() != 0) {
            throw new IOException("the run did not finish; its logs are in " + directory);
        }
        return table;
    }
}

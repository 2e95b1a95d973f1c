package io.jangada.server;

import io.jangada.api.internal.ToolMemoryGuard;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.server.cli.BackupCommand;
import io.jangada.server.cli.CertificatesCommand;
import io.jangada.server.cli.DemoCommand;
import io.jangada.server.cli.RaftCommand;
import io.jangada.server.cli.RaftVerifyCommand;
import io.jangada.server.cli.RepairCommand;
import io.jangada.server.cli.ReplayCommand;
import io.jangada.server.cli.ResetRootPasswordCommand;
import io.jangada.server.cli.ServerCommand;
import io.jangada.server.cli.ServerOutput;
import io.jangada.server.cli.SnapshotCommand;
import io.jangada.server.cli.VerifyCommand;
import io.jangada.server.config.StartupException;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.member.ProcessTerminator;
import io.jangada.transport.internal.text.ExceptionMessages;

import picocli.CommandLine;
import picocli.CommandLine.Command;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The entry point of the server, the demo and the offline tools for data directories and backups.
 */
@Command(
        name = "jangada",
        subcommands = {
            ServerCommand.class,
            DemoCommand.class,
            ReplayCommand.class,
            BackupCommand.class,
            VerifyCommand.class,
            RepairCommand.class,
            ResetRootPasswordCommand.class,
            CertificatesCommand.class,
            RaftCommand.class
        },
        description = "A replicated key-value database that speaks the etcd v3 API.",
        version = "jangada " + ReportedVersions.JANGADA + ", etcd API " + ReportedVersions.SERVER,
        mixinStandardHelpOptions = true)
public final class Main {
    /** The exit status after a usage or start-up error. */
    static final int EXIT_FAILURE = 1;

    private static final String LEAK_DETECTION = "io.netty.leakDetection.level";

    /** The system properties for the number of buffer pools in Netty. */
    private static final List<String> ARENAS =
            List.of("io.netty.allocator.numDirectArenas", "io.netty.allocator.numHeapArenas");

    private static final long HEAP_BYTES_PER_ARENA = 100 << 20;

    private Main() {}

    /**
     * Runs a command and exits with its status: 0 for success and 1 for a usage or start-up error.
     * A running member and some tools have further codes.
     */
    public static void main(String[] arguments) throws InterruptedException {
        configureLibraries();
        boolean isServer = arguments.length > 0 && arguments[0].equals("server");
        if (!isServer) {
            ToolMemoryGuard.install();
        }
        int status =
                isServer ? serve(List.of(arguments).subList(1, arguments.length)) : run(arguments);
        if (isSnapshot(arguments)) {
            // The command has cleaned up. System.exit would set up logging, to log the exit.
            Runtime.getRuntime().halt(status);
        }
        System.exit(status);
    }

    private static boolean isSnapshot(String[] arguments) {
        return arguments.length > 0 && arguments[0].equals("snapshot");
    }

    /** Sets the system properties that libraries read when they are loaded. */
    public static void configureLibraries() {
        // Leak detection costs two stack traces per hundred buffers, so it is opt-in.
        System.getProperties().putIfAbsent(LEAK_DETECTION, "disabled");
        int cores = Runtime.getRuntime().availableProcessors();
        // Each pool keeps up to 4 MiB for good, and Netty's default grows with the cores.
        long arenas =
                Math.clamp(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_ARENA, 1, 2 * cores);
        ARENAS.forEach(name -> System.getProperties().putIfAbsent(name, Long.toString(arenas)));
        // The pooled allocator has less code to compile than the adaptive one, and obeys the above.
        System.getProperties().putIfAbsent("io.netty.allocator.type", "pooled");
        // Netty's own flight recorder events would load much of the flight recorder at each start.
        System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
    }

    /**
     * Bypasses picocli, which parses none of the server's flags and would take a sixth of the
     * start-up time.
     */
    private static int serve(List<String> flags) throws InterruptedException {
        ServerOutput output = new ServerOutput(flags);
        AtomicReference<MemoryBudget> budget = new AtomicReference<>(MemoryBudget.ofJvm());
        try {
            return ServerCommand.serve(flags, output, budget::set);
        } catch (StartupException refused) {
            output.reportStartFailure(refused.userMessage());
            return refused.isRemoved() ? ProcessTerminator.EXIT_REMOVED : EXIT_FAILURE;
        } catch (RuntimeException | Error unexpected) { // The member's threads would keep running.
            output.reportStartFailure(
                    ProcessTerminator.explain(
                            Objects.requireNonNull(budget.get()),
                            "the start failed: " + unexpected,
                            unexpected));
            return EXIT_FAILURE;
        }
    }

    @SuppressWarnings("SystemOut")
    public static int run(String... arguments) {
        int status = isSnapshot(arguments) ? runSnapshot(arguments) : runWithPicocli(arguments);
        if (status == 0 && System.out.checkError()) {
            var _ = printError("cannot write to standard output");
            // The launcher sets this for the tools whose status 1 means that the data is corrupt.
            return Integer.getInteger("jangada.tool.exitStatus", EXIT_FAILURE);
        }
        return status;
    }

    private static int runSnapshot(String... arguments) {
        try {
            SnapshotCommand.run(List.of(arguments).subList(1, arguments.length));
            return 0;
        } catch (StartupException | RuntimeException failure) {
            return report(failure);
        }
    }

    private static int runWithPicocli(String... arguments) {
        CommandLine line = new CommandLine(new Main());
        line.setExpandAtFiles(false);
        // Only "server" has parameters: what follows it are etcd's flags, not picocli's.
        line.setUnmatchedOptionsArePositionalParams(true);
        line.setExecutionExceptionHandler((failure, _, _) -> report(failure));
        line.setParameterExceptionHandler((invalid, _) -> {
            Object command = invalid.getCommandLine().getCommand();
            boolean tool =
                    command instanceof VerifyCommand
                            || command instanceof RepairCommand
                            || command instanceof RaftVerifyCommand;
            int refused = printError(String.valueOf(invalid.getMessage()));
            return tool ? VerifyCommand.EXIT_USAGE : refused;
        });
        return line.execute(arguments);
    }

    private static int report(Exception failure) {
        if (failure instanceof StartupException refused) {
            return printError(refused.userMessage());
        }
        return printError(
                "the command failed: "
                        + ExceptionMessages.describe(failure)
                        + " (at "
                        + ExceptionMessages.location(failure)
                        + ")");
    }

    @SuppressWarnings("SystemOut")
    private static int printError(String message) {
        System.err.println("jangada: " + message);
        return EXIT_FAILURE;
    }
}

package io.jangada.server;

import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.server.config.StartupException;
import io.jangada.server.member.ProcessTerminator;
import io.jangada.server.process.ServerCommand;
import io.jangada.server.process.ServerOutput;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** The entry point of a member. All other commands are in the module {@code cli}. */
public final class Main {
    /** The exit status after a usage or start-up error. */
    static final int EXIT_FAILURE = 1;

    private static final String LEAK_DETECTION = "io.netty.leakDetection.level";

    /** The system properties for the number of buffer pools in Netty. */
    private static final List<String> ARENAS =
            List.of("io.netty.allocator.numDirectArenas", "io.netty.allocator.numHeapArenas");

    private static final long HEAP_BYTES_PER_ARENA = 100 << 20;

    private Main() {}

    /** Runs {@code server FLAG...}, and exits with the member's status. */
    @SuppressWarnings("SystemOut")
    public static void main(String[] arguments) throws InterruptedException {
        if (arguments.length == 0 || !arguments[0].equals("server")) {
            System.err.println("jangada: this class runs only the command \"server\"");
            System.exit(EXIT_FAILURE);
        }
        configureLibraries();
        System.exit(serve(List.of(arguments).subList(1, arguments.length)));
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
        // A TLS 1.3 ticket would expire in a second, but stay on the heap with its connection.
        System.setProperty("jdk.tls.server.newSessionTicketCount", "0");
        // The JDK would still promise a ticket with TLS 1.2, and OpenSSL's clients insist on it.
        System.setProperty("jdk.tls.server.enableSessionTicketExtension", "false");
    }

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
}

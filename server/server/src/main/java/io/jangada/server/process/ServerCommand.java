package io.jangada.server.process;

import io.jangada.api.etcdserverpb.TxnRequest;
import io.jangada.api.etcdserverpb.WatchRequest;
import io.jangada.frontend.memory.MemoryBudget;
import io.jangada.server.config.Flag;
import io.jangada.server.config.Flags;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerFlags;
import io.jangada.server.config.StartupException;
import io.jangada.server.datadir.ConfigLoader;
import io.jangada.server.datadir.StoreDirectory;
import io.jangada.server.etcd.state.ReportedVersions;
import io.jangada.server.kubernetes.PodLifecycle;
import io.jangada.server.member.CompilerPriority;
import io.jangada.server.member.Logging;
import io.jangada.server.member.MemberHeap;
import io.jangada.server.member.MemberSupervisor;
import io.jangada.server.member.OutOfMemoryGuard;
import io.jangada.server.member.ProcessTerminator;
import io.jangada.server.systemd.SystemdNotifier;
import io.jangada.server.warmup.WarmUp;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** {@code jangada server}: runs one member until a signal stops it. */
public final class ServerCommand {
    /**
     * A system property that makes the member stop when its standard input ends, so that it cannot
     * outlive its parent process.
     */
    public static final String STOP_AT_END_OF_INPUT = "jangada.stopAtEndOfInput";

    private static final int HELP_COLUMNS = 80;
    private static final String HELP_INDENT = "        ";

    private static final System.Logger LOG = System.getLogger(ServerCommand.class.getName());

    private ServerCommand() {}

    /**
     * Runs the member, and returns the exit status when it has stopped.
     *
     * @param onBudget receives the memory budget once it is known
     */
    public static int serve(
            List<String> arguments, ServerOutput output, Consumer<MemoryBudget> onBudget)
            throws StartupException, InterruptedException {
        if (arguments.stream().anyMatch(argument -> argument.matches("--?(h|help)"))) {
            printHelp();
            return 0;
        }
        if (Flags.asksForVersion(arguments)) {
            printVersion();
            return 0;
        }
        StoreDirectory.preloadLibrary();
        output.capture();
        SystemdNotifier systemd = SystemdNotifier.start(System.getenv("NOTIFY_SOCKET"));
        Flags flags = Flags.read(arguments, System.getenv());
        ServerConfig config = ConfigLoader.load(flags);
        MemberHeap heap = MemberHeap.prepare(config, flags.isRepeatable());
        onBudget.accept(heap.budget());
        output.configure(config.log());
        config.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        heap.warnings().forEach(warning -> LOG.log(Level.WARNING, warning));
        CompilerPriority.lower();
        ProcessTerminator terminator = new ProcessTerminator(heap.budget());
        OutOfMemoryGuard.install(terminator);
        // Measuring a request needs the descriptors, which would double the time of the first call.
        var _ = List.of(TxnRequest.getDescriptor(), WatchRequest.getDescriptor());
        MemberSupervisor member = new MemberSupervisor(config, heap.budget(), terminator);
        Runnable stop =
                () -> {
                    systemd.stopping();
                    PodLifecycle.awaitExit(config);
                    member.close();
                };
        ShutdownSignals.install(() -> Thread.ofPlatform().name("stop").start(stop));

        if (Boolean.getBoolean(STOP_AT_END_OF_INPUT)) {
            Thread.ofPlatform()
                    .daemon()
                    .name("input")
                    .start(() -> closeAtEndOfInput(System.in, member));
        }
        AtomicBoolean isCold = new AtomicBoolean(WarmUp.isWorthwhile(heap.budget()));
        member.run(
                systemd::waiting,
                () -> {
                    systemd.ready();
                    if (isCold.getAndSet(false)) {
                        var _ = WarmUp.start(member.member()::operations);
                    }
                });
        Logging.flush();
        return 0;
    }

    private static void closeAtEndOfInput(InputStream input, MemberSupervisor member) {
        try {
            long _ = input.transferTo(OutputStream.nullOutputStream());
        } catch (IOException broken) {
            LOG.log(Level.DEBUG, "reading standard input failed: " + broken);
        }
        member.close();
    }

    /** The first line is etcd's, because deployment tools parse it. */
    @SuppressWarnings("SystemOut")
    private static void printVersion() {
        System.out.println("etcd Version: " + ReportedVersions.SERVER);
        System.out.println("Jangada Version: " + ReportedVersions.JANGADA);
        System.out.println("Java Version: " + Runtime.version());
    }

    @SuppressWarnings("SystemOut")
    private static void printHelp() {
        System.out.println("Usage: jangada server [--FLAG VALUE]...");
        System.out.println("Runs one member of a cluster. --version prints the version and exits.");
        System.out.println(
                "Each flag can also be set in the environment: --data-dir is ETCD_DATA_DIR.");
        System.out.println(
                "Lists are comma-separated, and a TIME is a duration such as 5s or 10m.");
        for (ServerFlags.Group group : ServerFlags.GROUPS) {
            System.out.printf("%n%s%n", group.title());
            for (Flag<?> flag : group.flags()) {
                String value =
                        flag.isSwitch()
                                ? "[=" + flag.placeholder() + "]"
                                : " " + flag.placeholder();
                System.out.println("  --" + flag.name() + value);
                printWrapped(
                        flag.shownDefault().isEmpty()
                                ? flag.description()
                                : flag.description() + " (default: " + flag.shownDefault() + ")");
            }
        }
        System.out.println();
        System.out.println(
                "Most other flags of etcd are accepted and have no effect; see"
                        + " docs/reference/configuration.md.");
    }

    @SuppressWarnings("SystemOut")
    private static void printWrapped(String text) {
        StringBuilder line = new StringBuilder(HELP_INDENT);
        for (String word : text.split(" ", -1)) {
            if (line.length() + word.length() > HELP_COLUMNS) {
                System.out.println(line.toString().stripTrailing());
                line = new StringBuilder(HELP_INDENT);
            }
            line.append(word).append(' ');
        }
        System.out.println(line.toString().stripTrailing());
    }
}

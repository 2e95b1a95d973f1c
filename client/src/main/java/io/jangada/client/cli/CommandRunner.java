package io.jangada.client.cli;

import io.jangada.client.BackupFormat;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Maintenance;
import io.jangada.client.Operation;
import io.jangada.client.cli.args.CommandFlags;
import io.jangada.client.cli.args.CommandParser;
import io.jangada.client.cli.args.CompatibilityFlags;
import io.jangada.client.cli.args.GlobalFlags;
import io.jangada.client.cli.args.PicocliModel;
import io.jangada.client.cli.command.AuthCommands;
import io.jangada.client.cli.command.CheckCommands;
import io.jangada.client.cli.command.EndpointCommands;
import io.jangada.client.cli.command.InteractiveWatchCommand;
import io.jangada.client.cli.command.KvArgumentParser;
import io.jangada.client.cli.command.LeaderProbe;
import io.jangada.client.cli.command.LeaseCommands;
import io.jangada.client.cli.command.LockCommands;
import io.jangada.client.cli.command.MemberCommands;
import io.jangada.client.cli.command.SnapshotCommands;
import io.jangada.client.cli.command.TxnScriptParser;
import io.jangada.client.cli.command.WatchCommand;
import io.jangada.client.cli.mirror.MirrorCommand;
import io.jangada.client.cli.output.EtcdctlErrors;
import io.jangada.client.cli.output.ResultPrinter;
import io.jangada.client.cli.output.TablePrinter;
import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandConsole;
import io.jangada.client.cli.text.CommandException;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Runs one command line: parses it, dispatches the command, prints errors and returns the exit
 * status.
 */
public final class CommandRunner {

    private static final int EXIT_SUCCESS = 0;
    private static final int EXIT_FAILURE = 1;
    private static final int EXIT_INTERRUPTED = 130;

    private final CommandConsole console;
    private final Map<String, String> environment;

    /** The settings of the running command, to explain its failure. */
    private @Nullable GlobalFlags currentFlags;

    private CommandRunner(Map<String, String> environment, CommandConsole console) {
        this.environment = environment;
        this.console = console;
    }

    /**
     * Runs one command. Results go to standard output and errors to standard error.
     *
     * @param arguments as {@link ByteText}, one char per byte
     * @return 0 on success, 1 on failure, 130 if interrupted; {@code lock} returns its program's
     *     status
     */
    public static int run(
            List<String> arguments, Map<String, String> environment, CommandConsole console) {
        return new CommandRunner(environment, console).run(arguments);
    }

    private int run(List<String> arguments) {
        try {
            boolean version = arguments.equals(List.of("--version"));
            return dispatch(version ? List.of("version") : arguments);
        } catch (CommandException failure) {
            console.err("Error: " + failure.getMessage() + "\n");
        } catch (IllegalArgumentException invalid) {
            console.err("Error: " + ByteText.of(String.valueOf(invalid.getMessage())) + "\n");
        } catch (CallException failure) {
            printFailure(failure);
        } catch (UncheckedIOException closed) {
            console.err("Error: " + ByteText.of(String.valueOf(closed.getMessage())) + "\n");
        } catch (InterruptedException interrupted) {
            console.err("Error: interrupted\n");
            return EXIT_INTERRUPTED;
        }
        return EXIT_FAILURE;
    }

    private int dispatch(List<String> arguments) throws InterruptedException {
        CommandFlags flags = CommandParser.parse(arguments);
        if (flags.asksForHelp()) {
            console.out(ByteText.of(PicocliModel.helpPage(flags.command())));
            return EXIT_SUCCESS;
        }
        return run(flags.command().getFirst(), flags.command().getLast(), flags);
    }

    /** Dispatches a command. For a top-level command, {@code group} equals {@code command}. */
    private int run(String group, String command, CommandFlags flags) throws InterruptedException {
        if (group.equals("version")) {
            console.out(ClientVersion.TEXT);
            return EXIT_SUCCESS;
        }
        if (group.equals("completion")) {
            printCompletionScript(flags);
            return EXIT_SUCCESS;
        }
        CompatibilityFlags.apply(flags, environment, console);
        GlobalFlags settings = readGlobalFlags(flags);
        boolean valueOnly = command.equals("get") && flags.isEnabled("--print-value-only");
        ResultPrinter printer =
                ResultPrinter.of(settings.format(), settings.hex(), valueOnly, console);
        if (group.equals("endpoint") || group.equals("defrag")) {
            return runEndpointCommand(command, flags, settings, printer);
        }
        if (group.equals("check")) {
            return check(command, flags, settings);
        }
        switch (group) {
            case "get", "put", "del", "txn" -> runKvCommand(command, flags, settings, printer);
            case "compaction" -> compact(flags, settings);
            case "alarm" -> {
                rejectTableFormat(printer);
                alarm(command, flags, settings, printer);
            }
            case "lease", "lock", "elect", "auth", "user", "role", "watch" -> {
                rejectTableFormat(printer);
                try (Client client = connect(settings)) {
                    return run(group, command, flags, printer, client);
                }
            }
            case "member" -> {
                if (!command.equals("list")) {
                    rejectTableFormat(printer);
                }
                try (Client client = connect(settings)) {
                    new MemberCommands(flags, printer, settings.endpoints()).run(command, client);
                }
            }
            case "make-mirror" -> {
                try (Client client = connect(settings)) {
                    new MirrorCommand(flags, settings, console, MirrorCommand.REPORT_INTERVAL)
                            .run(client);
                }
            }
            case "downgrade" -> {
                rejectTableFormat(printer);
                downgrade(command, flags, settings, printer);
            }
            case "move-leader" -> moveLeader(flags, settings);
            case "snapshot" -> {
                Path file = SnapshotCommands.parseTargetFile(flags, settings);
                BackupFormat format = SnapshotCommands.parseFormat(flags);
                try (Client client = connect(settings)) {
                    new SnapshotCommands(client, settings, console).save(file, format);
                }
            }
            default -> throw new IllegalStateException("no handler for command " + group);
        }
        return EXIT_SUCCESS;
    }

    private GlobalFlags readGlobalFlags(CommandFlags flags) {
        GlobalFlags settings = GlobalFlags.of(flags, environment).promptForPassword(console);
        currentFlags = settings;
        return settings;
    }

    private void printCompletionScript(CommandFlags flags) {
        if (!flags.arguments().equals(List.of("bash"))
                && !flags.arguments().equals(List.of("zsh"))) {
            throw new CommandException("completion expects one argument, bash or zsh");
        }
        console.out(ByteText.of(PicocliModel.completionScript()));
    }

    private int run(
            String group, String command, CommandFlags flags, ResultPrinter printer, Client client)
            throws InterruptedException {
        switch (group) {
            case "lock", "elect" -> {
                return new LockCommands(flags, printer, console).run(command, client);
            }
            case "watch" -> watch(flags, printer, client);
            case "lease" -> new LeaseCommands(flags, printer, console).run(command, client);
            default -> new AuthCommands(flags, printer, console).run(group, command, client);
        }
        return EXIT_SUCCESS;
    }

    private int check(String command, CommandFlags flags, GlobalFlags settings)
            throws InterruptedException {
        try (Client client = connect(settings)) {
            CheckCommands commands =
                    new CheckCommands(client, settings.endpoints(), settings.tls(), flags, console);
            return commands.run(command) ? EXIT_SUCCESS : EXIT_FAILURE;
        }
    }

    private void watch(CommandFlags flags, ResultPrinter printer, Client client)
            throws InterruptedException {
        if (flags.isEnabled("--interactive")) {
            new InteractiveWatchCommand(client, printer, console, environment).run();
        } else {
            WatchCommand.of(flags, environment).run(client, printer, console);
        }
    }

    private static void rejectTableFormat(ResultPrinter printer) {
        if (printer instanceof TablePrinter) {
            throw printer.unsupported();
        }
    }

    /** Runs get, put, del or txn. Validates the arguments before it sends any request. */
    private void runKvCommand(
            String command, CommandFlags flags, GlobalFlags settings, ResultPrinter printer) {
        rejectTableFormat(printer);
        Operation operation =
                switch (command) {
                    case "get" -> parseGet(flags, settings);
                    case "put" -> KvArgumentParser.parsePut(flags, console);
                    case "del" -> KvArgumentParser.parseDelete(flags, console);
                    default -> parseTxn(flags);
                };
        try (Client client = connect(settings)) {
            switch (operation) {
                case Operation.Put put -> printer.result(client.put(put));
                case Operation.Get get ->
                        printer.result(
                                flags.isEnabled("--stream")
                                        ? client.getStreamed(get)
                                        : client.get(get));
                case Operation.Delete delete -> printer.result(client.delete(delete));
                case Operation.Txn txn -> printer.result(client.txn(txn));
            }
        }
    }

    private static Operation parseGet(CommandFlags flags, GlobalFlags settings) {
        Operation.Get get = KvArgumentParser.parseGet(flags);
        if (get.countOnly() && !settings.format().equals("fields")) {
            throw new CommandException("--count-only is only for `--write-out=fields`");
        }
        return get;
    }

    private Operation parseTxn(CommandFlags flags) {
        flags.requireArguments(0, "txn command does not accept argument");
        return new TxnScriptParser(console, flags.isEnabled("--interactive")).read();
    }

    private void compact(CommandFlags flags, GlobalFlags settings) {
        long revision = KvArgumentParser.parseCompactionRevision(flags);
        try (Client client = connect(settings)) {
            client.compact(revision, flags.isEnabled("--physical"));
        }
        console.out("compacted revision " + revision + "\n");
    }

    private void moveLeader(CommandFlags flags, GlobalFlags settings) {
        long to =
                CommandFlags.parseMemberId(
                        flags.onlyArgument("move-leader command needs 1 argument"));
        String format = settings.format();
        if (!List.of("simple", "json", "protobuf").contains(format)) {
            throw new CommandException(format + " not supported as output format");
        }
        try (Client client = connect(settings)) {
            long from = new EndpointCommands(client, settings.endpoints(), console).moveLeader(to);
            console.out(
                    switch (format) {
                        case "json" -> "{}\n";
                        case "protobuf" -> "";
                        default -> "Leadership transferred from %x to %x\n".formatted(from, to);
                    });
        }
    }

    private static void alarm(
            String command, CommandFlags flags, GlobalFlags settings, ResultPrinter printer) {
        flags.requireArguments(0, "alarm " + command + " command accepts no arguments");
        try (Client client = connect(settings)) {
            Maintenance maintenance = client.maintenance();
            printer.alarms(command.equals("disarm") ? maintenance.disarm() : maintenance.alarms());
        }
    }

    private static void downgrade(
            String command, CommandFlags flags, GlobalFlags settings, ResultPrinter printer) {
        Maintenance.Downgrade action =
                Maintenance.Downgrade.valueOf(command.toUpperCase(Locale.ROOT));
        List<String> arguments = flags.arguments();
        int expectedArguments = action == Maintenance.Downgrade.CANCEL ? 0 : 1;
        if (arguments.size() > expectedArguments) {
            throw new CommandException("too many arguments");
        }
        String target = String.join("", arguments);
        if (expectedArguments == 1 && target.isEmpty()) {
            throw new CommandException("TARGET_VERSION not provided");
        }
        try (Client client = connect(settings)) {
            printer.downgrade(
                    command, client.maintenance().downgrade(action, ByteText.decode(target)));
        }
    }

    private int runEndpointCommand(
            String command, CommandFlags flags, GlobalFlags settings, ResultPrinter printer) {
        GlobalFlags all = flags.isEnabled("--cluster") ? withClusterEndpoints(settings) : settings;
        try (Client client = connect(all)) {
            EndpointCommands commands = new EndpointCommands(client, all.endpoints(), console);
            switch (command) {
                case "defrag" -> {
                    return commands.defragment() ? EXIT_SUCCESS : EXIT_FAILURE;
                }
                case "hashkv" -> {
                    commands.hashKv(printer, flags.number("--rev"));
                    return EXIT_SUCCESS;
                }
                case "status" -> {
                    return commands.status(printer) ? EXIT_SUCCESS : EXIT_FAILURE;
                }
                default -> {}
            }
            if (!commands.health(printer)) {
                throw new CommandException("unhealthy cluster");
            }
            return EXIT_SUCCESS;
        }
    }

    private GlobalFlags withClusterEndpoints(GlobalFlags settings) {
        try (Client client = connect(settings)) {
            List<String> urls =
                    client.members().members().stream()
                            .flatMap(member -> member.clientUrls().stream())
                            .toList();
            return settings.withEndpoints(urls);
        } catch (CallException failure) {
            throw new CommandException(
                    "failed to fetch endpoints from etcd cluster member list: "
                            + EtcdctlErrors.warnAndFormat(failure, console));
        }
    }

    /**
     * Connects without sessions. For a command that writes once, a session would triple the log
     * entries, and {@code check perf} must send the same load as etcdctl's.
     */
    private static Client connect(GlobalFlags settings) {
        Client.Builder builder =
                GlobalFlags.clientBuilder(settings.endpoints(), settings.tls())
                        .connectTimeout(settings.dialTimeout())
                        .timeout(settings.commandTimeout())
                        .sessions(false);
        GlobalFlags.Login user = settings.user();
        if (user != null) {
            builder.user(
                    ByteText.decode(user.name()),
                    ByteText.decode(Objects.requireNonNullElse(user.password(), "")));
        }
        if (!settings.token().isEmpty()) {
            builder.token(settings.token());
        }
        return builder.build();
    }

    private void printFailure(CallException failure) {
        String noLeader = currentFlags == null ? null : LeaderProbe.explain(failure, currentFlags);
        String message = ByteText.of(String.valueOf(failure.getMessage()));
        String reason = EtcdctlErrors.format(failure);
        if (noLeader != null) {
            console.err("warning: " + ByteText.of(noLeader) + "\n");
        } else if (!message.equals(reason)) {
            console.err("warning: " + message + "\n");
        }
        if (failure instanceof CallException.OutcomeUnknown) {
            console.err("warning: the outcome is unknown; the request may have been applied\n");
        }
        console.err("Error: " + reason + "\n");
    }
}

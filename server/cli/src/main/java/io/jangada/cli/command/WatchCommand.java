package io.jangada.cli.command;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.output.EtcdctlErrors;
import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Range;
import io.jangada.client.Watch;
import io.jangada.client.Watcher;

import java.util.List;
import java.util.Map;

/**
 * Runs {@code watch}: prints each event and, if a program is given, runs it for each event.
 *
 * @param program the arguments after {@code --}; empty for none
 */
public record WatchCommand(Watch watch, List<String> program) {

    public WatchCommand {
        program = List.copyOf(program);
    }

    /**
     * Parses the command. Without a key argument, uses {@code ETCDCTL_WATCH_KEY} and {@code
     * ETCDCTL_WATCH_RANGE_END}.
     */
    public static WatchCommand of(CommandFlags flags, Map<String, String> environment) {
        List<String> program = flags.argumentsAfterDashes();
        List<String> all = flags.arguments();
        List<String> keys = all.subList(0, all.size() - program.size());
        if (keys.isEmpty() && environment.containsKey("ETCDCTL_WATCH_KEY")) {
            String end = environment.getOrDefault("ETCDCTL_WATCH_RANGE_END", "");
            String key = ByteText.of(environment.getOrDefault("ETCDCTL_WATCH_KEY", ""));
            keys = end.isEmpty() ? List.of(key) : List.of(key, ByteText.of(end));
        }
        if (keys.isEmpty() || keys.size() > 2) {
            throw new CommandException("bad number of arguments");
        }
        Range range =
                KvArgumentParser.parseRange(
                        flags, keys, "`range_end` and `--prefix` are mutually exclusive");
        return new WatchCommand(
                new Watch(
                        range,
                        Math.max(0, flags.number("--rev")),
                        flags.isEnabled("--prev-kv"),
                        flags.isEnabled("--progress-notify")),
                program);
    }

    /** Runs until interrupted, or until the server cancels the watch. */
    public void run(Client client, ResultPrinter printer, CommandConsole console)
            throws InterruptedException {
        try (Watcher watcher = client.watch(watch)) {
            printEvents(watcher, printer, console);
        } catch (CallException failure) {
            console.err(cancellationMessage(failure));
            throw new CommandException("watch is canceled by the server");
        }
    }

    static String cancellationMessage(CallException failure) {
        return "watch was canceled (" + EtcdctlErrors.format(failure) + ")\n";
    }

    /** Prints the watcher's events until interrupted. */
    void printEvents(Watcher watcher, ResultPrinter printer, CommandConsole console)
            throws InterruptedException {
        while (true) {
            Watch.Events events = watcher.next();
            long revision = events.header().revision();
            synchronized (console) { // Keeps the output of concurrent watches from interleaving.
                if (events.events().isEmpty()) {
                    console.out("progress notify: " + revision + "\n");
                }
                printer.events(events);
            }
            if (!program.isEmpty()) {
                for (Watch.Event event : events.events()) {
                    runProgram(event, revision);
                }
            }
        }
    }

    private void runProgram(Watch.Event event, long revision) throws InterruptedException {
        int status =
                ChildProcess.run(
                        program,
                        Map.of(
                                "ETCD_WATCH_REVISION",
                                Long.toString(revision),
                                "ETCD_WATCH_EVENT_TYPE",
                                ByteText.quote(event.kind().name()),
                                "ETCD_WATCH_KEY",
                                ByteText.decode(ByteText.quote(ByteText.of(event.kv().key()))),
                                "ETCD_WATCH_VALUE",
                                ByteText.decode(ByteText.quote(ByteText.of(event.kv().value())))));
        if (status != 0) {
            throw new CommandException(
                    "command " + program + " error (exit status " + status + ")");
        }
    }
}

package io.jangada.cli.command;

import io.jangada.cli.args.CommandParser;
import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.Watcher;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs {@code watch -i}: each line of standard input starts another watch, or requests progress
 * from all of them. Each watch prints from its own thread until the input ends.
 */
public final class InteractiveWatchCommand {
    private static final int WATCHES_MAX = 1000;

    private final Client client;
    private final ResultPrinter printer;
    private final CommandConsole console;
    private final Map<String, String> environment;

    /**
     * The active watchers. Guarded by {@code this}, because each removes itself from its own
     * thread.
     */
    private final List<Watcher> watchers = new ArrayList<>();

    public InteractiveWatchCommand(
            Client client,
            ResultPrinter printer,
            CommandConsole console,
            Map<String, String> environment) {
        this.client = client;
        this.printer = printer;
        this.console = console;
        this.environment = environment;
    }

    public void run() throws InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                while (true) {
                    handleLine(readLine(), threads);
                }
            } finally {
                threads.shutdownNow();
            }
        }
    }

    private String readLine() {
        try {
            return console.readLine();
        } catch (CommandException end) {
            throw new CommandException("Error reading watch request line: " + end.getMessage());
        }
    }

    private void handleLine(String handleLine, ExecutorService threads)
            throws InterruptedException {
        try {
            List<String> words = TxnScriptParser.splitWords(handleLine);
            if (words.isEmpty()) {
                console.err("Invalid command: " + handleLine + " (watch and progress supported)\n");
            } else if (words.equals(List.of("progress"))) {
                requestProgress();
            } else {
                startWatch(parseWatch(words), threads);
            }
        } catch (CommandException invalid) {
            console.err("Invalid command " + handleLine + " (" + invalid.getMessage() + ")\n");
        }
    }

    private WatchCommand parseWatch(List<String> words) {
        if (!words.getFirst().equals("watch")) {
            throw new CommandException("only support watch");
        }
        if (words.size() == 1 && !environment.containsKey("ETCDCTL_WATCH_KEY")) {
            throw new CommandException("command type or key is not provided");
        }
        List<String> arguments = words.subList(1, words.size());
        return WatchCommand.of(CommandParser.parseEmbedded("watch", arguments), environment);
    }

    private void startWatch(WatchCommand command, ExecutorService threads)
            throws InterruptedException {
        try {
            Watcher watcher = client.watch(command.watch());
            add(watcher);
            threads.execute(() -> runWatch(command, watcher));
        } catch (CallException refused) {
            console.err(WatchCommand.cancellationMessage(refused));
        }
    }

    /** Prints one watch. Its failure does not affect the other watches. */
    private void runWatch(WatchCommand command, Watcher watcher) {
        try {
            command.printEvents(watcher, printer, console);
        } catch (CallException ended) {
            console.err(WatchCommand.cancellationMessage(ended));
        } catch (CommandException failed) {
            console.err("Error: " + failed.getMessage() + "\n");
        } catch (UncheckedIOException missing) {
            console.err("Error: " + ByteText.of(String.valueOf(missing.getMessage())) + "\n");
        } catch (InterruptedException ended) {
            // The session has ended.
        } finally {
            remove(watcher);
        }
    }

    private synchronized void add(Watcher watcher) {
        if (watchers.size() == WATCHES_MAX) {
            watcher.close();
            throw new CommandException("at most " + WATCHES_MAX + " watches can run at once");
        }
        watchers.add(watcher);
    }

    private synchronized void requestProgress() {
        watchers.forEach(Watcher::requestProgress);
    }

    private synchronized void remove(Watcher watcher) {
        watchers.remove(watcher);
        watcher.close();
    }
}

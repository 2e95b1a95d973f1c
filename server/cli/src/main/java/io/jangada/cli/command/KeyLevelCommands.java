package io.jangada.cli.command;

import io.jangada.api.internal.ByteSize;
import io.jangada.api.internal.ProgressLine;
import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.output.ResultPrinter;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.CallException;
import io.jangada.client.Client;
import io.jangada.client.KeyLevel;
import io.jangada.client.KeyListing;
import io.jangada.client.KeyUsage;

import java.util.Optional;

/** Runs {@code ls} and {@code du}. */
public record KeyLevelCommands(CommandFlags flags, ResultPrinter printer, CommandConsole console) {
    private static final int DEFAULT_USAGE_ENTRIES = 100;

    public void run(String command, Client client) throws InterruptedException {
        KeyLevel level = parseLevel(command);
        long limit = flags.number("--limit");
        if (limit < 0) {
            throw new CommandException("--limit must not be negative, was " + limit);
        }
        try {
            if (command.equals("ls")) {
                list(client, level, limit == 0 ? Long.MAX_VALUE : limit);
            } else {
                measure(client, level.limit(limit == 0 ? DEFAULT_USAGE_ENTRIES : limit));
            }
        } catch (CallException failure) {
            if (failure.code().equals("UNIMPLEMENTED")) {
                throw new CommandException(
                        "the server lacks "
                                + command
                                + ", which needs a Jangada member newer than 0.5; use get --prefix"
                                + " --keys-only");
            }
            if (flags.number("--rev") == 0
                    && String.valueOf(failure.getMessage()).endsWith("has been compacted")) {
                throw new CommandException(
                        "the revision that "
                                + command
                                + " was reading has been compacted; run it again");
            }
            throw failure;
        }
    }

    private KeyLevel parseLevel(String command) {
        if (flags.arguments().size() > 1) {
            throw new CommandException(
                    command + " command accepts at most one argument, the prefix");
        }
        KeyLevel level =
                KeyLevel.of(ByteText.toByteString(String.join("", flags.arguments())))
                        .delimiter(ByteText.toByteString(flags.text("--delimiter", "/")))
                        .atRevision(flags.number("--rev"));
        return KvArgumentParser.isSerializable(flags) ? level.asSerializable() : level;
    }

    private void list(Client client, KeyLevel level, long limit) {
        Optional<KeyLevel> next = Optional.of(level);
        long left = limit;
        while (next.isPresent() && left > 0) {
            KeyListing page = client.list(next.get().limit(Math.min(left, KeyLevel.ENTRIES_MAX)));
            printer.listing(page);
            left -= page.entries().size();
            next = page.next();
        }
    }

    private void measure(Client client, KeyLevel level) throws InterruptedException {
        KeyUsage usage;
        try (ProgressLine progress = ProgressLine.onTerminal(console::err)) {
            usage =
                    client.usage(
                            level,
                            bytes -> progress.update(() -> "measured " + ByteSize.format(bytes)));
        }
        printer.usage(usage);
    }
}

package io.jangada.cli.diff;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.args.GlobalFlags;
import io.jangada.cli.pairs.PairMerge;
import io.jangada.cli.pairs.PairSource;
import io.jangada.cli.pairs.PairText;
import io.jangada.cli.pairs.StorePairs;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.cli.text.LineBuffer;
import io.jangada.cli.tool.BackupReader;
import io.jangada.client.Client;
import io.jangada.client.KeyValue;
import io.jangada.client.Range;

import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Runs {@code diff}: prints the keys whose value or lease differs between two sides. */
public final class DiffCommand {
    private static final int EXIT_DIFFERENT = 1;
    private static final int ARGUMENTS_MAX = 4;

    private final CommandFlags flags;
    private final GlobalFlags settings;
    private final Function<List<String>, Client> connector;
    private final LineBuffer out;
    private final DiffPrinter printer;
    private final Range range;

    private long created;
    private long updated;
    private long deleted;
    private long unchanged;

    private record OpenSide(PairSource pairs, DiffPrinter.Label label) {}

    /**
     * Validates the flags.
     *
     * @param connector opens a client for endpoints, with the global TLS and login flags
     */
    public DiffCommand(
            CommandFlags flags,
            GlobalFlags settings,
            CommandConsole console,
            Function<List<String>, Client> connector) {
        this.flags = flags;
        this.settings = settings;
        this.connector = connector;
        this.out = new LineBuffer(console);
        this.range = parseRange(flags);
        settings.requireFormat("simple", "json");
        this.printer =
                settings.format().equals("json")
                        ? new DiffPrinter.Json()
                        : new DiffPrinter.Simple(new PairText(settings.hex()));
    }

    private static Range parseRange(CommandFlags flags) {
        List<String> arguments = flags.arguments();
        if (arguments.size() < 2 || arguments.size() > ARGUMENTS_MAX) {
            throw new CommandException(
                    "diff needs two sides, and then at most a key and a range end");
        }
        if (arguments.size() == 2) {
            return Range.prefix(ByteText.toByteString(flags.text("--prefix", "")));
        }
        if (flags.values().containsKey("--prefix")) {
            throw new CommandException("give either --prefix or a key, not both");
        }
        String key = arguments.get(2);
        String end = arguments.size() == ARGUMENTS_MAX ? arguments.getLast() : "";
        if (key.isEmpty()) {
            throw new CommandException("the key must not be empty");
        }
        // An empty range would pass for equal sides.
        if (!end.isEmpty() && end.compareTo(key) <= 0) {
            throw new CommandException(
                    "the range end %s is not after the key %s"
                            .formatted(ByteText.quote(end), ByteText.quote(key)));
        }
        return Range.between(ByteText.toByteString(key), ByteText.toByteString(end));
    }

    /** Returns 0 if the sides are equal, and 1 if they differ. */
    public int run() throws InterruptedException {
        List<String> names = flags.arguments();
        DiffSide one = DiffSide.parse(names.get(0), DiffCommand::exists);
        DiffSide other = DiffSide.parse(names.get(1), DiffCommand::exists);
        try {
            open(
                    names.get(0),
                    one,
                    first ->
                            open(
                                    names.get(1),
                                    other,
                                    second -> {
                                        out.line(printer.start(first.label(), second.label()));
                                        PairMerge.run(first.pairs(), second.pairs(), this::compare);
                                    }));
            out.line(printer.end(created, updated, deleted, unchanged));
            return created + updated + deleted == 0 ? 0 : EXIT_DIFFERENT;
        } finally {
            out.flush();
        }
    }

    private static boolean exists(String name) {
        return Files.exists(Path.of(ByteText.decode(name)));
    }

    /** Keeps a side open while {@code action} runs. */
    private void open(String name, DiffSide side, BackupReader.Action<OpenSide> action)
            throws InterruptedException {
        switch (side) {
            case DiffSide.Cluster cluster -> {
                try (Client client =
                        connector.apply(
                                cluster.endpoints().isEmpty()
                                        ? settings.endpoints()
                                        : cluster.endpoints())) {
                    action.accept(openCluster(name, cluster, client));
                }
            }
            case DiffSide.Stored(String location, long revision, String time) ->
                    BackupReader.read(
                            new BackupReader.Origin(
                                    location, flags.text("--backup-key-file", ""), revision, time),
                            range,
                            pairs ->
                                    action.accept(
                                            new OpenSide(
                                                    pairs,
                                                    new DiffPrinter.Label(
                                                            name, pairs.revision()))));
        }
    }

    private OpenSide openCluster(String name, DiffSide.Cluster side, Client client) {
        long revision =
                StorePairs.resolve("revision", side.revision(), StorePairs.header(client, range));
        String compacted =
                "revision %d has been compacted, or belongs to another history that a recovery has left; read it from a backup or a kept data directory, as COPY@%1$d"
                        .formatted(revision);
        return new OpenSide(
                new StorePairs(client, List.of(range), revision, compacted),
                new DiffPrinter.Label(name, revision));
    }

    private void compare(@Nullable KeyValue first, @Nullable KeyValue second) {
        if (first == null) {
            created++;
        } else if (second == null) {
            deleted++;
        } else if (first.value().equals(second.value()) && first.lease() == second.lease()) {
            unchanged++;
            return;
        } else {
            updated++;
        }
        out.line(printer.change(first, second));
    }
}

package io.jangada.cli.command;

import com.google.protobuf.ByteString;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.cli.text.CommandException;
import io.jangada.client.Operation;
import io.jangada.client.Range;

import java.util.List;
import java.util.Locale;

/**
 * Turns the flags and arguments of {@code get}, {@code put}, {@code del} and {@code compaction}
 * into requests, with etcdctl's error messages.
 */
public final class KvArgumentParser {

    private static final int HEXADECIMAL = 16;

    private KvArgumentParser() {}

    public static Operation.Put parsePut(CommandFlags flags, CommandConsole console) {
        List<String> arguments = flags.arguments();
        boolean keepValue = flags.isEnabled("--ignore-value");
        if (arguments.isEmpty()) {
            throw missingValueError();
        }
        if (keepValue && arguments.size() > 1) {
            throw new CommandException(
                    "put command needs only 1 argument when 'ignore-value' is set");
        }
        String value = "";
        if (!keepValue) {
            value = arguments.size() > 1 ? arguments.get(1) : console.readRemaining();
            if (arguments.size() == 1 && value.isEmpty()) {
                throw missingValueError();
            }
        }
        return new Operation.Put(
                ByteText.toByteString(arguments.getFirst()),
                ByteText.toByteString(value),
                parseLeaseId(flags.text("--lease", "0")),
                flags.isEnabled("--prev-kv"),
                keepValue,
                flags.isEnabled("--ignore-lease"));
    }

    private static CommandException missingValueError() {
        return new CommandException(
                "put command needs 1 argument and input from stdin or 2 arguments");
    }

    private static long parseLeaseId(String text) {
        return CommandFlags.parseLong(
                text, HEXADECIMAL, error -> "bad lease ID (" + error + "), expecting ID in Hex");
    }

    public static Operation.Get parseGet(CommandFlags flags) {
        if (flags.arguments().isEmpty()) {
            throw new CommandException(
                    "get command needs one argument as key and an optional argument as range_end");
        }
        rejectBoth(flags, "--prefix", "--from-key");
        rejectBoth(flags, "--keys-only", "--count-only");
        return new Operation.Get(
                parseRange(flags),
                flags.number("--limit"),
                Math.max(0, flags.number("--rev")),
                parseSort(flags.text("--sort-by", "")),
                parseOrder(flags.text("--order", "")),
                isSerializable(flags),
                flags.isEnabled("--keys-only"),
                flags.isEnabled("--count-only"),
                new Operation.Bounds(
                        flags.number("--min-create-rev"),
                        flags.number("--max-create-rev"),
                        flags.number("--min-mod-rev"),
                        flags.number("--max-mod-rev")));
    }

    /** Returns whether {@code --consistency} selects a serializable read, which may be stale. */
    static boolean isSerializable(CommandFlags flags) {
        String consistency = flags.text("--consistency", "l");
        return switch (consistency) {
            case "l" -> false;
            case "s" -> true;
            default ->
                    throw new CommandException(
                            "unknown consistency flag " + ByteText.quote(consistency));
        };
    }

    public static Operation.Delete parseDelete(CommandFlags flags, CommandConsole console) {
        List<String> arguments = flags.arguments();
        if (arguments.isEmpty() || arguments.size() > 2) {
            throw new CommandException(
                    "del command needs one argument as key and an optional argument as range_end");
        }
        rejectBoth(flags, "--prefix", "--from-key");
        Range range = parseRange(flags);
        if (arguments.size() == 2 && !flags.isEnabled("--range")) {
            RangeDeleteDelay.warnAndWait(arguments.get(0), arguments.get(1), console);
        }
        return new Operation.Delete(range, flags.isEnabled("--prev-kv"));
    }

    private static void rejectBoth(CommandFlags flags, String one, String other) {
        if (flags.isEnabled(one) && flags.isEnabled(other)) {
            throw new CommandException(
                    "`" + one + "` and `" + other + "` cannot be set at the same time, choose one");
        }
    }

    private static Range parseRange(CommandFlags flags) {
        return parseRange(
                flags,
                flags.arguments(),
                "too many arguments, only accept one argument when `--prefix` or `--from-key` is"
                        + " set");
    }

    /** Parses a key and an optional end. An end beside a range flag fails with {@code conflict}. */
    static Range parseRange(CommandFlags flags, List<String> keys, String conflict) {
        ByteString key = ByteText.toByteString(keys.getFirst());
        boolean prefix = flags.isEnabled("--prefix");
        boolean from = flags.isEnabled("--from-key");
        if (keys.size() > 1) {
            if (prefix || from) {
                throw new CommandException(conflict);
            }
            return Range.between(key, ByteText.toByteString(keys.get(1)));
        }
        return prefix ? Range.prefix(key) : from ? Range.from(key) : Range.key(key);
    }

    private static Operation.Order parseOrder(String text) {
        return switch (text.toUpperCase(Locale.ROOT)) {
            case "" -> Operation.Order.NONE;
            case "ASCEND" -> Operation.Order.ASCENDING;
            case "DESCEND" -> Operation.Order.DESCENDING;
            default -> throw new CommandException("bad sort order " + text);
        };
    }

    private static Operation.Sort parseSort(String text) {
        return switch (text.toUpperCase(Locale.ROOT)) {
            case "", "KEY" -> Operation.Sort.KEY;
            case "CREATE" -> Operation.Sort.CREATE_REVISION;
            case "MODIFY" -> Operation.Sort.MOD_REVISION;
            case "VALUE" -> Operation.Sort.VALUE;
            case "VERSION" -> Operation.Sort.VERSION;
            default -> throw new CommandException("bad sort target " + text);
        };
    }

    public static long parseCompactionRevision(CommandFlags flags) {
        String text = flags.onlyArgument("compaction command needs 1 argument");
        return CommandFlags.parseLong(text, 10, error -> error);
    }
}

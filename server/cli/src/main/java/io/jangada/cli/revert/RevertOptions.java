package io.jangada.cli.revert;

import com.google.protobuf.ByteString;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;

import org.jspecify.annotations.Nullable;

/**
 * The validated flags of {@code revert}. Strings are {@link ByteText}.
 *
 * @param prefix empty for all keys
 * @param from the backup to read; null for the store's history
 * @param toRevision 0 if not given
 * @param baseRevision the revision to compute the difference from; 0 for the current one
 */
record RevertOptions(
        ByteString prefix,
        @Nullable String from,
        @Nullable String keyFile,
        long toRevision,
        @Nullable String toTime,
        long baseRevision,
        boolean apply,
        boolean detachLeases,
        long txnOpsMax,
        long txnBytesMax) {

    /** The default of a server's --max-txn-ops. */
    private static final long TXN_OPS_DEFAULT = 128;

    /** Two thirds of the default of a server's --max-request-bytes. */
    private static final long TXN_BYTES_DEFAULT = 1 << 20;

    static RevertOptions of(CommandFlags flags) {
        flags.requireArguments(0, "revert accepts no arguments; name the keys with --prefix");
        RevertOptions options =
                new RevertOptions(
                        parsePrefix(flags),
                        optionalText(flags, "--from"),
                        optionalText(flags, "--backup-key-file"),
                        positive(flags, "--to-revision", 0),
                        optionalText(flags, "--to-time"),
                        positive(flags, "--base-revision", 0),
                        flags.isEnabled("--yes"),
                        flags.isEnabled("--detach-leases"),
                        positive(flags, "--max-txn-ops", TXN_OPS_DEFAULT),
                        positive(flags, "--max-txn-bytes", TXN_BYTES_DEFAULT));
        if (options.toTime != null && options.toRevision != 0) {
            throw new CommandException("give either --to-time or --to-revision, not both");
        }
        if (options.from == null && options.toTime != null) {
            throw new CommandException(
                    "--to-time needs --from with a continuous backup; the store's history has no"
                            + " times");
        }
        if (options.from == null && options.keyFile != null) {
            throw new CommandException("--backup-key-file needs --from");
        }
        if (options.from == null && options.toRevision == 0) {
            throw new CommandException("revert needs --to-revision, or --from with a backup");
        }
        return options;
    }

    /** An unset shell variable must not select the whole store. */
    private static ByteString parsePrefix(CommandFlags flags) {
        String prefix = flags.text("--prefix", "");
        if (flags.isEnabled("--all-keys")) {
            if (flags.values().containsKey("--prefix")) {
                throw new CommandException("give either --prefix or --all-keys, not both");
            }
        } else if (prefix.isEmpty()) {
            throw new CommandException(
                    "revert needs a --prefix that is not empty, or --all-keys for the whole store");
        }
        return ByteText.toByteString(prefix);
    }

    private static @Nullable String optionalText(CommandFlags flags, String name) {
        if (!flags.values().containsKey(name)) {
            return null;
        }
        String text = flags.text(name, "");
        if (text.isBlank()) {
            throw new CommandException(name + " must not be empty");
        }
        return text;
    }

    private static long positive(CommandFlags flags, String name, long fallback) {
        if (!flags.values().containsKey(name)) {
            return fallback;
        }
        String text = flags.text(name, "");
        if (!text.matches("[1-9]\\d{0,17}")) {
            throw new CommandException(
                    name + " must be a positive integer, was " + ByteText.quote(text));
        }
        return Long.parseLong(text);
    }
}

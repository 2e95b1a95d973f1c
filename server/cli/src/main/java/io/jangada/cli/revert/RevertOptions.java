package io.jangada.cli.revert;

import io.jangada.cli.args.CommandFlags;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The validated flags of {@code revert}. Strings are {@link ByteText}.
 *
 * @param prefixes the empty one stands for all keys
 * @param from the backup to read; null for the store's history
 * @param toRevision 0 if not given
 * @param baseRevision the revision to compute the difference from; 0 for the current one
 */
record RevertOptions(
        List<String> prefixes,
        List<String> patterns,
        boolean onlyDeleted,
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
        List<String> prefixes = flags.list("--prefix", List.of());
        List<String> patterns = flags.list("--pattern", List.of());
        boolean namesKeys = !prefixes.isEmpty() || !patterns.isEmpty();
        if (namesKeys && flags.isEnabled("--all-keys")) {
            throw new CommandException("--all-keys excludes --prefix and --pattern");
        }
        // An unset shell variable must not select the whole store.
        if (namesKeys
                ? prefixes.contains("") || patterns.contains("")
                : !flags.isEnabled("--all-keys")) {
            throw new CommandException(
                    "revert needs a --prefix that is not empty, such a --pattern, or --all-keys");
        }
        RevertOptions options =
                new RevertOptions(
                        namesKeys ? prefixes : List.of(""),
                        patterns,
                        flags.isEnabled("--only-deleted"),
                        optionalText(flags, "--from"),
                        optionalText(flags, "--backup-key-file"),
                        positive(flags, "--to-revision", 0),
                        optionalText(flags, "--to-time"),
                        positive(flags, "--base-revision", 0),
                        flags.isEnabled("--yes"),
                        flags.isEnabled("--detach-leases"),
                        positive(flags, "--max-txn-ops", TXN_OPS_DEFAULT),
                        positive(flags, "--max-txn-bytes", TXN_BYTES_DEFAULT));
        if (options.from != null && options.toTime != null && options.toRevision != 0) {
            throw new CommandException("give either --to-time or --to-revision, not both");
        }
        if (options.from == null && options.keyFile != null) {
            throw new CommandException("--backup-key-file needs --from");
        }
        if (options.from == null && options.toRevision == 0 && options.toTime == null) {
            throw new CommandException("revert needs --to-revision, --to-time, or --from");
        }
        return options;
    }

    private static @Nullable String optionalText(CommandFlags flags, String name) {
        String text = (String) flags.values().get(name);
        if (text != null && text.isBlank()) {
            throw new CommandException(name + " must not be empty");
        }
        return text;
    }

    private static long positive(CommandFlags flags, String name, long fallback) {
        String text = flags.text(name, Long.toString(fallback));
        if (flags.values().containsKey(name) && !text.matches("[1-9]\\d{0,17}")) {
            throw new CommandException(
                    name + " must be a positive integer, was " + ByteText.quote(text));
        }
        return Long.parseLong(text);
    }
}

package io.jangada.client.cli.revert;

import com.google.protobuf.ByteString;

import io.jangada.client.KeyValue;
import io.jangada.client.cli.text.ByteText;
import io.jangada.client.cli.text.CommandConsole;

import org.jspecify.annotations.Nullable;

/** Prints a revert for a terminal: one line for each key, quoted and cut. */
final class SimpleRevertPrinter extends RevertPrinter {
    private static final int KEY_BYTES_MAX = 512;
    private static final int VALUE_BYTES_MAX = 64;

    /** How much is shown before the first byte in which two long values differ. */
    private static final int CONTEXT_BYTES = 16;

    private final RevertOptions options;
    private final boolean hex;

    SimpleRevertPrinter(CommandConsole console, RevertOptions options, boolean hex) {
        super(console);
        this.options = options;
        this.hex = hex;
    }

    @Override
    void start(long baseRevision, long toRevision) {
        line(
                "Difference of %s from revision %d to revision %d%s:"
                        .formatted(
                                options.prefix().isEmpty()
                                        ? "all keys"
                                        : "the prefix " + key(options.prefix()),
                                baseRevision,
                                toRevision,
                                options.from() == null ? "" : " of the backup"));
    }

    @Override
    void change(@Nullable KeyValue current, KeyWrite write, long goneLease) {
        ByteString value = write.value();
        int offset = current == null || value == null ? 0 : offset(current.value(), value);
        String before = current == null ? "" : state(current.value(), offset, current.lease());
        String after = value == null ? "" : state(value, offset, write.lease());
        String key = key(write.key());
        String note = goneLease == 0 ? "" : ", without its lease " + leaseIsGone(goneLease);
        if (current == null) {
            line("create " + key + ": " + after + note);
        } else if (value == null) {
            line("delete " + key + ": " + before);
        } else {
            line("update " + key + ": " + before + " -> " + after + note);
        }
    }

    /** Returns where to begin two values, so that their first difference is shown. */
    private static int offset(ByteString one, ByteString other) {
        int first = one.asReadOnlyByteBuffer().mismatch(other.asReadOnlyByteBuffer());
        return first < VALUE_BYTES_MAX ? 0 : first - CONTEXT_BYTES;
    }

    private String state(ByteString value, int offset, long lease) {
        return excerpt(value, offset, VALUE_BYTES_MAX)
                + (lease == 0 ? "" : " with lease " + leaseId(lease));
    }

    private String key(ByteString key) {
        return excerpt(key, 0, KEY_BYTES_MAX);
    }

    private String excerpt(ByteString bytes, int offset, int bytesMax) {
        int end = Math.min(bytes.size(), offset + bytesMax);
        String text = ByteText.of(bytes.substring(offset, end));
        return (offset > 0 ? "..." : "")
                + (hex ? '"' + ByteText.hex(text) + '"' : ByteText.quote(text))
                + (end < bytes.size() ? "..." : "")
                + (text.length() < bytes.size() ? " (" + bytes.size() + " bytes)" : "");
    }

    private static String leaseId(long lease) {
        return "%016x".formatted(lease);
    }

    private static String leaseIsGone(long lease) {
        return leaseId(lease) + ", which is gone";
    }

    @Override
    void skipped(KeyWrite write, SkipReason reason) {
        String cause =
                switch (reason) {
                    case CHANGED -> "it has changed since the base revision";
                    case LEASE_GONE -> "its lease " + leaseId(write.lease()) + " is gone";
                    case TOO_LARGE -> "it exceeds the server's --max-request-bytes";
                };
        line("skip   " + key(write.key()) + ": " + cause);
    }

    @Override
    void detached(KeyWrite write) {
        line("detach " + key(write.key()) + ": from its lease " + leaseIsGone(write.lease()));
    }

    @Override
    void planned(RevertTotals totals, String pinFlags) {
        if (totals.writes() + totals.skipped + totals.unchanged == 0) {
            line("There is no such key at either revision.");
            return;
        }
        line(
                "%d to create, %d to update, %d to delete, %d skipped, %d unchanged."
                        .formatted(
                                totals.creates,
                                totals.updates,
                                totals.deletes,
                                totals.skipped,
                                totals.unchanged));
        if (totals.skipped > 0) {
            line("--detach-leases would write the skipped keys as permanent keys.");
        }
        if (totals.writes() == 0) {
            line("There is nothing to write.");
            return;
        }
        line(
                totals.plannedTransactions == 1
                        ? "This is one transaction."
                        : "This needs "
                                + totals.plannedTransactions
                                + " transactions, so clients can see a partly reverted state.");
        line(
                options.apply()
                        ? "Writing. To resume after an interruption, add: " + pinFlags
                        : "Nothing was changed. To apply exactly this difference, add: "
                                + pinFlags
                                + " --yes");
    }

    @Override
    void applied(RevertTotals totals) {
        if (totals.writes() > 0) {
            line(
                    "%d reverted%s, %d already reverted, %d skipped."
                            .formatted(
                                    totals.reverted,
                                    totals.revision == 0
                                            ? ""
                                            : " up to revision " + totals.revision,
                                    totals.alreadyReverted,
                                    totals.skipped));
        }
    }
}

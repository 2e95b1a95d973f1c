package io.jangada.cli.revert;

import com.google.protobuf.ByteString;

import io.jangada.cli.pairs.PairText;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

import java.util.StringJoiner;

/** Prints a revert for a terminal: one line for each key, quoted and cut. */
final class SimpleRevertPrinter extends RevertPrinter {

    private final RevertOptions options;
    private final PairText text;

    SimpleRevertPrinter(CommandConsole console, RevertOptions options, boolean hex) {
        super(console);
        this.options = options;
        this.text = new PairText(hex);
    }

    @Override
    void start(long baseRevision, long toRevision) {
        StringJoiner keys = new StringJoiner(", ");
        for (String prefix : options.prefixes()) {
            keys.add(prefix.isEmpty() ? "all keys" : "the prefix " + quote(prefix));
        }
        options.patterns().forEach(pattern -> keys.add("the pattern " + quote(pattern)));
        String origin = options.from() == null ? "" : " of the backup";
        line(
                "Difference of %s from revision %d to revision %d%s:"
                        .formatted(keys, baseRevision, toRevision, origin));
    }

    private String quote(String key) {
        return text.key(ByteText.toByteString(key));
    }

    @Override
    void change(@Nullable KeyValue current, KeyWrite write, long goneLease) {
        ByteString value = write.value();
        int offset = current == null || value == null ? 0 : PairText.offset(current.value(), value);
        String before = current == null ? "" : text.state(current.value(), offset, current.lease());
        String after = value == null ? "" : text.state(value, offset, write.lease());
        String key = text.key(write.key());
        String note = goneLease == 0 ? "" : ", without its lease " + leaseIsGone(goneLease);
        if (current == null) {
            line("create " + key + ": " + after + note);
        } else if (value == null) {
            line("delete " + key + ": " + before);
        } else {
            line("update " + key + ": " + before + " -> " + after + note);
        }
    }

    private static String leaseIsGone(long lease) {
        return PairText.leaseId(lease) + ", which is gone";
    }

    @Override
    void skipped(KeyWrite write, SkipReason reason) {
        String cause =
                switch (reason) {
                    case CHANGED -> "it has changed since the base revision";
                    case LEASE_GONE -> "its lease " + PairText.leaseId(write.lease()) + " is gone";
                    case TOO_LARGE -> "it exceeds the server's --max-request-bytes";
                };
        line("skip   " + text.key(write.key()) + ": " + cause);
    }

    @Override
    void detached(KeyWrite write) {
        line("detach " + text.key(write.key()) + ": from its lease " + leaseIsGone(write.lease()));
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

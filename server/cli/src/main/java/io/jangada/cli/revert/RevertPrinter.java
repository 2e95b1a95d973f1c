package io.jangada.cli.revert;

import static io.jangada.cli.output.JsonObjectWriter.base64;
import static io.jangada.cli.pairs.PairText.event;

import com.google.protobuf.ByteString;

import io.jangada.cli.output.JsonObjectWriter;
import io.jangada.cli.pairs.PairText;
import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.LineBuffer;
import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.StringJoiner;

/** Prints each event of a revert as a JSON line, or as text for a terminal. */
record RevertPrinter(LineBuffer out, RevertOptions options, PairText text, boolean isJson) {

    /** Why a key is left as it is. */
    enum SkipReason {
        CHANGED,
        LEASE_GONE,
        TOO_LARGE
    }

    void start(long base, long target) {
        StringJoiner keys = new StringJoiner(", ");
        options.prefixes()
                .forEach(key -> keys.add(key.isEmpty() ? "all keys" : "the prefix " + quote(key)));
        options.patterns().forEach(pattern -> keys.add("the pattern " + quote(pattern)));
        String origin = options.from() == null ? "" : " of the backup";
        print(
                event("start").raw("base_revision", base).raw("to_revision", target),
                "Difference of %s from revision %d to revision %d%s:"
                        .formatted(keys, base, target, origin));
        out.flush();
    }

    private String quote(String key) {
        return text.key(ByteText.toByteString(key));
    }

    /**
     * Prints one key of the difference.
     *
     * @param current the key at the base revision; null if it did not exist
     * @param goneLease the lease that the write leaves out; 0 for none
     */
    void change(@Nullable KeyValue current, KeyWrite write, long goneLease) {
        ByteString value = write.value();
        var wanted =
                value == null ? null : new KeyValue(write.key(), value, 0, 0, 0, write.lease());
        if (isJson) {
            out.line(
                    PairText.changeEvent(current, wanted)
                            .number("detached_lease", goneLease)
                            .toString());
        } else {
            String verb = current == null ? "create " : wanted == null ? "delete " : "update ";
            String note = goneLease == 0 ? "" : ", without " + describeGone(goneLease);
            out.line(verb + text.change(current, wanted) + note);
        }
    }

    private static String describeGone(long lease) {
        return "its lease " + PairText.leaseId(lease) + ", which is gone";
    }

    void skipped(KeyWrite write, SkipReason reason) {
        String cause =
                switch (reason) {
                    case CHANGED -> "it has changed since the base revision";
                    case LEASE_GONE -> "its lease " + PairText.leaseId(write.lease()) + " is gone";
                    case TOO_LARGE -> "it exceeds the server's --max-request-bytes";
                };
        print(
                event("skip")
                        .raw("key", base64(write.key()))
                        .string("reason", reason.name().toLowerCase(Locale.ROOT))
                        .number("lease", write.lease()),
                "skip   " + text.key(write.key()) + ": " + cause);
    }

    /** Reports that a lease has ended after the difference was printed, and is left out. */
    void detached(KeyWrite write) {
        print(
                event("detach")
                        .raw("key", base64(write.key()))
                        .number("detached_lease", write.lease()),
                "detach " + text.key(write.key()) + ": from " + describeGone(write.lease()));
    }

    /** Ends the difference, which another run computes again with {@code pinFlags}. */
    void planned(RevertTotals totals, String pinFlags) {
        print(
                event("plan")
                        .raw("create", totals.creates)
                        .raw("update", totals.updates)
                        .raw("delete", totals.deletes)
                        .raw("skipped", totals.skipped)
                        .raw("unchanged", totals.unchanged)
                        .raw("transactions", totals.plannedTransactions),
                summarize(totals, pinFlags));
        out.flush();
    }

    private String summarize(RevertTotals totals, String pinFlags) {
        if (totals.writes() + totals.skipped + totals.unchanged == 0) {
            return "There is no such key at either revision.";
        }
        String summary =
                "%d to create, %d to update, %d to delete, %d skipped, %d unchanged.\n"
                        .formatted(
                                totals.creates,
                                totals.updates,
                                totals.deletes,
                                totals.skipped,
                                totals.unchanged);
        if (totals.skipped > 0) {
            summary += "--detach-leases would write the skipped keys as permanent keys.\n";
        }
        if (totals.writes() == 0) {
            return summary + "There is nothing to write.";
        }
        String size =
                totals.plannedTransactions == 1
                        ? "This is one transaction.\n"
                        : "This needs %d transactions, so clients can see a partly reverted"
                                + " state.\n";
        String next =
                options.apply()
                        ? "Writing. To resume after an interruption, add: %s"
                        : "Nothing was changed. To apply exactly this difference, add: %s --yes";
        return summary + size.formatted(totals.plannedTransactions) + next.formatted(pinFlags);
    }

    void applied(RevertTotals totals) {
        String upTo = totals.revision == 0 ? "" : " up to revision " + totals.revision;
        if (isJson || totals.writes() > 0) {
            print(
                    event("result")
                            .raw("reverted", totals.reverted)
                            .raw("already_reverted", totals.alreadyReverted)
                            .raw("skipped", totals.skipped)
                            .raw("transactions", totals.transactions)
                            .raw("revision", totals.revision),
                    "%d reverted%s, %d already reverted, %d skipped."
                            .formatted(
                                    totals.reverted, upTo, totals.alreadyReverted, totals.skipped));
        }
    }

    private void print(JsonObjectWriter json, String simple) {
        out.line(isJson ? json.toString() : simple);
    }
}

package io.jangada.client.cli.revert;

import com.google.protobuf.ByteString;

import io.jangada.client.KeyValue;
import io.jangada.client.cli.text.CommandConsole;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.Locale;

/** Prints a revert as JSON lines. Keys and values are whole and in base64, as in other commands. */
final class JsonRevertPrinter extends RevertPrinter {
    JsonRevertPrinter(CommandConsole console) {
        super(console);
    }

    @Override
    void start(long baseRevision, long toRevision) {
        object("start", number("base_revision", baseRevision) + number("to_revision", toRevision));
    }

    @Override
    void change(@Nullable KeyValue current, KeyWrite write, long goneLease) {
        ByteString value = write.value();
        String fields = bytes("key", write.key());
        if (value != null) {
            fields += bytes("value", value) + lease("lease", write.lease());
        }
        if (current != null) {
            fields += bytes("prev_value", current.value()) + lease("prev_lease", current.lease());
        }
        object(
                current == null ? "create" : value == null ? "delete" : "update",
                fields + lease("detached_lease", goneLease));
    }

    @Override
    void skipped(KeyWrite write, SkipReason reason) {
        object(
                "skip",
                bytes("key", write.key())
                        + word("reason", reason.name().toLowerCase(Locale.ROOT))
                        + lease("lease", write.lease()));
    }

    @Override
    void detached(KeyWrite write) {
        object("detach", bytes("key", write.key()) + lease("detached_lease", write.lease()));
    }

    @Override
    void planned(RevertTotals totals, String pinFlags) {
        object(
                "plan",
                number("create", totals.creates)
                        + number("update", totals.updates)
                        + number("delete", totals.deletes)
                        + number("skipped", totals.skipped)
                        + number("unchanged", totals.unchanged)
                        + number("transactions", totals.plannedTransactions));
    }

    @Override
    void applied(RevertTotals totals) {
        object(
                "result",
                number("reverted", totals.reverted)
                        + number("already_reverted", totals.alreadyReverted)
                        + number("skipped", totals.skipped)
                        + number("transactions", totals.transactions)
                        + number("revision", totals.revision));
    }

    private void object(String type, String fields) {
        line("{\"type\":\"" + type + '"' + fields + "}");
    }

    private static String number(String name, long value) {
        return ",\"" + name + "\":" + value;
    }

    private static String lease(String name, long id) {
        return id == 0 ? "" : number(name, id);
    }

    /** The text must need no escapes. */
    private static String word(String name, String text) {
        return ",\"" + name + "\":\"" + text + '"';
    }

    private static String bytes(String name, ByteString value) {
        return word(name, Base64.getEncoder().encodeToString(value.toByteArray()));
    }
}

package io.jangada.cli.revert;

import static io.jangada.cli.output.JsonObjectWriter.base64;

import com.google.protobuf.ByteString;

import io.jangada.cli.output.JsonObjectWriter;
import io.jangada.cli.text.CommandConsole;
import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/** Prints a revert as JSON lines. Keys and values are whole and in base64, as in other commands. */
final class JsonRevertPrinter extends RevertPrinter {
    JsonRevertPrinter(CommandConsole console) {
        super(console);
    }

    @Override
    void start(long baseRevision, long toRevision) {
        print(event("start").raw("base_revision", baseRevision).raw("to_revision", toRevision));
    }

    @Override
    void change(@Nullable KeyValue current, KeyWrite write, long goneLease) {
        ByteString value = write.value();
        JsonObjectWriter json =
                event(current == null ? "create" : value == null ? "delete" : "update", write);
        if (value != null) {
            json.raw("value", base64(value)).number("lease", write.lease());
        }
        if (current != null) {
            json.raw("prev_value", base64(current.value())).number("prev_lease", current.lease());
        }
        print(json.number("detached_lease", goneLease));
    }

    @Override
    void skipped(KeyWrite write, SkipReason reason) {
        print(
                event("skip", write)
                        .string("reason", reason.name().toLowerCase(Locale.ROOT))
                        .number("lease", write.lease()));
    }

    @Override
    void detached(KeyWrite write) {
        print(event("detach", write).number("detached_lease", write.lease()));
    }

    @Override
    void planned(RevertTotals totals, String pinFlags) {
        print(
                event("plan")
                        .raw("create", totals.creates)
                        .raw("update", totals.updates)
                        .raw("delete", totals.deletes)
                        .raw("skipped", totals.skipped)
                        .raw("unchanged", totals.unchanged)
                        .raw("transactions", totals.plannedTransactions));
    }

    @Override
    void applied(RevertTotals totals) {
        print(
                event("result")
                        .raw("reverted", totals.reverted)
                        .raw("already_reverted", totals.alreadyReverted)
                        .raw("skipped", totals.skipped)
                        .raw("transactions", totals.transactions)
                        .raw("revision", totals.revision));
    }

    private static JsonObjectWriter event(String type) {
        return JsonObjectWriter.object().string("type", type);
    }

    private static JsonObjectWriter event(String type, KeyWrite write) {
        return event(type).raw("key", base64(write.key()));
    }

    private void print(JsonObjectWriter json) {
        line(json.toString());
    }
}

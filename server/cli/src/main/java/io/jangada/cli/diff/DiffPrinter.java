package io.jangada.cli.diff;

import static io.jangada.cli.output.JsonObjectWriter.base64;

import io.jangada.cli.output.JsonObjectWriter;
import io.jangada.cli.pairs.PairText;
import io.jangada.cli.text.ByteText;
import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

import java.util.Objects;

/** Formats the lines of a difference in one output format. */
sealed interface DiffPrinter {
    /** A side as the user named it, and the revision at which it is read. */
    record Label(String name, long revision) {}

    String start(Label first, Label second);

    /** A pair is null if its side lacks the key. */
    String change(@Nullable KeyValue first, @Nullable KeyValue second);

    String end(long created, long updated, long deleted, long unchanged);

    /** One line for each key, for a terminal. */
    record Simple(PairText text) implements DiffPrinter {
        @Override
        public String start(Label first, Label second) {
            return "--- %s at revision %d\n+++ %s at revision %d"
                    .formatted(
                            ByteText.quote(first.name()),
                            first.revision(),
                            ByteText.quote(second.name()),
                            second.revision());
        }

        @Override
        public String change(@Nullable KeyValue first, @Nullable KeyValue second) {
            if (first == null || second == null) {
                KeyValue only = Objects.requireNonNullElse(first, second);
                return (first == null ? "+ " : "- ") + text.key(only.key()) + ": " + state(only, 0);
            }
            int offset = PairText.offset(first.value(), second.value());
            return "~ "
                    + text.key(first.key())
                    + ": "
                    + state(first, offset)
                    + " -> "
                    + state(second, offset);
        }

        private String state(KeyValue pair, int offset) {
            return text.state(pair.value(), offset, pair.lease());
        }

        @Override
        public String end(long created, long updated, long deleted, long unchanged) {
            return "%d created, %d updated, %d deleted, %d unchanged."
                    .formatted(created, updated, deleted, unchanged);
        }
    }

    /** JSON lines, with whole keys and values in base64. */
    record Json() implements DiffPrinter {
        @Override
        public String start(Label first, Label second) {
            return event("start")
                    .raw("from_revision", first.revision())
                    .raw("to_revision", second.revision())
                    .toString();
        }

        @Override
        public String change(@Nullable KeyValue first, @Nullable KeyValue second) {
            JsonObjectWriter json =
                    event(first == null ? "create" : second == null ? "delete" : "update")
                            .raw("key", base64(Objects.requireNonNullElse(first, second).key()));
            if (second != null) {
                json.raw("value", base64(second.value())).number("lease", second.lease());
            }
            if (first != null) {
                json.raw("prev_value", base64(first.value())).number("prev_lease", first.lease());
            }
            return json.toString();
        }

        @Override
        public String end(long created, long updated, long deleted, long unchanged) {
            return event("result")
                    .raw("create", created)
                    .raw("update", updated)
                    .raw("delete", deleted)
                    .raw("unchanged", unchanged)
                    .toString();
        }

        private static JsonObjectWriter event(String type) {
            return JsonObjectWriter.object().string("type", type);
        }
    }
}

package io.jangada.cli.diff;

import static io.jangada.cli.pairs.PairText.event;

import io.jangada.cli.pairs.PairText;
import io.jangada.cli.text.ByteText;
import io.jangada.client.KeyValue;

import org.jspecify.annotations.Nullable;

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
            return (first == null ? "+ " : second == null ? "- " : "~ ")
                    + text.change(first, second);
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
            return PairText.changeEvent(first, second).toString();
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
    }
}

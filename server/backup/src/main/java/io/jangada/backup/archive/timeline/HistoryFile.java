package io.jangada.backup.archive.timeline;

import io.jangada.kv.History;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Records a history of a timeline's cluster in a file's name, so that a listing reads nothing. */
public final class HistoryFile {
    private static final String FOLDER = "histories/";
    private static final Pattern NAME =
            Pattern.compile(
                    "(\\p{XDigit}{16})-(\\p{XDigit}{16})-r([0-8]?\\d{1,18})"
                            + "-r([0-8]?\\d{1,18})-([A-Z_]+)-t(-?\\d{1,18})");

    private HistoryFile() {}

    public static void write(Timeline timeline, History history) throws IOException {
        String name =
                String.join(
                        "-",
                        history.name(),
                        "%016x".formatted(history.parentId()),
                        "r" + history.forkRevision(),
                        "r" + history.firstRevision(),
                        history.cause().name(),
                        "t" + history.timeMillis());
        timeline.write(FOLDER + name, new byte[1]);
    }

    /** Returns the histories without their tokens, oldest first; none if the store has none. */
    public static List<History> list(Timeline timeline) throws IOException {
        List<History> found = new ArrayList<>();
        timeline.list(FOLDER, HistoryFile::parse, found::add);
        found.sort(
                Comparator.comparingLong(History::firstRevision)
                        .thenComparingLong(History::timeMillis));
        return found;
    }

    private static @Nullable History parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return null;
        }
        try {
            return new History(
                    Long.parseUnsignedLong(parts.group(1), 16),
                    Long.parseUnsignedLong(parts.group(2), 16),
                    0,
                    Long.parseLong(parts.group(3)),
                    Long.parseLong(parts.group(4)),
                    History.Cause.valueOf(parts.group(5)),
                    Long.parseLong(parts.group(6)));
        } catch (IllegalArgumentException _) {
            return null; // No member of this release has written it.
        }
    }
}

package io.jangada.server.cli;

import io.jangada.backup.archive.RestorePoint;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;

/** The flags that choose a moment of a continuous backup. */
final class RestorePointOptions {
    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "With --from, stop at this time, which needs a zone: 2030-01-31T12:00:00Z or"
                            + " 2030-01-31T09:00:00-03:00 (default: the newest moment).")
    private @Nullable String time;

    @Option(
            names = "--to-revision",
            paramLabel = "N",
            description = "With --from, stop at this revision (default: the newest moment).")
    private @Nullable String revision;

    boolean isSet() {
        return time != null || revision != null;
    }

    RestorePoint point() throws StartupException {
        if (time != null && revision != null) {
            throw new StartupException("give either --to-time or --to-revision, not both");
        }
        if (time != null) {
            return parseTime(time);
        }
        if (revision == null) {
            return new RestorePoint.Latest();
        }
        if (!revision.matches("[1-9]\\d{0,17}")) {
            throw new StartupException(
                    "--to-revision must be a positive integer, was \"" + revision + "\"");
        }
        return new RestorePoint.AtRevision(Long.parseLong(revision));
    }

    /** Accepts a space for the T, as {@code date --rfc-3339} prints it. */
    private static RestorePoint parseTime(String text) throws StartupException {
        try {
            String iso =
                    text.strip()
                            .replaceFirst(" ", "T")
                            .replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
            return new RestorePoint.AtTime(OffsetDateTime.parse(iso).toInstant());
        } catch (DateTimeParseException _) {
            throw new StartupException(
                    ("--to-time must be a date and a time with a zone, such as 2030-01-31T12:00:00Z"
                                    + " or 2030-01-31T09:00:00-03:00, was \"%s\"")
                            .formatted(text));
        }
    }
}

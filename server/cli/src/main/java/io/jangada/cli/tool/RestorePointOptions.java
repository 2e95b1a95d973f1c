package io.jangada.cli.tool;

import io.jangada.backup.archive.restore.RestorePoint;
import io.jangada.server.config.StartupException;

import org.jspecify.annotations.Nullable;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The flags that choose a moment of a continuous backup. */
record RestorePointOptions(@Nullable String time, @Nullable String revision) {
    /** The date, the time, and either UTC or an offset, after which Go prints the zone's name. */
    private static final Pattern TIME =
            Pattern.compile(
                    "(?i)(\\S+?)(?:T| +)([\\d:.,]+) *"
                            + "(?:Z|UTC|GMT|([+-][\\d:]+)(?: [A-Z]{3,5}| [+-]\\d+)?)");

    RestorePointOptions(ToolArguments arguments) {
        this(arguments.text("--to-time"), arguments.text("--to-revision"));
    }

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

    /** Accepts ISO 8601, also with the spaces that date, git and Go print. */
    static RestorePoint.AtTime parseTime(String text) throws StartupException {
        Matcher parts = TIME.matcher(text.strip());
        try {
            if (parts.matches()) {
                LocalTime time = LocalTime.parse(parts.group(2).replace(',', '.'));
                ZoneOffset zone = ZoneOffset.of(Objects.requireNonNullElse(parts.group(3), "Z"));
                return new RestorePoint.AtTime(
                        LocalDate.parse(parts.group(1)).atTime(time).toInstant(zone));
            }
        } catch (DateTimeException _) {
            // Reported below.
        }
        throw new StartupException(
                ("--to-time must be a date and a time with a zone, such as 2030-01-31T12:00:00Z"
                                + " or 2030-01-31T09:00:00-03:00, was \"%s\"")
                        .formatted(text));
    }
}

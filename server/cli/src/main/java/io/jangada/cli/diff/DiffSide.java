package io.jangada.cli.diff;

import io.jangada.cli.text.ByteText;
import io.jangada.cli.text.CommandException;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One argument of {@code diff}. Strings are {@link ByteText}, and revision 0 is the newest. */
sealed interface DiffSide {
    Pattern REVISION = Pattern.compile("[1-9]\\d{0,17}");
    Pattern WITH_MOMENT = Pattern.compile("(.+)@([^@/]*)");
    Pattern ENDPOINT = Pattern.compile("(https?|unixs?):.+|[^/]+:\\d{1,5}");

    /** A running cluster. Without endpoints, it is that of {@code --endpoints}. */
    record Cluster(List<String> endpoints, long revision) implements DiffSide {}

    /** A backup file, a continuous backup, or the data directory of a stopped member. */
    record Stored(String location, long revision, @Nullable String time) implements DiffSide {}

    /**
     * A number and {@code now} never name a file, so that a stray file cannot change a script.
     *
     * @param exists whether there is a file or folder with this name
     */
    static DiffSide parse(String text, Predicate<String> exists) {
        if (text.equals("now")) {
            return new Cluster(List.of(), 0);
        }
        if (text.matches("[+-]?\\d*")) {
            return new Cluster(List.of(), parseRevision(text));
        }
        Matcher parts = WITH_MOMENT.matcher(text);
        boolean hasMoment = !exists.test(text) && parts.matches();
        String location = hasMoment ? parts.group(1) : text;
        String moment = hasMoment ? parts.group(2) : null;
        if (exists.test(location) || location.startsWith("s3://")) {
            return moment != null && moment.contains(":")
                    ? new Stored(location, 0, moment)
                    : new Stored(location, moment == null ? 0 : parseRevision(moment), null);
        }
        String[] endpoints = location.split(",", -1);
        if (!Arrays.stream(endpoints).allMatch(ENDPOINT.asMatchPredicate())) {
            throw new CommandException(
                    ByteText.quote(location)
                            + " is no revision, no endpoint, and no file or directory that exists");
        }
        return new Cluster(List.of(endpoints), moment == null ? 0 : parseRevision(moment));
    }

    private static long parseRevision(String text) {
        if (!REVISION.matcher(text).matches()) {
            throw new CommandException(
                    "a revision must be a positive integer, was " + ByteText.quote(text));
        }
        return Long.parseLong(text);
    }
}

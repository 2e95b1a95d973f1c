package io.jangada.simtools;

import static io.jangada.simtools.storage.ScoreboardRow.format;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The scoreboard rows that run with real processes. An integration test in another module runs each
 * row and publishes its counts here; a test that fails publishes nothing.
 */
public enum RealProcessRow {
    FAILING_DISKS(9, "each write and each fsync of real members fails once"),
    POWER_CUTS(27, "power cuts on ext4 and xfs under load"),
    MIXED_FAULTS(28, "a mix of kills, pauses, partitions, failing and slow disks and clock jumps"),
    OVERLOAD(29, "tenfold load, clients that do not read responses, 10,000 watches, huge values"),
    HOSTILE_TRAFFIC(
            30,
            "idle and slow connections, huge length fields, deep nesting and random bytes on both"
                    + " ports"),
    EVERY_ROUTE(32, "large, many, stalled and unread calls on every route, at the smallest budget");

    private static final String ROOT_PROPERTY = "scoreboard.root";

    private final int number;
    private final String title;

    RealProcessRow(int number, String title) {
        this.number = number;
        this.title = title;
    }

    /** Returns whether the counts meet the row's pass criterion. */
    boolean passed(Map<String, Long> counts) {
        return switch (this) {
            case FAILING_DISKS ->
                    count(counts, "calls of a journal") >= 100
                            && count(counts, "most ms until the end") <= 100;
            case POWER_CUTS -> count(counts, "power cuts") >= 500;
            case MIXED_FAULTS ->
                    count(counts, "minutes") >= 30
                            && count(counts, "most ms until all serve") <= 10_000;
            // The sender may fall 5 % short of ten times the peak.
            case OVERLOAD ->
                    count(counts, "rounds") >= 5
                            && count(counts, "percent offered") >= 950
                            && count(counts, "percent of the peak") >= 80
                            && count(counts, "worst percent of the best") >= 50
                            && count(counts, "watches") >= 10_000;
            case HOSTILE_TRAFFIC ->
                    count(counts, "minutes") >= 10
                            && count(counts, "p99 us beside it")
                                    <= 2 * count(counts, "p99 us alone");
            case EVERY_ROUTE ->
                    count(counts, "minutes") >= 3
                            && count(counts, "MiB resident") <= count(counts, "MiB of the budget");
        };
    }

    /** Formats the counts for the scoreboard page. */
    String summary(Map<String, Long> counts) {
        return switch (this) {
            case FAILING_DISKS ->
                    format(
                            counts,
                            "%,d writes and fsyncs of a joining member and %,d of the log under"
                                + " load each failed once; a running member stopped within %,d ms,"
                                + " a starting member within %,d ms; the last thread of a member"
                                + " that stopped while joining was gone within %,d ms; 0 writes"
                                + " acknowledged afterwards, 0 lost",
                            "calls of a join",
                            "calls of a journal",
                            "most ms until the end",
                            "most ms until a start was given up",
                            "most ms until the last thread was gone");
            case POWER_CUTS ->
                    format(
                            counts,
                            "%,d power cuts, each of one, two or all three members (%,d ext4 and"
                                    + " %,d xfs disks in all); %,d puts acknowledged, 0 lost,"
                                    + " linearizable",
                            "power cuts",
                            "of ext4",
                            "of xfs",
                            "puts acknowledged");
            case MIXED_FAULTS ->
                    format(
                            counts,
                            "%,d minutes with %,d kills, %,d pauses, %,d partitions, %,d failed"
                                + " disks, %,d slow disks and %,d clock jumps of up to ten hours;"
                                + " %,d puts acknowledged, 0 lost, linearizable; after a fault"
                                + " ended, ten puts succeeded within %,d ms and all members served"
                                + " within %,d ms",
                            "minutes",
                            "kills",
                            "pauses",
                            "partitions",
                            "stopped by a disk",
                            "slow disks",
                            "false clocks",
                            "puts acknowledged",
                            "most ms until ten puts",
                            "most ms until all serve");
            case OVERLOAD ->
                    format(
                            counts,
                            "%,d %% of peak goodput at tenfold load (the mean of %,d rounds, which"
                                + " gave %,d to %,d %%), alongside %,d values of 1.5 MiB and %,d"
                                + " unread responses; %,d transactions rejected, no leader change,"
                                + " at most %,d MiB resident in a member with a 512 MiB heap; %,d"
                                + " watches received all %,d changes, and their streams moved to"
                                + " another member %,d times; the worst measurement had %,d %% of"
                                + " the best goodput (%,d %% before the correction), and the"
                                + " control's lowest speed was %,d %% of its highest",
                            "percent of the peak",
                            "rounds",
                            "percent in the worst round",
                            "percent in the best round",
                            "huge values",
                            "answers not read",
                            "refused",
                            "MiB resident",
                            "watches",
                            "changes heard",
                            "streams moved",
                            "worst percent of the best",
                            "uncorrected worst percent",
                            "control's worst percent");
            case HOSTILE_TRAFFIC ->
                    format(
                            counts,
                            "%,d minutes with %,d hostile connections to the client and peer ports;"
                                + " %,d concurrent puts with a p99 of %,d us (%,d us undisturbed);"
                                + " no member stopped, 0 lost",
                            "minutes",
                            "connections",
                            "puts beside it",
                            "p99 us beside it",
                            "p99 us alone");
            case EVERY_ROUTE ->
                    "%,d minutes with %,d calls on %,d routes; at most %,d MiB resident with a budget of %,d MiB, %s; a well-behaved client kept its watch and its lease and made %,d puts (%,d attempts were refused), the slowest in %,d ms with its event; all reserved memory was released"
                            .formatted(
                                    count(counts, "minutes"),
                                    count(counts, "calls"),
                                    count(counts, "routes"),
                                    count(counts, "MiB resident"),
                                    count(counts, "MiB of the budget"),
                                    count(counts, "MiB of the cgroup") > 0
                                            ? "in a cgroup of that size"
                                            : "without a cgroup",
                                    count(counts, "puts beside it"),
                                    count(counts, "puts repeated"),
                                    count(counts, "most ms for a put and its event"));
        };
    }

    String title() {
        return title;
    }

    /**
     * Returns the row's name on the page: its number, plus {@code P} if the row is also simulated.
     */
    String nameOnPage() {
        return number + (RowResult.ROWS.containsKey(number) ? "P" : "");
    }

    String command() {
        return "./check --row " + number;
    }

    static Optional<RealProcessRow> of(String nameOnPage) {
        return Stream.of(values()).filter(row -> row.nameOnPage().equals(nameOnPage)).findFirst();
    }

    static long count(Map<String, Long> counts, String what) {
        return counts.getOrDefault(what, 0L);
    }

    /**
     * Writes the row's JSON file and updates its line on the page. Does nothing unless the system
     * property {@code scoreboard.root} names the repository to write to.
     */
    public void publish(long nanos, Map<String, Long> counts) {
        String root = System.getProperty(ROOT_PROPERTY);
        if (root == null) {
            return;
        }
        try {
            write(Path.of(root), nanos, counts);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
    }

    private void write(Path root, long nanos, Map<String, Long> counts)
            throws IOException, InterruptedException {
        new RowResult(
                        number,
                        title,
                        command(),
                        ScoreboardCommand.commit(root),
                        LocalDate.now(ZoneOffset.UTC).toString(),
                        passed(counts),
                        0,
                        Math.round(nanos / 1e8) / 10.0,
                        new TreeMap<>(counts))
                .write(root, nameOnPage(), summary(counts));
    }
}

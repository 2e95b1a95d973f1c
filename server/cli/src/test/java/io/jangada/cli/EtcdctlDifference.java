package io.jangada.cli;

import io.jangada.cli.RealEtcdctl.Invocation;
import io.jangada.cli.RealEtcdctl.Output;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One known difference between the output of our command line and that of etcdctl 3.4, with the
 * functions that normalize both sides so that they can be compared. {@code docs/reference/cli.md}
 * lists the same titles.
 *
 * @param title the wording in the manual
 * @param appliesTo selects the command lines that are affected
 * @param normalizeEtcdctl normalizes etcdctl's output
 * @param normalizeOurs normalizes our output
 */
record EtcdctlDifference(
        String title,
        Predicate<Invocation> appliesTo,
        UnaryOperator<Output> normalizeEtcdctl,
        UnaryOperator<Output> normalizeOurs) {

    static final List<EtcdctlDifference> ALL =
            List.of(
                    new EtcdctlDifference(
                            "Every failure has exit status 1",
                            _ -> true,
                            run -> withStatus(run, run.status() == 0 ? 0 : 1),
                            UnaryOperator.identity()),
                    new EtcdctlDifference(
                            "Log lines of the client library are not printed",
                            _ -> true,
                            EtcdctlDifference::onlyErrorLines,
                            EtcdctlDifference::onlyErrorLines),
                    new EtcdctlDifference(
                            "An error is never followed by the usage text",
                            _ -> true,
                            run ->
                                    run.status() != 0 && run.out().startsWith("NAME:")
                                            ? withOut(run, "")
                                            : run,
                            UnaryOperator.identity()),
                    new EtcdctlDifference(
                            "Errors call the program jangada",
                            _ -> true,
                            run ->
                                    withErr(
                                            run,
                                            run.err()
                                                    .replace("\"etcdctl\"", "\"jangada\"")
                                                    .replace("with etcdctl", "with jangada")),
                            UnaryOperator.identity()),
                    new EtcdctlDifference(
                            "txn -w json names its results response_put, response_range and"
                                    + " response_delete_range",
                            line -> line.has("txn"),
                            run ->
                                    withOut(
                                            run,
                                            run.out()
                                                    .replace(
                                                            "{\"ResponsePut\":",
                                                            "{\"response_put\":")
                                                    .replace(
                                                            "{\"ResponseRange\":",
                                                            "{\"response_range\":")
                                                    .replace(
                                                            "{\"ResponseDeleteRange\":",
                                                            "{\"response_delete_range\":")),
                            UnaryOperator.identity()),
                    new EtcdctlDifference(
                            "txn explains an invalid number in a comparison",
                            line -> line.has("txn"),
                            UnaryOperator.identity(),
                            run ->
                                    withErr(
                                            run,
                                            run.err()
                                                    .replaceAll(
                                                            "(invalid txn compare request: .*)"
                                                                    + " \\(strconv.*\\)",
                                                            "$1"))),
                    new EtcdctlDifference(
                            "txn explains an unknown flag in a request",
                            line -> line.has("txn") && line.input().contains("--bogus"),
                            run -> withOut(run, ""),
                            run -> withErr(run, run.err().replaceAll(" \\(unknown flag.*\\)", ""))),
                    new EtcdctlDifference(
                            "endpoint status has the columns and fields of 3.6",
                            line -> line.has("status"),
                            EtcdctlDifference::onlyCells,
                            EtcdctlDifference::columnsOf34),
                    new EtcdctlDifference(
                            "-w fields omits a revision that the response does not have",
                            line -> line.has("fields"),
                            run -> withOut(run, run.out().replace("\"Revision\" : 0\n", "")),
                            UnaryOperator.identity()),
                    new EtcdctlDifference(
                            "endpoint hashkv prints the last revision that it hashed",
                            line -> line.has("hashkv"),
                            EtcdctlDifference::onlyCells,
                            EtcdctlDifference::withoutRevision),
                    new EtcdctlDifference(
                            "defrag prints how long it took",
                            line -> line.has("defrag"),
                            UnaryOperator.identity(),
                            run -> withOut(run, run.out().replaceAll("\\. took .*", ""))),
                    new EtcdctlDifference(
                            "The duration that endpoint health prints varies",
                            line -> line.has("health"),
                            EtcdctlDifference::withoutTimes,
                            EtcdctlDifference::withoutTimes),
                    new EtcdctlDifference(
                            "alarm prints the response header",
                            line -> line.has("alarm"),
                            UnaryOperator.identity(),
                            run ->
                                    withOut(
                                            run,
                                            run.out()
                                                    .replace("\"header\":{}", "")
                                                    .replace("\n\0", ""))),
                    new EtcdctlDifference(
                            "An invalid peer URL is rejected by the server",
                            line -> line.has("add"),
                            run ->
                                    withErr(
                                            run,
                                            run.err().replaceAll("Error: URL .*", "Error: URL")),
                            run ->
                                    withErr(
                                            run,
                                            run.err()
                                                    .replace(
                                                            "Error: etcdserver: given member URLs"
                                                                    + " are invalid",
                                                            "Error: URL"))),
                    new EtcdctlDifference(
                            "endpoint health prints its results to standard output",
                            line -> line.has("health") && !line.has("-w"),
                            EtcdctlDifference::moveHealthyLinesToStdout,
                            UnaryOperator.identity()));

    static Output normalize(Invocation line, Output run, boolean isEtcdctl) {
        Output normalized = run;
        for (EtcdctlDifference difference : ALL.reversed()) {
            if (difference.appliesTo().test(line)) {
                normalized =
                        (isEtcdctl ? difference.normalizeEtcdctl() : difference.normalizeOurs())
                                .apply(normalized);
            }
        }
        return normalized;
    }

    private static Output withOut(Output run, String out) {
        return new Output(out, run.err(), run.status());
    }

    private static Output withErr(Output run, String err) {
        return new Output(run.out(), err, run.status());
    }

    private static Output withStatus(Output run, int status) {
        return new Output(run.out(), run.err(), status);
    }

    private static Output moveHealthyLinesToStdout(Output run) {
        return withOut(
                run,
                run.err()
                        .lines()
                        .filter(line -> line.contains(" is healthy: "))
                        .map(line -> line + "\n")
                        .collect(Collectors.joining()));
    }

    /** Keeps only the error lines, without duplicates. */
    private static Output onlyErrorLines(Output run) {
        return withErr(
                run,
                run.err()
                        .lines()
                        .filter(line ->
                                line.matches("(Error: |Failed to get ).*|.* is unhealthy: .*"))
                        .distinct()
                        .collect(Collectors.joining("\n")));
    }

    private static Output withoutTimes(Output run) {
        String time = "[0-9.]+(?:ms|\u00c2\u00b5s|s)";
        return withOut(
                run,
                run.out()
                        .replaceAll("took = " + time, "took = T")
                        .replaceAll("\"took\":\"" + time, "\"took\":\"T")
                        .replaceAll("\"Took\" : " + time, "\"Took\" : T")
                        .replaceAll("\\| +" + time + " \\|", "| T |")
                        .replaceAll("-+", "-")
                        .replaceAll(" +TOOK +", " TOOK "));
    }

    /** Reduces a table to its cells. */
    private static Output onlyCells(Output run) {
        return run.out().startsWith("+")
                ? withOut(run, rows(run).map(List::toString).collect(Collectors.joining("\n")))
                : run;
    }

    private static Stream<List<String>> rows(Output run) {
        return run.out()
                .lines()
                .filter(line -> line.startsWith("|"))
                .map(line -> Arrays.stream(line.split("\\|", -1)).map(String::strip).toList());
    }

    private static Output withoutRevision(Output run) {
        if (run.out().startsWith("+")) {
            return withOut(
                    run,
                    rows(run)
                            .map(row -> List.of(row.get(0), row.get(1), row.get(2), row.get(4)))
                            .map(List::toString)
                            .collect(Collectors.joining("\n")));
        }
        return withOut(
                run,
                run.out()
                        .replaceAll("(?m)^\"HashRevision\" : .*\\n", "")
                        .replaceAll("(?m)^([^\",]+, \\d+), \\d+$", "$1"));
    }

    /**
     * Removes the columns that 3.4 lacks: storage version, in use, not in use, quota and downgrade.
     */
    private static Output columnsOf34(Output run) {
        if (run.out().startsWith("+")) {
            return withOut(
                    run,
                    rows(run)
                            .map(row -> keptColumns(row, 1, 3))
                            .map(List::toString)
                            .collect(Collectors.joining("\n")));
        }
        if (run.out().startsWith("\"")) {
            String added =
                    "(?m)^\"(?:StorageVersion|DBSizeInUse|DBSizeQuota|Downgrade\\w+)\" : .*\\n";
            return withOut(run, run.out().replaceAll(added, ""));
        }
        if (run.out().startsWith("[")) {
            return run;
        }
        return withOut(
                run,
                run.out()
                        .lines()
                        .map(line -> List.of(line.split(", ", -1)))
                        .map(row -> String.join(", ", keptColumns(row, 0, 2)) + "\n")
                        .collect(Collectors.joining()));
    }

    private static List<String> keptColumns(List<String> row, int edge, int trailing) {
        List<String> kept = new ArrayList<>(row);
        kept.subList(row.size() - trailing, row.size() - edge).clear();
        kept.subList(edge + 5, edge + 8).clear();
        kept.remove(edge + 3);
        return kept;
    }
}

package io.jangada.bench.scenario;

import com.google.gson.Gson;

import io.jangada.bench.cluster.BenchCluster;
import io.jangada.bench.report.BenchOutput;
import io.jangada.bench.report.Paired;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Times each call and command of one client, on a cluster of each product. The load generator
 * defines the calls, prepares their data and checks their answers.
 *
 * @param seconds the least duration of one measurement, which yields its median step
 */
public record CallBench(
        BenchCluster ours, BenchCluster theirs, int pairs, double seconds, double warmUpSeconds) {
    public static final List<Double> DEFAULT_MULTIPLES = List.of(0.1, 10.0);

    private static final double MULTIPLE_MAX = 10;

    /** The time of one step in each measurement. */
    public record Result(String name, String description, Paired<Double> millis) {}

    /** {@code size} is the usual one, or 0 if the call has none. */
    private record Call(String name, String description, int size, boolean needsTls) {
        List<Long> sizes(List<Double> multiples) {
            return multiples.stream()
                    .map(times -> (long) Math.ceil(times * size))
                    .distinct()
                    .toList();
        }
    }

    /** Measures the calls with these names, or all, that fit the clusters' use of TLS. */
    public List<Result> run(List<String> names, List<Double> multiples)
            throws IOException, InterruptedException {
        if (!multiples.stream().allMatch(times -> times > 0 && times <= MULTIPLE_MAX)) {
            throw new IllegalArgumentException(
                    "--times must be above 0 and at most 10, was " + multiples);
        }
        List<Result> results = new ArrayList<>();
        for (Call call : select(names)) {
            for (long size : call.sizes(multiples)) {
                results.add(measure(call, size));
            }
        }
        return results;
    }

    private List<Call> select(List<String> names) throws IOException, InterruptedException {
        Call[] all =
                new Gson().fromJson(ours.goClient.ask("calls", Map.of()).result(), Call[].class);
        List<String> known = Stream.of(all).map(Call::name).toList();
        for (String name : names) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(
                        "there is no row \"%s\"; the rows are %s"
                                .formatted(name, String.join(", ", known)));
            }
        }
        boolean hasTls = ours.clientUrl(0).startsWith("https");
        return Stream.of(all)
                .filter(call ->
                        call.needsTls == hasTls && (names.isEmpty() || names.contains(call.name)))
                .toList();
    }

    private Result measure(Call call, long size) throws IOException, InterruptedException {
        String description = call.description.replace("%s", BenchOutput.format("%,d", size));
        for (BenchCluster cluster : List.of(theirs, ours)) {
            var _ = cluster.goClient.ask("prepare", Map.of("call", call.name, "size", size));
        }
        var _ = stepMillis(theirs, 0);
        var _ = stepMillis(ours, warmUpSeconds);
        Paired<Double> millis =
                Paired.measure(pairs, ours, theirs, cluster -> stepMillis(cluster, seconds));
        for (BenchCluster cluster : List.of(theirs, ours)) {
            var _ = cluster.goClient.proceed("finish", 0);
        }
        BenchOutput.progress(
                BenchOutput.format(
                        "%s: %.3f ms beside %.3f",
                        description, millis.ours().getLast(), millis.theirs().getLast()));
        return new Result(call.name, description, millis);
    }

    private static double stepMillis(BenchCluster cluster, double seconds)
            throws IOException, InterruptedException {
        return cluster.goClient
                .proceed("step", seconds)
                .result()
                .getAsJsonObject()
                .get("millis")
                .getAsDouble();
    }
}
